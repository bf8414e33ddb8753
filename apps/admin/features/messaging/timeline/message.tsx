'use client'
import { actsOn } from '@holdfast/api/client/queued'
import { fileNames } from '@holdfast/api/contract/file-name'
import type { Entry } from '@holdfast/api/contract/frames'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { ExclamationCircleIcon } from '@patternfly/react-icons/dist/esm/icons/exclamation-circle-icon'
import { memo, useContext, useState } from 'react'
import css from '../../../components/chat/messages.module.css'
import { Tag } from '../../../components/chat/tag.tsx'
import { useLongPressFocus } from '../../../components/chat/use-long-press.ts'
import { isAlarmMessage } from '../../../live/alarms/alarm.ts'
import { preferencesOf } from '../../../live/channels/preferences.ts'
import type { ChannelReceipts } from '../../../live/channels/receipts.ts'
import { effectsIn } from '../../../live/outbox/waiting.ts'
import type { Author } from '../../../live/people/author.tsx'
import { useEntryText } from '../../../live/use-entry-text.ts'
import { useLive } from '../../../live/use-messaging.tsx'
import { MessageFiles } from '../../files/attachments/message-files.tsx'
import { AuthorName, AuthorPicture } from '../../identity/profile/author-name.tsx'
import { PinnedMark } from '../messages/pins.tsx'
import { QueuedLabels, useRevised } from '../messages/queued.tsx'
import { ReplyQuote } from '../messages/quote.tsx'
import { ReactionBar } from '../messages/reactions.tsx'
import { ReceiptMark } from '../messages/receipt-mark.tsx'
import { ThreadLink, ThreadRoot } from '../messages/thread-links.tsx'
import { clockTime, fullTime, importedText, writtenText } from '../messages/when.ts'
import { SavedMark } from '../preferences/saved-mark.tsx'
import { useAlarmSlots } from '../slots/alarm-slots.ts'
import { MessageBody } from './message-body.tsx'
import { MessageTools, type MessageToolsProps } from './tools.tsx'

interface MessageProps extends MessageToolsProps {
  author: Author
  opensGroup: boolean
  mine: boolean
  highlighted: boolean
  /** The members' marks, where the message says how far it has come. */
  receipts: ChannelReceipts | null
}

export function PriorityLabel({ priority }: { priority: Entry['priority'] }) {
  if (priority === undefined || priority === 'normal') return null
  return (
    <Tag tone={priority === 'urgent' ? 'danger' : 'warning'}>
      <ExclamationCircleIcon />
      {priority === 'urgent' ? t`Urgent` : t`Important`}
    </Tag>
  )
}

/** Somebody else may have had the edge node that the message, or its newest change, came through. */
function Doubt({ entry: { lostNode } }: { entry: Pick<Entry, 'lostNode'> }) {
  if (lostNode === undefined) return null
  return (
    <p>
      <Tag tone="warning">
        <Trans>Sender not verified: sent through edge node {lostNode} after it was lost</Trans>
      </Tag>
    </p>
  )
}

