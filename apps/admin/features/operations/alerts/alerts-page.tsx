'use client'

import { t } from '@lingui/core/macro'
import { PageSection, Tab, Tabs, TabTitleText } from '@patternfly/react-core'
import { PageHeader } from '../../../components/page/page-header.tsx'
import { changeQuery, usePageQuery } from '../../../lib/navigation/page-query.ts'
import { paths } from '../../../lib/paths.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { OwnershipTab } from '../../identity/ownership/ownership-tab.tsx'
import { DeliveryTab } from './delivery-tab.tsx'
import { InboxTab } from './inbox-tab.tsx'

const tabs = [
  { key: 'inbox', title: t`Alerts`, action: 'alerts.list', Panel: InboxTab },
  { key: 'notifications', title: t`Alert delivery`, action: 'alerts.config', Panel: DeliveryTab },
  { key: 'ownership', title: t`Ownership`, action: 'ownership.list', Panel: OwnershipTab },
] as const

export function AlertsPage() {
  const may = useAllowed()
  const shown = tabs.filter(({ action }) => may(action))
  const wanted = usePageQuery().get('tab')
  const { key: activeKey, Panel } = shown.find(({ key }) => key === wanted) ?? tabs[0]
  return (
    <>
      <PageHeader
        title={t`System health`}
        description={t`Open alerts of all nodes, and approvals that wait for you.`}
      />
      {shown.length > 1 && (
        <PageSection hasBodyWrapper={false} type="tabs">
          <Tabs
            activeKey={activeKey}
            aria-label={t`System health`}
            onSelect={(_event, key) =>
              changeQuery(paths.alerts(key === 'notifications' || key === 'ownership' ? key : undefined))
            }
          >
            {shown.map(({ key, title }) => (
              <Tab
                key={key}
                eventKey={key}
                tabContentId="panel-alerts"
                title={<TabTitleText>{title}</TabTitleText>}
              />
            ))}
          </Tabs>
        </PageSection>
      )}
      <PageSection hasBodyWrapper={false} id="panel-alerts">
        <Panel />
      </PageSection>
    </>
  )
}
