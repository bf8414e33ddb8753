'use client'

import { t } from '@lingui/core/macro'
import { PageSection } from '@patternfly/react-core'
import type { ReactNode } from 'react'
import { PageHeader } from '../../../components/page/page-header.tsx'
import { AccountTab } from './account-tab.tsx'

export function AccountPage({ pagers }: { pagers: ReactNode }) {
  return (
    <>
      <PageHeader title={t`My account`} />
      <PageSection>
        <AccountTab pagers={pagers} />
      </PageSection>
    </>
  )
}
