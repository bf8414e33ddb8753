'use client'

import { t } from '@lingui/core/macro'
import { PageSection, Tab, TabContent, Tabs, TabTitleText } from '@patternfly/react-core'
import { useRouter } from 'next/navigation'
import { type ReactNode, useEffect } from 'react'
import { confirmLeave } from '../../../components/dialogs/unsaved-changes.ts'
import { PageHeader } from '../../../components/page/page-header.tsx'
import { settingsHelp } from '../../../lib/help.ts'
import { changeQuery, usePageQuery } from '../../../lib/navigation/page-query.ts'
import { paths, type SettingsTab, settingsTabs } from '../../../lib/paths.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { AccountTab } from '../../identity/account/account-tab.tsx'
import { GrantsTab } from '../../identity/grants/grants-tab.tsx'
import { CertificatesTab } from '../../network/ca/certificates-tab.tsx'
import { ClockCard } from './clock-card.tsx'
import { FacilityTab } from './facility-tab.tsx'
import { NodeTab } from './node-tab.tsx'

const tabs: Record<SettingsTab, { title: string; action: string; content: () => ReactNode }> = {
  facility: { title: t`Facility policy`, action: 'settings.get', content: () => <FacilityTab /> },
  node: { title: t`Discovery`, action: 'settings.node', content: () => <NodeTab /> },
  clock: { title: t`Clock`, action: 'time.read', content: () => <ClockCard /> },
  certificates: { title: t`Certificates`, action: 'auth.me', content: () => <CertificatesTab /> },
  grants: { title: t`Script approvals`, action: 'grants.list', content: () => <GrantsTab /> },
  account: { title: t`My account`, action: 'auth.me', content: () => <AccountTab /> },
}

/** Former tabs, for bookmarks. */
const movedTabs = new Map([
  ['backups', paths.backups()],
  ['tokens', paths.equipment()],
  ['updates', paths.updates()],
])

const contentId = (tab: SettingsTab) => `settings-${tab}`

/** Settings by subject; the tab stands in the address, so that it can be linked and survives a reload. */
export function SettingsPage() {
  const router = useRouter()
  const query = usePageQuery()
  const may = useAllowed()
  const shown = settingsTabs.filter((tab) => may(tabs[tab].action))
  const active = shown.find((tab) => tab === query.get('tab')) ?? shown[0] ?? 'account'
  const moved = movedTabs.get(query.get('tab') ?? '')
  useEffect(() => {
    if (moved !== undefined) router.replace(moved)
  }, [moved, router])
  if (moved !== undefined) return null
  return (
    <>
      <PageHeader
        title={t`Settings`}
        help={settingsHelp[active]}
        description={t`Manage the facility policy, certificates and your account.`}
      />
      <PageSection hasBodyWrapper={false} type="tabs">
        <Tabs
          activeKey={active}
          onSelect={(_event, key) => {
            const tab = settingsTabs.find((each) => each === key)
            if (tab !== active) confirmLeave(() => changeQuery(paths.settings(tab), { replace: true }))
          }}
          aria-label={t`Settings`}
          usePageInsets
        >
          {shown.map((tab) => (
            <Tab
              key={tab}
              eventKey={tab}
              title={<TabTitleText>{tabs[tab].title}</TabTitleText>}
              tabContentId={contentId(tab)}
            />
          ))}
        </Tabs>
      </PageSection>
      <PageSection hasBodyWrapper={false}>
        {shown.map((tab) => (
          <TabContent
            key={tab}
            id={contentId(tab)}
            eventKey={tab}
            activeKey={active}
            aria-label={tabs[tab].title}
          >
            {tab === active && tabs[tab].content()}
          </TabContent>
        ))}
      </PageSection>
    </>
  )
}
