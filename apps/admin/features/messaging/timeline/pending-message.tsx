'use client'
import { fileNames } from '@holdfast/api/contract/file-name'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import css from '../../../components/chat/messages.module.css'
import { useLongPressFocus } from '../../../components/chat/use-long-press.ts'
import { isAlarmMessage } from '../../../live/alarms/alarm.ts'
import type { WaitingMessage as Waiting } from '../../../live/live-state.ts'
import type { PendingSend } from '../../../live/outbox/sends.ts'
import { type Author, AuthorDisc } from '../../../live/people/author.tsx'
import { useEntryText } from '../../../live/use-entry-text.ts'
import { useLive, useMessaging } from '../../../live/use-messaging.tsx'
import { MessageFiles } from '../../files/attachments/message-files.tsx'
import { UploadList, useUploads } from '../../files/attachments/upload-list.tsx'
import type { MessageActions } from '../messages/message-actions.ts'
import { type AnyMessage, QueuedLabels, useRevised } from '../messages/queued.tsx'
import { ReplyQuote } from '../messages/quote.tsx'
import { ReactionBar } from '../messages/reactions.tsx'
import { useAlarmSlots } from '../slots/alarm-slots.ts'
import { messageKey } from '../urgent/urgent-inbox.ts'
import { PriorityLabel } from './message.tsx'
import { MessageBody } from './message-body.tsx'
import { MessageTools } from './tools.tsx'

const waitsOnDevice = t`Queued on this device until the connection is restored`
/** Where a message is that the node keeps. */
const useWaitsHere = () =>
  useLive((state) => state.coreLink?.refused) === undefined
    ? t`Queued at this site until the link is restored`
    : t`Queued at this site until an administrator transfers it to the core`

interface PendingMessageProps {
  send: PendingSend
  author: Author
  onRetry: () => void
  onDiscard: () => void
}

/** A message that the node has not acknowledged: on its way, or refused and why. */
export function PendingMessage({ send, author, onRetry, onDiscard }: PendingMessageProps) {
  const { AckRequested } = useAlarmSlots()
  const { uploads } = useMessaging()
  const files = useUploads(uploads, send.id)
  const isUploading = files.some((file) => file.id === null)
  const isFailed = send.failure !== null
  const isConnected = useLive((state) => state.link.state === 'live')
  const waitsHere = useWaitsHere()
  const hasFiles = files.length > 0 && send.isKept !== true && !send.isSpooled
  const sending = hasFiles ? (send.delay ?? t`Copying files…`) : t`Sending…`
  const onItsWay = send.isSpooled ? t`Ringing, but not yet stored` : sending
  const place = send.isKept === true ? waitsHere : isConnected ? onItsWay : waitsOnDevice
  return (
    <div className={`${css.message} ${css.opens}`}>
      <div className={css.gutter}>
        <AuthorDisc author={author} />
      </div>
      <div>
        <PriorityLabel priority={send.priority} />
        <div className={isFailed ? undefined : css.pending}>
          {send.body !== fileNames(files) && (
            <MessageBody text={send.body} data={send.format && { format: send.format }} />
          )}
        </div>
        {send.ack && <AckRequested />}
        <UploadList uploads={uploads} place={send.id} isDraft={false} />
        {isFailed ? (
          <div className={css.failed} role="alert">
            <Trans>Not sent.</Trans> {send.failure}
            <button type="button" className="hf-link" onClick={onRetry}>
              <Trans>Send again</Trans>
            </button>
            <button type="button" className="hf-link" onClick={onDiscard}>
              <Trans>Discard</Trans>
            </button>
          </div>
        ) : (
          <span className={css.subtle}>
            {isUploading ? t`Waiting for files to upload…` : place}{' '}
            {hasFiles && (
              <button type="button" className="hf-link" onClick={onDiscard}>
                <Trans>Cancel</Trans>
              </button>
            )}
          </span>
        )}
      </div>
    </div>
  )
}

interface WaitingMessageProps {
  entry: Waiting
  author: Author
  mine: boolean
  mayPost: boolean
  actions: MessageActions
}

/** A message that is queued at this site. */
export function WaitingMessage({ entry: queued, author, mine, mayPost, actions }: WaitingMessageProps) {
  const { files = [] } = queued
  const { MessageAlarm } = useAlarmSlots()
  const waitsHere = useWaitsHere()
  const entry = useRevised<Waiting & AnyMessage>(queued)
  const longPress = useLongPressFocus()
  const text = useEntryText(entry.body, entry)
  const answered = entry.queued ?? entry.target
  return (
    <div
      className={`${css.message} ${css.opens}`}
      data-queued={messageKey(entry)}
      tabIndex={-1}
      {...longPress}
    >
      <div className={css.gutter}>
        <AuthorDisc author={author} />
      </div>
      <div>
        <header className={css.heading}>
          <strong dir="auto">{author.displayName}</strong>
          {mine && <span className={css.subtle}>{t`you`}</span>}
        </header>
        {entry.deleted ? (
          <p className={css.tombstone}>
            <Trans>This message was deleted.</Trans>
          </p>
        ) : (
          <>
            {answered !== undefined && (
              <ReplyQuote channel={entry.channel} message={answered} onJump={actions.jump} />
            )}
            <MessageAlarm entry={entry} tabIndex={0}>
              <div className={isAlarmMessage(entry) ? undefined : css.pending}>
                {!isAlarmMessage(entry) && <PriorityLabel priority={entry.priority} />}
                {entry.body !== fileNames(files) && <MessageBody text={text} data={entry.data} />}
              </div>
              {files.length > 0 && <MessageFiles files={files} tabIndex={0} onOpen={actions.open} />}
            </MessageAlarm>
          </>
        )}
        {!entry.deleted && <ReactionBar entry={entry} tabIndex={0} />}
        <span className={css.subtle}>{waitsHere}</span> <QueuedLabels message={entry} />
      </div>
      {!entry.deleted && <MessageTools entry={entry} active mayReply={mayPost} actions={actions} />}
    </div>
  )
}
