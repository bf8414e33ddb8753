'use client'

import { t } from '@lingui/core/macro'
import { PageSection } from '@patternfly/react-core'
import { PageHeader } from '../../components/page-header.tsx'
import { TokensTab } from '../tokens/tokens-tab.tsx'

export function EquipmentPage() {
  return (
    <>
      <PageHeader title={t`Equipment`} />
      <PageSection hasBodyWrapper={false}>
        <TokensTab />
      </PageSection>
    </>
  )
}
