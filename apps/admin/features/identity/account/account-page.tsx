'use client'

import { t } from '@lingui/core/macro'
import { PageSection } from '@patternfly/react-core'
import { PageHeader } from '../../../components/page/page-header.tsx'
import { settingsHelp } from '../../../lib/help.ts'
import { AccountTab } from './account-tab.tsx'

/** The account without the other settings, so that it is available in every language of the chat. */
export function AccountPage() {
  return (
    <>
      <PageHeader title={t`My account`} help={settingsHelp.account} />
      <PageSection>
        <AccountTab />
      </PageSection>
    </>
  )
}
