'use client'
import { isSameMessage, type MessageRef, refOf } from '@holdfast/api/client/queued'
import type { Entry } from '@holdfast/api/contract/frames'
import { plural, t } from '@lingui/core/macro'
import { CommentsIcon } from '@patternfly/react-icons/dist/esm/icons/comments-icon'
import { createContext, useContext } from 'react'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import { openPanel } from '../../../components/chat/panel-address.ts'
import { nodeNow } from '../../../lib/clock.ts'
import { formatDate, formatTime } from '../../../lib/format.ts'
import { reachesHead } from '../../../live/channels/conversation.ts'
/** The ways into a thread from a message. */
import { unreadThreadsOf } from '../../../live/channels/preferences.ts'
import { queuedReplyCount, storedSummary } from '../../../live/channels/reply-counts.ts'
import type { LiveState } from '../../../live/live-state.ts'
import { effectsIn } from '../../../live/outbox/waiting.ts'
import { useLive, useMessaging } from '../../../live/use-messaging.tsx'
import { DraftMark, threadPlace, useHasDraft } from './draft-mark.tsx'
import type { AnyMessage } from './queued.tsx'
import css from './thread-links.module.css'
import { dayKey } from './timeline.ts'
import { UnsentMark } from './unsent-mark.tsx'

/** Inside the thread panel: its root. Null in the channel. */
export const ThreadRoot = createContext<MessageRef | null>(null)

/** Whether a quote would only repeat the root of the thread that it is shown in. */
export function useIsThreadRoot(message: MessageRef): boolean {
  const root = useContext(ThreadRoot)
  if (root === null || typeof root === 'number' || typeof message === 'number') return root === message
  return isSameMessage(root, message)
}

/** The node finds the root of a stored message; a queued reply is followed through the queue first. */
export function openThread({ waiting }: LiveState, entry: AnyMessage): void {
  let message = refOf(entry)
  for (const queued of effectsIn(waiting.get(entry.channel)).toReversed())
    if (typeof message !== 'number' && isSameMessage(queued, message))
      message = queued.queued ?? queued.target ?? message
  const named: Record<string, string> =
    typeof message === 'number' ? { thread: String(message) } : { sender: message.from, queued: message.id }
  openPanel('thread', { in: entry.channel, ...named })
}

export function ThreadTool({
  entry,
  mayReply,
  tabIndex,
}: {
  entry: AnyMessage
  mayReply: boolean
  tabIndex: number
}) {
  const messaging = useMessaging()
  const isInThread = useContext(ThreadRoot) !== null
  if (isInThread || !mayReply) return null
  return (
    <IconButton
      label={t`Reply in thread`}
      icon={<CommentsIcon />}
      tabIndex={tabIndex}
      onClick={() => openThread(messaging.state, entry)}
    />
  )
}

export const repliesText = (replies: number): string =>
  plural(replies, { one: '# reply', other: '# replies' })

function summaryIn({ conversations }: LiveState, root: Entry) {
  const conversation = conversations.get(root.channel)
  return conversation && storedSummary(conversation.entries, root, reachesHead(conversation))
}

function countIn(state: LiveState, root: Entry): number {
  const entries = state.conversations.get(root.channel)?.entries
  if (entries === undefined || root.target !== undefined) return 0
  const queue = effectsIn(state.waiting.get(root.channel))
  return (summaryIn(state, root)?.replies ?? 0) + queuedReplyCount(entries, root, queue)
}

interface ThreadLinkProps {
  entry: Entry
  tabIndex: number
}

/** "3 replies" below a root message. */
export function ThreadLink(props: ThreadLinkProps) {
  const isInThread = useContext(ThreadRoot) !== null
  const replies = useLive((state) => (isInThread ? 0 : countIn(state, props.entry)))
  const hasDraft = useHasDraft(threadPlace(props.entry.channel, props.entry)) && !isInThread
  return replies === 0 && !hasDraft ? null : <Replies {...props} replies={replies} />
}

function Replies({ entry, tabIndex, replies }: ThreadLinkProps & { replies: number }) {
  const messaging = useMessaging()
  const firstUnread = useLive(
    (state) => unreadThreadsOf(state, entry.channel).find(({ root }) => root === entry.seq)?.first,
  )
  const lastAt = summaryIn(messaging.state, entry)?.lastAt
  return (
    <button
      type="button"
      className={css.link}
      tabIndex={tabIndex}
      onClick={() => openPanel('thread', { in: entry.channel, thread: String(firstUnread ?? entry.seq) })}
    >
      <CommentsIcon />
      {replies > 0 && <strong>{repliesText(replies)}</strong>}{' '}
      {firstUnread !== undefined && <b className={css.unread}>{t`Unread`}</b>}{' '}
      <UnsentMark channel={entry.channel} root={entry.seq} />
      <DraftMark place={threadPlace(entry.channel, entry)} />
      {lastAt !== undefined && (
        <span>
          {dayKey(lastAt) === dayKey(nodeNow())
            ? t`Last reply at ${{ time: formatTime(lastAt) }}`
            : t`Last reply on ${{ date: formatDate(lastAt) }}`}
        </span>
      )}
    </button>
  )
}
