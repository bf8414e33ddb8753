'use client'
import type { MessageRef } from '@holdfast/api/client/queued'
import type { Entry } from '@holdfast/api/contract/frames'
import { plural, t } from '@lingui/core/macro'
import { type KeyboardEvent, memo, useEffect, useLayoutEffect, useMemo, useState } from 'react'
import shared from '../../../components/chat/messages.module.css'
import { nodeNow } from '../../../lib/clock.ts'
import { isQueuedInThread, isThreadOnly } from '../../../live/channels/reply-counts.ts'
import type { WaitingMessage as Queued } from '../../../live/live-state.ts'
import { useAuthorOf } from '../../../live/people/use-authors.tsx'
import { useLive } from '../../../live/use-messaging.tsx'
import type { MessageActions } from '../messages/message-actions.ts'
import { repliesText } from '../messages/thread-links.tsx'
import { dayKey, timeline } from '../messages/timeline.ts'
import { dayTitle } from '../messages/when.ts'
import { Message } from '../timeline/message.tsx'
import { WaitingMessage } from '../timeline/pending-message.tsx'
import { useAnchoredScroll } from '../timeline/use-anchored-scroll.ts'
import { liveCount, type Thread } from './thread.ts'
import css from './thread-panel.module.css'
import { useMarkShown } from './use-mark-shown.ts'

export interface ThreadMessages
  extends Pick<Thread, 'replies' | 'hasOlder' | 'olderCount' | 'olderThreadOnly'> {
  rootRef: MessageRef
  root: Entry | Queued | null
  /** Replies that are queued at this site. */
  queued: readonly Queued[]
}

interface ThreadListProps {
  channel: string
  messages: ThreadMessages
  /** The reply to show first. */
  jumpTo: number | undefined
  mayPost: boolean
  actions: Omit<MessageActions, 'activate'>
  onOlder: () => Promise<void>
}

/** Arrow keys move between messages, as in the channel. */
function onKeyDown({ key, target, currentTarget, nativeEvent }: KeyboardEvent<HTMLElement>): void {
  const step = { ArrowUp: -1, ArrowDown: 1 }[key]
  const articles = [...currentTarget.querySelectorAll<HTMLElement>('article[data-seq]')]
  const index = articles.indexOf(target as HTMLElement)
  if (step === undefined || index === -1) return
  nativeEvent.preventDefault()
  articles[index + step]?.focus()
}

/** The first figure is that of the link below the root. The thread also lists the quoted replies, for context. */
function countText({ replies, queued, olderCount, olderThreadOnly }: ThreadMessages): string {
  const total = olderCount + liveCount(replies) + queued.length
  if (total === 0) return t`No replies yet`
  const threadOnly =
    olderThreadOnly + liveCount(replies.filter(isThreadOnly)) + queued.filter(isQueuedInThread).length
  const quoted = total - threadOnly
  return [
    threadOnly > 0 && repliesText(threadOnly),
    quoted > 0 && plural(quoted, { one: '# quoted reply', other: '# quoted replies' }),
  ]
    .filter(Boolean)
    .join(' · ')
}

export const ThreadList = memo(function ThreadList({
  channel,
  messages,
  jumpTo,
  mayPost,
  actions,
  onOlder,
}: ThreadListProps) {
  const { root, replies, queued, hasOlder } = messages
  const authorOf = useAuthorOf()
  const me = useLive((state) => state.me?.id ?? '')
  const [active, setActive] = useState<number | null>(null)
  const all = useMemo(() => ({ ...actions, activate: setActive }), [actions])
  const oldest = replies[0]?.seq ?? 0
  const isSeeking = hasOlder && jumpTo !== undefined && jumpTo < oldest
  const beginAt = `[data-seq="${jumpTo}"]`
  const markShown = useMarkShown(channel, replies)
  const { scroller, onScroll, toEnd, toElement } = useAnchoredScroll({
    content: messages,
    isAtHead: true,
    beginAt,
    onView: ({ shown }) => markShown(isSeeking ? [] : shown),
  })
  // biome-ignore lint/correctness/useExhaustiveDependencies: each page may need another
  useEffect(() => {
    if (isSeeking) void onOlder()
  }, [isSeeking, oldest, onOlder])
  useLayoutEffect(() => {
    const element = isSeeking ? null : scroller.current?.querySelector(beginAt)
    if (element) toElement(element)
  }, [isSeeking, beginAt, scroller, toElement])
  const newestUnsent = queued.findLast(({ unsent }) => unsent)?.id
  useLayoutEffect(() => {
    if (newestUnsent !== undefined) toEnd()
  }, [newestUnsent, toEnd])

  const tabStop = active ?? replies.at(-1)?.seq ?? messages.rootRef
  const row = (entry: Entry | Queued, opensGroup = true) => {
    const mine = entry.from === me
    const key = `${entry.from} ${entry.id}`
    const common = { author: authorOf(entry.from), mine, actions: all }
    if (!('seq' in entry)) return <WaitingMessage key={key} {...common} entry={entry} mayPost={mayPost} />
    return (
      <Message
        key={key}
        {...common}
        entry={entry}
        opensGroup={opensGroup}
        active={tabStop === entry.seq}
        highlighted={entry.seq === jumpTo}
        receipts={null}
        mayReply={mayPost}
      />
    )
  }
  const day = (at: number, key?: string) => (
    <h3 key={key} className={shared.day}>
      {dayTitle(at, nodeNow())}
    </h3>
  )

  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: arrow keys move between the focusable messages inside
    <div ref={scroller} className={shared.scroller} onScroll={onScroll} onKeyDown={onKeyDown}>
      {root && day(root.at)}
      {root ? row(root) : <p className={css.note}>{t`The first message of this thread is not available.`}</p>}
      <p className={css.count}>{countText(messages)}</p>
      {hasOlder && (
        <p className={css.note}>
          <button
            type="button"
            className="hf-link"
            onClick={() => void onOlder()}
          >{t`Show earlier replies`}</button>
        </p>
      )}
      {timeline(replies, null, me, () => true).map((item) => {
        if (item.kind === 'message') return row(item.entry, item.opensGroup)
        const isNewDay = item.kind === 'day' && (root === null || dayKey(item.at) !== dayKey(root.at))
        return isNewDay && day(item.at, item.key)
      })}
      {queued.map((entry) => row(entry))}
    </div>
  )
})
