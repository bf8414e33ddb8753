/** One thread. The node names its replies, page by page, and the message store supplies them and all later ones. */
import type { Entry } from '@holdfast/api/contract/frames'
import type { ThreadView } from '@holdfast/api/contract/messages'
import { isThreadOnly, windowThreads } from '../../../live/channels/reply-counts.ts'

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

/** Separates the node's answer into `entries`, which go into the cache, and what refers to them. */
export function threadPage({ root, replies, ...facts }: ThreadView) {
  return {
    ...facts,
    entries: root === null ? replies : [root, ...replies],
    replies: replies.map(({ seq }) => seq),
    count: liveCount(replies),
    threadOnlyCount: liveCount(replies.filter(isThreadOnly)),
  }
}

export type ThreadPage = Omit<ReturnType<typeof threadPage>, 'entries'>

/**
 * `hasUnplaced`: a later message answers one that is not loaded, so only the node knows whether it belongs to this thread.
 * @param pages the newest first
 */
export function threadInCache(
  messages: readonly Entry[],
  pages: readonly ThreadPage[],
): (Thread & { hasUnplaced: boolean }) | undefined {
  const [newest, oldest] = [pages[0], pages.at(-1)]
  if (newest === undefined || oldest === undefined) return undefined
  const { rootSeq, head, summary } = newest
  const members = new Set([rootSeq, ...pages.flatMap(({ replies }) => replies)])
  let hasUnplaced = false
  for (const { kind, seq, target, data } of messages) {
    if (kind !== 'text' || seq <= head || target === undefined) continue
    if (members.has(target) || data?.thread?.root === rootSeq) members.add(seq)
    else if (!data?.thread && oldest.more && target > rootSeq && target < (oldest.replies[0] ?? 0))
      hasUnplaced = true
  }
  const older = (total = 0, counted: 'count' | 'threadOnlyCount') =>
    oldest.more ? Math.max(0, total - pages.reduce((sum, page) => sum + page[counted], 0)) : 0
  return {
    rootSeq,
    root: messages.find(({ seq }) => seq === rootSeq) ?? null,
    replies: messages.filter(({ seq }) => seq > rootSeq && members.has(seq)),
    hasOlder: oldest.more,
    olderCount: older(summary?.replies, 'count'),
    olderThreadOnly: older(summary?.threadOnly?.replies, 'threadOnlyCount'),
    hasUnplaced,
  }
}
