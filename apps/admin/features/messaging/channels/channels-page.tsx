'use client'

import { t } from '@lingui/core/macro'
import { PageSection, Tab, Tabs, TabTitleText } from '@patternfly/react-core'
import { type ReactNode, useState } from 'react'
import { PageHeader } from '../../../components/page/page-header.tsx'
import { changeQuery, usePageQuery } from '../../../lib/navigation/page-query.ts'
import { paths } from '../../../lib/paths.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { StoredFilesTab } from '../../files/stored-files/stored-files-tab.tsx'
import { ChannelsTab } from './channels-tab.tsx'

const tabs = [
  { key: 'channels', title: t`All channels`, path: paths.channels() },
  { key: 'files', title: t`Files`, path: paths.storedFiles() },
]
const panelId = 'channels-panel'

/** Each tab has a detail drawer that spans the page, so the tab draws the header inside it. */
export function ChannelsPage() {
  const hasFiles = useAllowed()('storedFiles.list')
  const active = usePageQuery().get('tab') === 'files' && hasFiles ? 'files' : 'channels'
  // A switch replaces the tabs, so the new one takes the focus back.
  const [isSwitched, setIsSwitched] = useState(false)
  const frame = (content: ReactNode, actions?: ReactNode) => (
    <>
      <PageHeader
        title={t`Channels`}
        description={t`Manage channels, their members and their files. Direct messages are private and not listed.`}
        actions={actions}
      />
      {hasFiles && (
        <PageSection hasBodyWrapper={false} type="tabs">
          <Tabs
            activeKey={active}
            aria-label={t`Channels`}
            onSelect={(_event, key) => {
              const tab = tabs.find((each) => each.key === key)
              if (tab === undefined || key === active) return
              setIsSwitched(true)
              changeQuery(tab.path)
            }}
          >
            {tabs.map(({ key, title }) => (
              <Tab
                key={key}
                eventKey={key}
                tabContentId={panelId}
                autoFocus={isSwitched && key === active}
                title={<TabTitleText>{title}</TabTitleText>}
              />
            ))}
          </Tabs>
        </PageSection>
      )}
      <PageSection hasBodyWrapper={false} id={panelId}>
        {content}
      </PageSection>
    </>
  )
  return active === 'files' ? <StoredFilesTab frame={frame} /> : <ChannelsTab frame={frame} />
}
