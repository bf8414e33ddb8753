'use client'
import { t } from '@lingui/core/macro'
import { type KeyboardEvent, useEffect, useRef, useState } from 'react'
import { useHeld } from '../../components/hooks/use-held.ts'
import { channelTitle } from '../../live/channels/channel-looks.tsx'
import { useChannelFlags } from '../../live/channels/use-preferences.ts'
import { useLive } from '../../live/use-messaging.tsx'
import { ChannelRow } from './channel-row.tsx'
import { activeAt, byRecency, inHeldOrder, type SectionName, sectionNames, sectionOf } from './sections.ts'
import css from './sidebar.module.css'

interface ChannelListProps {
  selectedId: string | null
  onEnter: (id: string) => void
  onOpen: (id: string) => void
}

const titles: Record<SectionName, string> = {
  favourites: t`Favourites`,
  recent: t`Conversations`,
  archived: t`Archived`,
}

/** The user's conversations, newest first, as one tab stop. Enter opens a conversation for writing, and Space stays in the list. */
export function ChannelList({ selectedId, onOpen, onEnter }: ChannelListProps) {
  const channels = useLive((state) => state.channels)
  const waiting = useLive((state) => state.waiting)
  const flagsOf = useChannelFlags()
  const sorted = [...channels.values()]
    .map((channel) => {
      const { isFavourite, isMuted, isMarkedUnread, unreadThreads, unread } = flagsOf(channel)
      return {
        channel: unread === channel.unread ? channel : { ...channel, unread },
        id: channel.id,
        title: channelTitle(channel),
        section: sectionOf(channel, isFavourite),
        isMuted,
        isUnread: isMarkedUnread || (unread + unreadThreads > 0 && !isMuted),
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
  const [focusedId, setFocusedId] = useState<string>()
  const shown = sectionNames.flatMap((name) => rows.filter(({ section }) => section === name))
  const tabStop = shown.find(({ id }) => id === (focusedId ?? selectedId)) ?? shown[0]
  const onKeyDown = (event: KeyboardEvent<HTMLElement>) => {
    const buttons = [...event.currentTarget.querySelectorAll<HTMLElement>('button[data-channel]')]
    const at = buttons.indexOf(event.target as HTMLElement)
    const next =
      buttons[{ ArrowUp: at - 1, ArrowDown: at + 1, Home: 0, End: buttons.length - 1 }[event.key] ?? -1]
    if (next !== undefined) next.focus()
    else if (event.key === 'Enter' && focusedId !== undefined) onEnter(focusedId)
    else return
    event.preventDefault()
  }
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: arrow keys move between the buttons inside
    <div
      ref={list}
      onKeyDown={onKeyDown}
      onFocus={({ target }) => setFocusedId(target.dataset.channel)}
      onBlur={() => setFocusedId(undefined)}
    >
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
                  isTabStop={id === tabStop?.id}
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
