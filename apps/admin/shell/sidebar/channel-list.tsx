'use client'
import { t } from '@lingui/core/macro'
import { type KeyboardEvent, useState } from 'react'
import { channelTitle } from '../../live/channels/channel-looks.tsx'
import { useChannelFlags } from '../../live/channels/use-preferences.ts'
import { useLive } from '../../live/use-messaging.tsx'
import { ChannelRow } from './channel-row.tsx'
import { type OpenRow, type SectionName, sections } from './sections.ts'
import css from './sidebar.module.css'

interface ChannelListProps {
  selectedId: string | null
  onOpen: (id: string) => void
}

const titles: Record<SectionName, string> = {
  unread: t`Unread`,
  favourites: t`Favourites`,
  channels: t`Channels`,
  direct: t`Direct messages`,
  archived: t`Archived`,
}

function onKeyDown(event: KeyboardEvent<HTMLElement>) {
  const step = { ArrowUp: -1, ArrowDown: 1 }[event.key]
  if (step === undefined) return
  const rows = [...event.currentTarget.querySelectorAll<HTMLElement>('button[data-channel]')]
  const next = rows[rows.indexOf(document.activeElement as HTMLElement) + step]
  if (next === undefined) return
  event.preventDefault()
  next.focus()
}

/** The user's channels in sections. The arrow keys move up and down, and Enter opens. */
export function ChannelList({ selectedId, onOpen }: ChannelListProps) {
  const channels = useLive((state) => state.channels)
  const flagsOf = useChannelFlags()
  const flagged = [...channels.values()].map((channel) => ({ channel, ...flagsOf(channel.id) }))
  const rows = flagged.map(({ channel, isFavourite, isMuted, isMarkedUnread, unreadThreads }) => ({
    channel,
    id: channel.id,
    title: channelTitle(channel),
    isDirect: channel.kind === 'direct',
    isArchived: channel.archived,
    isUnread: isMarkedUnread || (channel.unread + unreadThreads > 0 && !isMuted),
    isFavourite,
    lastAt: channel.last?.at ?? 0,
  }))
  const [open, setOpen] = useState<OpenRow | null>(null)
  const selected = rows.find(({ id }) => id === selectedId)
  if (selected?.id !== open?.id) setOpen(selected ? { id: selected.id, wasUnread: selected.isUnread } : null)
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: arrow keys move between the buttons inside
    <div onKeyDown={onKeyDown}>
      {sections(rows, open).map(({ name, rows }) => (
        <section key={name} aria-label={titles[name]}>
          <h2 className={css.sectionTitle}>{titles[name]}</h2>
          <ul>
            {rows.map(({ id, channel, isUnread }) => (
              <ChannelRow
                key={id}
                channel={channel}
                isUnread={isUnread}
                isOpen={id === selectedId}
                onOpen={onOpen}
              />
            ))}
          </ul>
        </section>
      ))}
    </div>
  )
}
