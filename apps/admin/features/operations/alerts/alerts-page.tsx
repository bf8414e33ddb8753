'use client'

import { t } from '@lingui/core/macro'
import { PageSection, Tab, Tabs, TabTitleText } from '@patternfly/react-core'
import { PageHeader } from '../../../components/page/page-header.tsx'
import { changeQuery, usePageQuery } from '../../../lib/navigation/page-query.ts'
import { paths } from '../../../lib/paths.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { DeliveryTab } from './delivery-tab.tsx'
import { InboxTab } from './inbox-tab.tsx'

export function AlertsPage() {
  const mayConfigure = useAllowed()('alerts.config')
  const tab = usePageQuery().get('tab') === 'notifications' && mayConfigure ? 'notifications' : 'inbox'
  return (
    <>
      <PageHeader
        title={t`System health`}
        description={t`Open alerts of all nodes, and approvals that wait for you.`}
      />
      {mayConfigure && (
        <PageSection hasBodyWrapper={false} type="tabs">
          <Tabs
            activeKey={tab}
            aria-label={t`System health`}
            onSelect={(_event, key) => changeQuery(paths.alerts(key === 'notifications' ? key : undefined))}
          >
            <Tab
              eventKey="inbox"
              tabContentId="panel-alerts"
              title={<TabTitleText>{t`Alerts`}</TabTitleText>}
            />
            <Tab
              eventKey="notifications"
              tabContentId="panel-alerts"
              title={<TabTitleText>{t`Alert delivery`}</TabTitleText>}
            />
          </Tabs>
        </PageSection>
      )}
      <PageSection hasBodyWrapper={false} id="panel-alerts">
        {tab === 'inbox' ? <InboxTab /> : <DeliveryTab />}
      </PageSection>
    </>
  )
}
