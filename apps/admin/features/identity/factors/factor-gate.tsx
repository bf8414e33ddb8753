'use client'

import type { FactorDue } from '@holdfast/api/contract/factors'
import { t } from '@lingui/core/macro'
import { PageSection } from '@patternfly/react-core'
import { PageHeader } from '../../../components/page/page-header.tsx'
import { formatDate } from '../../../lib/format.ts'
import { FactorsCard } from './factors-card.tsx'

/** In the place of every page when the time to add a second factor has ended. */
export function FactorGate({ due }: { due: FactorDue }) {
  return (
    <>
      <PageHeader
        title={due.demand === 'passkey' ? t`Add a passkey to continue` : t`Add a second factor to continue`}
        description={t`The facility policy requires it. The grace period ended on ${{ date: formatDate(due.until) }}.`}
      />
      <PageSection hasBodyWrapper={false}>
        <FactorsCard />
      </PageSection>
    </>
  )
}
