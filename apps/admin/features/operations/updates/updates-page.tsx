'use client'

import { t } from '@lingui/core/macro'
import { PageSection } from '@patternfly/react-core'
import { PageHeader } from '../../../components/page/page-header.tsx'
import { UpdatesTab } from './updates-tab.tsx'

export function UpdatesPage() {
  return (
    <>
      <PageHeader
        title={t`Updates`}
        description={t`Install a signed update bundle. A version that fails its health check is rolled back.`}
      />
      <PageSection hasBodyWrapper={false}>
        <UpdatesTab />
      </PageSection>
    </>
  )
}
