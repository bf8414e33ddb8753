'use client'

import { t } from '@lingui/core/macro'
import { PageSection } from '@patternfly/react-core'
import { PageHeader } from '../../../components/page/page-header.tsx'
import { BackupsTab } from './backups-tab.tsx'

export function BackupsPage() {
  return (
    <>
      <PageHeader
        title={t`Backups`}
        description={t`Encrypted backups of the facility, their schedule and their copies.`}
      />
      <PageSection hasBodyWrapper={false}>
        <BackupsTab />
      </PageSection>
    </>
  )
}
