'use client'
/** The bars for the user's own alarms and urgent messages that are unsent, unstored or refused. */
import { isTimeCritical } from '@holdfast/api/client/text-first'
import { plural, t } from '@lingui/core/macro'
import { useEffect, useState } from 'react'
import { useShallow } from 'zustand/react/shallow'
import { paths } from '../../../lib/paths.ts'
import type { OutboxFrame, UnsentOperation } from '../../../live/outbox/operation.ts'
import { useOutbox } from '../../../live/outbox/use-outbox.ts'
import { useLiveOr, useMessaging } from '../../../live/use-messaging.tsx'
import { usePlainText } from '../../messaging/rich-text/use-tree.ts'
import { useOpen } from '../../messaging/urgent/use-open.ts'
import { GuardedButton } from '../card/guarded-button.tsx'
import { Notice } from './alarm-notices.tsx'
import css from './unsent-alarms.module.css'

/** A connected node normally stores a message within this time. */
const graceMs = 2_000

type UnsentAlarm = UnsentOperation & { frame: Extract<OutboxFrame, { t: 'send' }> }

const isRefused = ({ failure }: UnsentOperation) => failure !== undefined
const needsBar = (each: UnsentOperation): each is UnsentAlarm =>
  each.frame.t === 'send' && isTimeCritical(each.frame) && (isRefused(each) || !each.isAtSite)

/** The messages that need a bar, oldest first. One that an edge node has queued already rings at its site. */
export function useUnsentAlarms(): UnsentAlarm[] {
  const unsent = useOutbox(useShallow(({ operations }) => operations.filter(needsBar)))
  const isConnected = useLiveOr(false, ({ link }) => link.state === 'live')
  const oldestId = unsent.find((row) => !isRefused(row))?.frame.id
  const [lateId, setLateId] = useState<string>()
  useEffect(() => {
    const timer = setTimeout(setLateId, graceMs, oldestId)
    return () => clearTimeout(timer)
  }, [oldestId])
  return isConnected && lateId !== oldestId ? unsent.filter(isRefused) : unsent
}

/** Shows 1 refusal at a time: dismissing it shows the next. */
export function UnsentAlarms({ unsent, reveal }: { unsent: readonly UnsentAlarm[]; reveal: () => void }) {
  const refused = unsent.find(isRefused)
  // The node that has spooled a message may have failed since.
  const isConnected = useLiveOr(false, ({ link }) => link.state === 'live')
  const pending = unsent.filter((row) => !isRefused(row))
  const waiting = pending.filter(({ isSpooled }) => !(isConnected && isSpooled))
  const spooled = pending.length - waiting.length
  const alarms = waiting.filter(({ frame }) => frame.ack).length
  const messages = waiting.length - alarms
  const titles = [
    alarms > 0 && plural(alarms, { one: '# alarm not sent yet', other: '# alarms not sent yet' }),
    messages > 0 &&
      plural(messages, { one: '# urgent message not sent yet', other: '# urgent messages not sent yet' }),
  ]
  return (
    <>
      {refused && <Refused key={refused.frame.id} {...refused} reveal={reveal} />}
      {waiting.length > 0 && (
        <Notice title={titles.filter(Boolean).join(' · ')}>
          {t`Call for help in another way if you can.`} {t`Keep Holdfast open. It retries automatically.`}
        </Notice>
      )}
      {spooled > 0 && (
        <Notice
          title={plural(spooled, {
            one: 'Your message is ringing, but is not yet stored',
            other: '# of your messages are ringing, but are not yet stored',
          })}
        >
          {t`Only people whom this node can reach are rung, and they cannot acknowledge yet. If nobody comes, call for help in another way.`}
        </Notice>
      )}
    </>
  )
}

/** Shows the whole text, because a user who was removed from the channel can read it nowhere else. */
function Refused({ frame: send, failure, reveal }: UnsentAlarm & { reveal: () => void }) {
  const { channel } = send
  const messaging = useMessaging()
  const open = useOpen()
  const isMember = useLiveOr(false, ({ channels }) => channels.has(channel))
  const text = usePlainText({ body: send.body, data: send.format && { format: send.format } })
  const actions = (
    <>
      {isMember && (
        <button type="button" data-kind="primary" onClick={() => open(paths.messages(channel), reveal)}>
          {t`Open message`}
        </button>
      )}
      <GuardedButton onClick={() => messaging.withdraw(send.id)}>{t`Dismiss`}</GuardedButton>
    </>
  )
  return (
    <Notice isUrgent title={send.ack ? t`Alarm not sent` : t`Urgent message not sent`} actions={actions}>
      <p>{failure?.text}</p>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll a long text */}
      <blockquote className={css.text} tabIndex={0}>
        “{text}”
      </blockquote>
    </Notice>
  )
}
