'use client'
import { fileNames } from '@holdfast/api/contract/file-name'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { memo, useState } from 'react'
import css from '../../../components/chat/messages.module.css'
import { useLongPressFocus } from '../../../components/chat/use-long-press.ts'
import { isAlarmMessage } from '../../../live/alarms/alarm.ts'
import type { UnsentOperation, WaitingMessage as Waiting } from '../../../live/outbox/operation.ts'
import { useOutbox } from '../../../live/outbox/use-outbox.ts'
import { type Author, AuthorDisc } from '../../../live/people/author.tsx'
import { useEntryText } from '../../../live/use-entry-text.ts'
import { useLive, useMessaging } from '../../../live/use-messaging.tsx'
import { MessageFiles } from '../../files/attachments/message-files.tsx'
import { UploadList } from '../../files/attachments/upload-list.tsx'
import type { MessageActions } from '../messages/message-actions.ts'
import { type AnyMessage, QueuedLabels, useRevised } from '../messages/queued.tsx'
import { ReplyQuote } from '../messages/quote.tsx'
import { ReactionBar } from '../messages/reactions.tsx'
import { useAlarmSlots } from '../slots/alarm-slots.ts'
import { messageKey } from '../urgent/urgent-inbox.ts'
import { PriorityLabel } from './message.tsx'
import { MessageBody } from './message-body.tsx'
import { MessageTools } from './tools.tsx'

function AtSite() {
  const isRefused = useLive((state) => state.coreLink?.refused !== undefined)
  return (
    <span className={css.subtle}>
      {isRefused
        ? t`Queued at this site until an administrator transfers it to the core`
        : t`Queued at this site until the link is restored`}
    </span>
  )
}

function progressText({ turn, attachments, isSpooled, delay }: UnsentOperation): string {
  if (turn === 'uploading') return t`Waiting for files to upload…`
  if (turn === 'held') return t`Waiting for an earlier message’s files…`
  if (isSpooled) return t`Ringing, but not yet stored`
  return turn === 'due' && attachments.length > 0 ? (delay ?? t`Copying files…`) : t`Sending…`
}

/** How far a message of this browser has come, and what its sender can do. */
function UnsentStatus({ unsent, onCancel }: { unsent: UnsentOperation; onCancel: () => void }) {
  const { frame, failure, attachments, turn } = unsent
  const messaging = useMessaging()
  const isConnected = useLive((state) => state.link.state === 'live')
  const isSaved = useOutbox(({ status }) => status !== 'failed')
  const button = (label: string, onClick: () => void) => (
    <button type="button" className="hf-link" onClick={onClick}>
      {label}
    </button>
  )
  const withdraw = () => messaging.withdraw(frame.id)
  if (failure)
    return (
      <div className={css.failed} role="alert">
        <Trans>Not sent.</Trans> {failure.code !== 'upload' && failure.text}
        {button(t`Send again`, () => messaging.outbox.retry(frame.id))}
        {button(t`Discard`, withdraw)}
      </div>
    )
  if (unsent.isAtSite) return <AtSite />
  if (turn === 'stored' && !isConnected) return <span className={css.subtle}>{t`Stored`}</span>
  const offline = isSaved
    ? t`Queued on this device until the connection is restored`
    : t`Queued in this tab until the connection is restored`
  return (
    <span className={css.subtle}>
      {isConnected ? progressText(unsent) : offline}{' '}
      {isConnected && turn === 'held' && button(t`Send now`, () => messaging.outbox.letPass(frame.id))}{' '}
      {isConnected &&
        attachments.length > 0 &&
        turn !== 'stored' &&
        !unsent.isSpooled &&
        button(t`Cancel`, onCancel)}
    </span>
  )
}

interface WaitingMessageProps {
  entry: Waiting
  author: Author
  mine: boolean
  mayPost: boolean
  actions: MessageActions
}

/** A message that is queued in this browser or at this site. */
export const WaitingMessage = memo(function WaitingMessage(props: WaitingMessageProps) {
  const { entry: queued, author, mine, mayPost, actions } = props
  const { files = [], unsent } = queued
  const { MessageAlarm, AckRequested } = useAlarmSlots()
  const entry = useRevised<Waiting & AnyMessage>(queued)
  const longPress = useLongPressFocus()
  // All rows of a queue are rendered, and a toolbar has more elements than its message.
  const [hasTools, setHasTools] = useState(false)
  const text = useEntryText(entry.body, entry)
  const answered = entry.queued ?? entry.target
  const isAlarm = unsent === undefined && isAlarmMessage(entry)
  const isOpen = !entry.deleted && !unsent?.failure
  const body = (
    <div className={isAlarm || unsent?.failure ? undefined : css.pending}>
      {entry.body !== fileNames(unsent?.attachments ?? files) && (
        <MessageBody text={text} data={unsent ? entry.data?.format && { format: 'markdown' } : entry.data} />
      )}
    </div>
  )
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: the handlers only render the buttons inside
    <div
      className={`${css.message} ${css.opens}`}
      data-queued={messageKey(entry)}
      // biome-ignore lint/a11y/noNoninteractiveTabindex: the focus brings up its buttons
      tabIndex={0}
      onFocus={() => setHasTools(true)}
      onPointerOver={() => setHasTools(true)}
      {...longPress}
    >
      <div className={css.gutter}>
        <AuthorDisc author={author} />
      </div>
      <div>
        {unsent === undefined && (
          <header className={css.heading}>
            <strong dir="auto">{author.displayName}</strong>
            {mine && <span className={css.subtle}>{t`you`}</span>}
          </header>
        )}
        {entry.deleted ? (
          <p className={css.tombstone}>
            <Trans>This message was deleted.</Trans>
          </p>
        ) : (
          <>
            {answered !== undefined && (
              <ReplyQuote channel={entry.channel} message={answered} onJump={actions.jump} />
            )}
            {!isAlarm && <PriorityLabel priority={entry.priority} />}
            {unsent ? (
              <>
                {body}
                {entry.data?.ack && <AckRequested />}
                <UploadList files={unsent.attachments} isDraft={false} />
              </>
            ) : (
              <MessageAlarm entry={entry} tabIndex={0}>
                {body}
                {files.length > 0 && <MessageFiles files={files} tabIndex={0} onOpen={actions.open} />}
              </MessageAlarm>
            )}
            <ReactionBar entry={entry} tabIndex={0} />
          </>
        )}
        {unsent ? <UnsentStatus unsent={unsent} onCancel={() => actions.remove(entry)} /> : <AtSite />}{' '}
        <QueuedLabels message={entry} />
      </div>
      {isOpen && hasTools && <MessageTools entry={entry} active mayReply={mayPost} actions={actions} />}
    </div>
  )
})
