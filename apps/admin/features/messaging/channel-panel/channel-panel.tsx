'use client'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { t } from '@lingui/core/macro'
import { type KeyboardEvent, useId } from 'react'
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

function moveByArrow({ key, currentTarget }: KeyboardEvent<HTMLElement>, from: number): void {
  if (key !== 'ArrowLeft' && key !== 'ArrowRight') return
  const step = (key === 'ArrowLeft') === (document.dir === 'rtl') ? 1 : -1
  const next = [...currentTarget.querySelectorAll('button')].at((from + step) % tabs.length)
  next?.focus()
  next?.click()
}

function Details({ channel }: { channel: ChannelState }) {
  const id = useId()
  const wanted = usePageQuery().get('tab')
  const tab = tabs.find((each) => each === wanted) ?? 'about'
  const query = useMembers(channel.id)
  const detail = query.detail && { ...query.detail, topic: channel.topic, archived: channel.archived }
  return (
    <>
      <div role="tablist" className={css.tabs} onKeyDown={(event) => moveByArrow(event, tabs.indexOf(tab))}>
        {tabs.map((each) => (
          <button
            key={each}
            id={`${id}-${each}`}
            type="button"
            role="tab"
            aria-selected={each === tab}
            aria-controls={id}
            tabIndex={each === tab ? 0 : -1}
            onClick={() => selectTab(each)}
          >
            {titles[each]} {each === 'members' && detail && <small>{formatNumber(detail.memberCount)}</small>}
          </button>
        ))}
      </div>
      <div id={id} role="tabpanel" aria-labelledby={`${id}-${tab}`} className={css.content}>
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
      </div>
    </>
  )
}
