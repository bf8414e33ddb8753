'use client'
import { t } from '@lingui/core/macro'
import { type KeyboardEvent, useEffect, useRef } from 'react'
import { useHeld } from '../../components/hooks/use-held.ts'
import { channelTitle } from '../../live/channels/channel-looks.tsx'
import { useChannelFlags } from '../../live/channels/use-preferences.ts'
import { useLive } from '../../live/use-messaging.tsx'
import { ChannelRow } from './channel-row.tsx'
import { activeAt, byRecency, inHeldOrder, type SectionName, sectionNames, sectionOf } from './sections.ts'
import css from './sidebar.module.css'

interface ChannelListProps {
  selectedId: string | null
  onOpen: (id: string) => void
}

const titles: Record<SectionName, string> = {
  favourites: t`Favourites`,
  recent: t`Conversations`,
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

/** The user's conversations, newest first. The arrow keys move up and down, and Enter opens. */
export function ChannelList({ selectedId, onOpen }: ChannelListProps) {
  const channels = useLive((state) => state.channels)
  const waiting = useLive((state) => state.waiting)
  const flagsOf = useChannelFlags()
  const sorted = [...channels.values()]
    .map((channel) => {
      const { isFavourite, isMuted, isMarkedUnread, unreadThreads } = flagsOf(channel.id)
      return {
        channel,
        id: channel.id,
        title: channelTitle(channel),
        section: sectionOf(channel, isFavourite),
        isMuted,
        isUnread: isMarkedUnread || (channel.unread + unreadThreads > 0 && !isMuted),
        activeAt: activeAt(channel, waiting.get(channel.id)),
      }
    })
    .sort(byRecency)
  const list = useRef<HTMLDivElement>(null)
  const rows = inHeldOrder(sorted, useHeld(list, sorted))
  // The switcher or a link can open a conversation that is far down the list.
  useEffect(() => {
    if (selectedId !== null)
      list.current?.querySelector('[aria-current="true"]')?.scrollIntoView({ block: 'nearest' })
  }, [selectedId])
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: arrow keys move between the buttons inside
    <div ref={list} onKeyDown={onKeyDown}>
      {sectionNames.map((name) => {
        const own = rows.filter(({ section }) => section === name)
        if (own.length === 0) return null
        return (
          <section key={name} aria-label={titles[name]}>
            <h2 className={name === 'recent' ? 'pf-v6-screen-reader' : css.sectionTitle}>{titles[name]}</h2>
            <ul>
              {own.map(({ id, channel, isUnread, isMuted }) => (
                <ChannelRow
                  key={id}
                  channel={channel}
                  isUnread={isUnread}
                  isMuted={isMuted}
                  isOpen={id === selectedId}
                  onOpen={onOpen}
                />
              ))}
            </ul>
          </section>
        )
      })}
    </div>
  )
}
