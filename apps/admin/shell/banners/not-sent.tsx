'use client'
/** Lists what the node has refused, also where its conversation is closed or no longer readable. Alarms and answers have their own bars. */
import { fileNames } from '@holdfast/api/contract/file-name'
import { plural, t } from '@lingui/core/macro'
import { useState } from 'react'
import { useShallow } from 'zustand/react/shallow'
import { Notice, NoticeButton } from '../../components/notice/notice.tsx'
import { channelTitle } from '../../live/channels/channel-looks.tsx'
import { isUrgent, type UnsentOperation } from '../../live/outbox/operation.ts'
import { useOutbox } from '../../live/outbox/use-outbox.ts'
import { useLive, useMessaging } from '../../live/use-messaging.tsx'
import css from './not-sent.module.css'

const hasOwnBar = (operation: UnsentOperation): boolean =>
  isUrgent(operation) && (operation.frame.t === 'send' || operation.frame.t === 'acknowledge')

function kindOf({ frame }: UnsentOperation): string {
  if (frame.t === 'send') return frame.forward ? t`Forwarded message` : t`Message`
  if (frame.t === 'edit') return t`Edit of a message`
  if (frame.t === 'delete') return t`Deletion of a message`
  if (frame.t === 'react') return t`Reaction ${{ emoji: frame.emoji }}`
  return frame.t === 'pin' ? t`Change of the pinned messages` : t`Change of your settings for a conversation`
}

function Item({ operation }: { operation: UnsentOperation }) {
  const { frame, failure, attachments } = operation
  const messaging = useMessaging()
  const channel = useLive(({ channels }) => channels.get(frame.channel))
  const names = fileNames(attachments)
  const target = useLive(({ conversations }) =>
    conversations.get(frame.channel)?.entries.find(({ id }) => id === operation.target?.id),
  )
  const text = 'body' in frame ? frame.body !== names && frame.body : target?.body
  return (
    <li>
      <b>{kindOf(operation)}</b> ·{' '}
      <bdi>{channel ? channelTitle(channel) : t`A channel that you are not in`}</bdi>
      {text && <blockquote dir="auto">{text}</blockquote>}
      {names && (
        <p dir="auto">
          {t`Attached files`}: {names}
        </p>
      )}
      <p>{failure?.text}</p>
      {!target?.deleted && (
        <NoticeButton onClick={() => messaging.outbox.retry(frame.id)}>{t`Send again`}</NoticeButton>
      )}{' '}
      <NoticeButton onClick={() => messaging.withdraw(frame.id)}>{t`Discard`}</NoticeButton>
    </li>
  )
}

export function NotSentNotice() {
  const failed = useOutbox(
    useShallow(({ operations }) => operations.filter((each) => each.failure && !hasOwnBar(each))),
  )
  const [isOpen, setIsOpen] = useState(false)
  if (failed.length === 0) return null
  const title = plural(failed.length, {
    one: '# message or change was not sent',
    other: '# messages or changes were not sent',
  })
  const list = (
    <ul className={css.notSent} aria-label={t`Not sent`}>
      {failed.map((operation) => (
        <Item key={operation.frame.id} operation={operation} />
      ))}
    </ul>
  )
  return (
    <Notice
      kind="undelivered"
      title={title}
      actions={
        <NoticeButton onClick={() => setIsOpen(!isOpen)}>{isOpen ? t`Close` : t`Review`}</NoticeButton>
      }
      details={isOpen && list}
    />
  )
}