function Content({ entry, active, actions, hasReceipts }: MessageProps & { hasReceipts: boolean }) {
  const { body, files = [] } = entry
  const { MessageAlarm } = useAlarmSlots()
  const text = useEntryText(body, entry)
  if (entry.deleted === true)
    return (
      <>
        <p className={css.tombstone}>
          <Trans>This message was deleted.</Trans>
        </p>
        <QueuedLabels message={entry} />
        <Doubt entry={entry} />
      </>
    )
  return (
    <>
      {entry.target !== undefined && (
        <ReplyQuote
          channel={entry.channel}
          message={entry.target}
          replySeq={entry.seq}
          onJump={actions.jump}
        />
      )}
      {entry.priority && !isAlarmMessage(entry) && <PriorityLabel priority={entry.priority} />}
      <MessageAlarm entry={entry} tabIndex={active ? 0 : -1}>
        {body !== fileNames(files) && <MessageBody text={text} data={entry.data} />}
        {files.length > 0 && (
          <MessageFiles
            files={files}
            tabIndex={active ? 0 : -1}
            onOpen={(file) => actions.open(file, entry.seq)}
          />
        )}
      </MessageAlarm>
      {entry.revision !== undefined && <span className={css.edited}>{t`(edited)`}</span>}
      {hasReceipts && <QueuedLabels message={entry} />}
      {hasReceipts && <PinnedMark channel={entry.channel} seq={entry.seq} />}
      {hasReceipts && <SavedMark channel={entry.channel} seq={entry.seq} />}
      {entry.data?.imported && <span className={css.edited}>{importedText(entry.writtenAt)}</span>}
      {entry.writtenAt !== undefined && !entry.data?.imported && (
        <span className={css.edited}>{writtenText(entry.writtenAt, entry.at)}</span>
      )}
      <Doubt entry={entry} />
      {(hasReceipts || entry.reactions) && <ReactionBar entry={entry} tabIndex={active ? 0 : -1} />}
    </>
  )
}

/** One message. Its neighbours do not draw again when it changes. */
export const Message = memo(function Message(stored: MessageProps) {
  const props = { ...stored, entry: useRevised(stored.entry) }
  const { entry, author, opensGroup, mine, active, highlighted, receipts } = props
  // Few messages have marks, so 1 subscription replaces those of their components.
  const hasReceipts = useLive(
    (state) =>
      effectsIn(state.waiting.get(entry.channel)).some((each) => actsOn(each, entry)) ||
      state.channels.get(entry.channel)?.pins?.includes(entry.seq) === true ||
      preferencesOf(state, entry.channel).saved?.includes(entry.seq) === true,
  )
  const isInThread = useContext(ThreadRoot) !== null
  const longPress = useLongPressFocus()
  const [isHovered, setIsHovered] = useState(false)
  // A toolbar has more elements than its message. Focus, also in an open menu, makes a message the active one.
  const hasTools = (active || isHovered) && entry.deleted !== true
  const isPlain = entry.deleted !== true && !isAlarmMessage(entry)
  const receipt = receipts !== null && isPlain && (
    <ReceiptMark entry={entry} receipts={receipts} tabIndex={active ? 0 : -1} />
  )
  const time = clockTime(entry.at)
  const title = active || isHovered ? fullTime(entry.at) : undefined
  const classes = [
    css.message,
    opensGroup ? css.opens : '',
    highlighted ? css.highlighted : '',
    entry.priority === 'urgent' && isPlain ? css.urgent : '',
  ]
  return (
    <article
      id={`${isInThread ? 'thread-message' : 'message'}-${entry.seq}`}
      data-seq={entry.seq}
      className={classes.join(' ')}
      tabIndex={active ? 0 : -1}
      aria-label={`${mine ? t`You` : author.displayName}, ${time}`}
      onFocus={() => props.actions.activate(entry.seq)}
      onPointerOver={({ pointerType }) => setIsHovered(pointerType !== 'touch')}
      onPointerLeave={() => setIsHovered(false)}
      {...longPress}
    >
      {opensGroup && (
        <div className={css.gutter}>
          <AuthorPicture author={author} />
        </div>
      )}
      {!opensGroup && (active || isHovered) && (
        <time className={`${css.gutter} ${css.sideTime}`} title={title}>
          {time}
        </time>
      )}
      {opensGroup && (
        <header className={css.heading}>
          <AuthorName author={author} tabIndex={active ? 0 : -1} />
          {mine && <span className={css.subtle}>{t`you`}</span>}
          <time dateTime={new Date(entry.at).toISOString()} title={title}>
            {time}
          </time>
          {receipt}
        </header>
      )}
      <Content {...props} hasReceipts={hasReceipts} />
      {!opensGroup && receipt}
      <ThreadLink entry={entry} tabIndex={active ? 0 : -1} />
      {hasTools && <MessageTools {...props} />}
    </article>
  )
})
