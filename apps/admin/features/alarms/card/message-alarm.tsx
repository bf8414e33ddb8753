'use client'
import { t } from '@lingui/core/macro'
import { useContext, useEffect } from 'react'
import { Tag } from '../../../components/chat/tag.tsx'
import { changeQuery } from '../../../lib/navigation/page-query.ts'
import {
  type Alarm,
  type AlarmMessage,
  isAlarmMessage,
  isOpen,
  isRevised,
} from '../../../live/alarms/alarm.ts'
import { AlarmsContext, useAlarms } from '../../../live/alarms/use-alarms.ts'
import { useMessaging } from '../../../live/use-messaging.tsx'
import { useSpokenText } from '../../messaging/rich-text/use-tree.ts'
import type { MessageAlarmProps } from '../../messaging/slots/alarm-slots.ts'
import { messageUrl } from './addresses.ts'
import { AlarmCard } from './alarm-card.tsx'
import { AlarmText } from './alarm-text.tsx'
import css from './alarms.module.css'
import { stayedSilent } from './fault.ts'

/** The content of a stored or queued message: in its alarm's card, or with its all-clear and maintenance labels. */
export function MessageAlarm(props: MessageAlarmProps) {
  const { data } = props.entry
  if (isAlarmMessage(props.entry)) return <LiveAlarm {...props} />
  return (
    <>
      {props.children}
      {data?.silenced && <Note>{t`Sent without ringing`}</Note>}
      {data?.allClear && !data.noFault && (
        <Note>{data.stillActive ? t`This all-clear did not end the fault` : t`All-clear`}</Note>
      )}
    </>
  )
}

export const AckRequested = () => <Note>{t`Acknowledgement requested`}</Note>

const Note = ({ children }: { children: string }) => (
  <p className={css.note}>
    <Tag>{children}</Tag>
  </p>
)

function LiveAlarm({ entry, tabIndex, children }: MessageAlarmProps) {
  const store = useContext(AlarmsContext)
  const messaging = useMessaging()
  const connects = useAlarms((state) => state.connects)
  const text = useSpokenText(entry)
  const alarm = useAlarms(({ all }) => {
    const own = store?.of(entry)
    if (own !== undefined || entry.seq !== undefined) return own
    // A queued message cannot be looked up. It has joined the sender's alarm with the same key or text.
    const { conversations, waiting } = messaging.state
    const messages = [
      ...(conversations.get(entry.channel)?.entries ?? []),
      ...(waiting.get(entry.channel) ?? []),
    ]
    const earlier = messages.slice(
      0,
      Math.max(
        0,
        messages.findLastIndex(({ id }) => id === entry.id),
      ),
    )
    const key = entry.data?.alarmKey
    const groups = all.filter(({ channel, from }) => channel === entry.channel && from === entry.from)
    const hasKey = ({ id }: AlarmMessage) =>
      earlier.some((each) => each.id === id && each.data?.alarmKey === key)
    return (
      groups.find(({ revision }) => revision === entry.id) ??
      (key === undefined ? undefined : groups.find(hasKey)) ??
      groups.find((each) => each.grouped > 0 && each.text === text)
    )
  })
  // biome-ignore lint/correctness/useExhaustiveDependencies: the alarm may have closed before a connect
  useEffect(() => store?.lookUp(entry), [store, entry, connects])
  if (alarm === undefined)
    return (
      <div className={css.card} data-listed="false">
        <p className={css.head}>
          {connects === 0
            ? t`Alarm; its state is unknown without a connection`
            : t`Acknowledgement requested`}
        </p>
        <div className={css.state}>{children}</div>
      </div>
    )
  const isOutdated = text === null ? isRevised(alarm) : text.trim() !== alarm.text.trim()
  if (!hasCard(entry, alarm, isOutdated))
    return (
      <>
        {children}
        <button
          type="button"
          className={css.grouped}
          tabIndex={tabIndex}
          onClick={() => changeQuery(messageUrl(alarm))}
        >
          {entry.data?.repeats
            ? t`Repeat of an acknowledged alarm`
            : isOutdated
              ? t`Earlier text of an alarm`
              : t`Grouped with an earlier alarm`}
        </button>
      </>
    )
  const content = (
    <>
      {children}
      {isOutdated && (alarm.text !== '' || isOpen(alarm)) && (
        <div className={css.current}>
          <small>{t`Current text of this alarm`}</small>
          <AlarmText alarm={alarm} />
        </div>
      )}
      {stayedSilent(entry, alarm) && <p className={css.facts}>{t`Sent without ringing`}</p>}
    </>
  )
  return (
    <AlarmCard alarm={alarm} text={content} newWording={entry.data?.fault?.newWording} tabIndex={tabIndex} />
  )
}

/** Of an alarm's messages, only the one with its current text has the card. */
function hasCard({ id, seq = 0 }: AlarmMessage, alarm: Alarm, isOutdated: boolean): boolean {
  if (alarm.textSeq === undefined) return id === alarm.id
  return seq === alarm.textSeq && (seq > 0 || !isOutdated)
}
