'use client'
import { plural, t } from '@lingui/core/macro'
import { useContext, useEffect, useEffectEvent, useRef, useState } from 'react'
import { formatTime } from '../../../lib/format.ts'
import { paths } from '../../../lib/paths.ts'
import { channelTitle } from '../../../live/channels/channel-looks.tsx'
import { useLiveOr } from '../../../live/use-messaging.tsx'
import { announceUrgent } from '../../messaging/notifications/system-notifications.ts'
import { useAlarm } from '../../messaging/notifications/use-alarm.ts'
import { SoundBlocked } from '../../messaging/urgent/banners.tsx'
import { GuardedButton } from '../card/guarded-button.tsx'
import { AlarmsContext, useAlarms } from '../store/use-alarms.ts'
import { Notice } from './alarm-notices.tsx'
import css from './unstored-alarms.module.css'

/** The equipment alarms that a node cannot store yet. Urgent ones ring until they are silenced or stored. */
export function UnstoredAlarms() {
  const store = useContext(AlarmsContext)
  const { alarms, omitted } = useAlarms(({ unstored }) => unstored)
  const silenced = useAlarms(({ silencedUnstored }) => silencedUnstored)
  const channels = useLiveOr(null, (state) => state.channels)
  const sorted = alarms.toSorted((a, b) => Number(b.rings) - Number(a.rings) || b.at - a.at)
  const ringing = sorted.find(({ id, rings }) => rings && !silenced.includes(id))
  const ringKey = ringing ? `unstored ${ringing.id}` : null
  const isSoundBlocked = useAlarm(ringKey)
  const title = plural(alarms.length + omitted, {
    one: '# equipment alarm, not yet stored',
    other: '# equipment alarms, not yet stored',
  })
  const notify = useEffectEvent(() => {
    if (ringing === undefined) return
    const url = paths.messages(ringing.channel)
    void announceUrgent({ title, text: ringing.sender, tag: 'unstored', url, onOpen: () => {} })
  })
  // biome-ignore lint/correctness/useExhaustiveDependencies: once for each alarm
  useEffect(() => notify(), [ringKey])
  const list = useRef<HTMLUListElement>(null)
  const [hasMore, setHasMore] = useState(false)
  const measure = () => {
    const { scrollHeight = 0, scrollTop = 0, clientHeight = 0 } = list.current ?? {}
    setHasMore(scrollHeight - scrollTop - clientHeight > 2)
  }
  // The list also shrinks without a render, when another banner appears.
  useEffect(() => {
    const observer = new ResizeObserver(measure)
    if (list.current) observer.observe(list.current)
    return () => observer.disconnect()
  })
  const silence = () => store?.perform({ kind: 'silence-unstored', ids: alarms.map(({ id }) => id) })
  return (
    <Notice
      isUrgent={alarms.some(({ rings }) => rings)}
      title={title}
      actions={ringing && <GuardedButton key={ringKey} onClick={silence}>{t`Silence`}</GuardedButton>}
    >
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll a long list */}
      <ul className={css.list} tabIndex={0} ref={list} onScroll={measure}>
        {sorted.map(({ id, channel, sender, text, at }) => {
          const known = channels?.get(channel)
          return (
            <li key={id}>
              <bdi>{sender}</bdi> · <bdi>{known && channelTitle(known)}</bdi> · {formatTime(at)}
              <p className={css.text}>{text}</p>
            </li>
          )
        })}
      </ul>
      {hasMore && (
        <button
          type="button"
          className={css.more}
          onClick={() => list.current?.scrollBy(0, 0.8 * list.current.clientHeight)}
        >
          {t`Show more`} ↓
        </button>
      )}
      {omitted > 0 && <p>{t`Not shown: ${omitted}`}</p>}
      <p>{t`Nobody can acknowledge until the node can write again, and others may not have been alerted. Tell them in another way.`}</p>
      {isSoundBlocked && <SoundBlocked />}
    </Notice>
  )
}
