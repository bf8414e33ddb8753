/** One open thread: its newest replies from the node, older ones on request, and live entries applied on top. */
import type { Entry } from '@holdfast/api/contract/frames'
import type { ThreadView } from '@holdfast/api/contract/messages'
import { isChange } from '@holdfast/api/contract/protocol'
import { revise } from '../../../live/channels/conversation.ts'
import { isThreadOnly, windowThreads } from '../../../live/channels/reply-counts.ts'

const pageReplies = 50

export interface Thread {
  rootSeq: number
  /** Null: it is not available to this user. */
  root: Entry | null
  /** The newest replies, oldest first. */
  replies: readonly Entry[]
  hasOlder: boolean
  /** Replies that are neither loaded nor deleted. */
  olderCount: number
  /** The thread-only replies among those. */
  olderThreadOnly: number
}

export const liveCount = (replies: readonly Entry[]): number =>
  replies.filter(({ deleted }) => !deleted).length

/** The thread as the channel's window shows it, for the time until the node answers. Null: its root is not in the window. */
export function threadInWindow(entries: readonly Entry[], seq: number): Thread | null {
  const { rootOf, replies } = windowThreads(entries)
  const root = entries.find((entry) => entry.seq === rootOf.get(seq))
  if (root === undefined) return null
  return {
    rootSeq: root.seq,
    root,
    replies: replies.get(root.seq) ?? [],
    hasOlder: false,
    olderCount: 0,
    olderThreadOnly: 0,
  }
}

type ReadThread = (range: { seq: number; before?: number; limit: number }) => Promise<ThreadView>

/** Steps run in the order of the calls, so an entry that arrives during a read is applied to its result. Applying one twice is harmless. */
export class ThreadFeed {
  readonly #read: ReadThread
  readonly #onChange: (thread: Thread) => void
  #thread: Thread | null = null
  #steps: Promise<unknown> = Promise.resolve()

  constructor(read: ReadThread, onChange: (thread: Thread) => void) {
    this.#read = read
    this.#onChange = onChange
  }

  load(seq: number): Promise<void> {
    return this.#step(async () => {
      const { rootSeq, root, replies, more, summary } = await this.#read({ seq, limit: pageReplies })
      return {
        rootSeq,
        root,
        replies,
        hasOlder: more,
        olderCount: (summary?.replies ?? 0) - liveCount(replies),
        olderThreadOnly: more
          ? (summary?.threadOnly?.replies ?? 0) - liveCount(replies.filter(isThreadOnly))
          : 0,
      }
    })
  }

  loadOlder(): Promise<void> {
    return this.#step(async (thread) => {
      const oldest = thread?.replies[0]?.seq
      if (!thread?.hasOlder || oldest === undefined) return thread
      const { replies, more } = await this.#read({ seq: oldest, before: oldest, limit: pageReplies })
      const olderCount = more ? Math.max(0, thread.olderCount - liveCount(replies)) : 0
      const olderThreadOnly = more
        ? Math.max(0, thread.olderThreadOnly - liveCount(replies.filter(isThreadOnly)))
        : 0
      return {
        ...thread,
        replies: [...replies, ...thread.replies],
        hasOlder: more,
        olderCount,
        olderThreadOnly,
      }
    })
  }

  /** Takes any live entry of the channel. */
  receive(entry: Entry): Promise<void> {
    return this.#step(async (thread) => {
      const { kind, seq, target } = entry
      if (thread === null || target === undefined) return thread
      const { root, rootSeq, replies } = thread
      const isKnown = target === rootSeq || replies.some((reply) => reply.seq === target)
      if (isKnown && isChange(kind))
        return {
          ...thread,
          root: root && revise(root, entry),
          replies: replies.map((reply) => revise(reply, entry)),
        }
      if (kind !== 'text' || seq <= (replies.at(-1)?.seq ?? rootSeq)) return thread
      const mayBeOlder = thread.hasOlder && target > rootSeq && target < (replies[0]?.seq ?? 0)
      const belongs = isKnown || (mayBeOlder && (await this.#read({ seq, limit: 1 })).rootSeq === rootSeq)
      return belongs ? { ...thread, replies: [...replies, entry] } : thread
    })
  }

  #step(next: (thread: Thread | null) => Promise<Thread | null>): Promise<void> {
    const done = this.#steps.then(async () => {
      const thread = await next(this.#thread)
      if (thread === null || thread === this.#thread) return
      this.#thread = thread
      this.#onChange(thread)
    })
    this.#steps = done.catch(() => {})
    return done
  }
}
