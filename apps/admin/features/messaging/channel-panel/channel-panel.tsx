'use client'
import { Tab, TabList, TabPanel, TabProvider } from '@ariakit/react/tab'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { t } from '@lingui/core/macro'
import { useId } from 'react'
import { SidePanel } from '../../../components/chat/side-panel.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { formatNumber } from '../../../lib/format.ts'
import { changeQuery, usePageQuery } from '../../../lib/navigation/page-query.ts'
import { channelTitle } from '../../../live/channels/channel-looks.tsx'
import { useMembers } from '../../../live/channels/use-members.ts'
import { AboutTab } from './about-tab.tsx'
import css from './channel.module.css'
import { FilesTab } from './files-tab.tsx'
import { MembersTab } from './members-tab.tsx'

const titles = { about: t`About`, members: t`Members`, files: t`Files` }
const tabs = ['about', 'members', 'files'] as const

/** `?panel=channel&tab=NAME`: the details of the open conversation. */
export function ChannelPanel({ channel }: { channel: ChannelState | undefined }) {
  return (
    <SidePanel title={channel ? t`Details of ${{ channel: channelTitle(channel) }}` : t`Channel details`}>
      {channel && <Details key={channel.id} channel={channel} />}
    </SidePanel>
  )
}

/** Replaces the address, so that Back closes the panel. */
function selectTab(tab: string): void {
  const address = new URL(window.location.href)
  address.searchParams.set('tab', tab)
  changeQuery(address, { replace: true })
}

function Details({ channel }: { channel: ChannelState }) {
  const id = useId()
  const wanted = usePageQuery().get('tab')
  const tab = tabs.find((each) => each === wanted) ?? 'about'
  const query = useMembers(channel.id)
  const detail = query.detail && { ...query.detail, topic: channel.topic, archived: channel.archived }
  return (
    <TabProvider
      selectedId={`${id}-${tab}`}
      setSelectedId={(selected) => selected && selectTab(selected.replace(`${id}-`, ''))}
      rtl={document.dir === 'rtl'}
    >
      <TabList className={css.tabs}>
        {tabs.map((each) => (
          <Tab key={each} id={`${id}-${each}`}>
            {titles[each]} {each === 'members' && detail && <small>{formatNumber(detail.memberCount)}</small>}
          </Tab>
        ))}
      </TabList>
      <TabPanel tabId={`${id}-${tab}`} focusable={false} className={css.content}>
        {tab === 'files' ? (
          <FilesTab channel={channel} />
        ) : detail === undefined ? (
          query.error !== null ? (
            <FailureAlert error={query.error} onRetry={() => void query.refetch()} />
          ) : (
            <p className={css.note}>{t`Loading…`}</p>
          )
        ) : tab === 'members' ? (
          <MembersTab detail={detail} />
        ) : (
          <AboutTab detail={detail} />
        )}
      </TabPanel>
    </TabProvider>
  )
}
