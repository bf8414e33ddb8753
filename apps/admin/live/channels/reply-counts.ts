/**
 * Keeps "3 replies" current. It counts only thread-only replies, because the channel shows the others itself.
 * A page states the count at the time of reading; later replies are counted from the window.
 */
import { actsOn } from '@holdfast/api/client/queued'
import { queuedReplies } from '@holdfast/api/client/threads'
import type { Entry, ThreadSummary } from '@holdfast/api/contract/frames'

type Queue = Parameters<typeof queuedReplies>[0]
type ReplyCount = NonNullable<ThreadSummary['threadOnly']>

export const isThreadOnly = ({ kind, data }: Pick<Queue[number], 'kind' | 'data'>): boolean =>
  kind === 'text' && data?.threadOnly === true

/** The channel shows a reply to a queued message, because a queued root has no link to its thread. */
export const isQueuedInThread = (message: Queue[number]): boolean =>
  isThreadOnly(message) && message.queued === undefined

interface WindowThreads {
  /** The root's sequence, by message. For a root outside the window, it is the oldest target that the window names. */
  rootOf: Map<number, number>
  /** By the root's sequence, oldest first. */
  replies: Map<number, Entry[]>
}

/** Every message on the screen asks on every change of the state. */
const cache = new WeakMap<readonly Entry[], WindowThreads>()

export function windowThreads(entries: readonly Entry[]): WindowThreads {
  const known = cache.get(entries)
  if (known !== undefined) return known
  const threads: WindowThreads = { rootOf: new Map(), replies: new Map() }
  for (const entry of entries) {
    const { kind, seq, target } = entry
    if (kind !== 'text') continue
    const root =
      target === undefined ? seq : (entry.data?.thread?.root ?? threads.rootOf.get(target) ?? target)
    threads.rootOf.set(seq, root)
    if (root !== seq && threads.replies.get(root)?.push(entry) === undefined)
      threads.replies.set(root, [entry])
  }
  cache.set(entries, threads)
  return threads
}

/** @param isAtHead the window ends with the newest entry, so without gaps it holds every reply to its messages */
export function storedSummary(
  entries: readonly Entry[],
  root: Entry,
  isAtHead: boolean,
): ReplyCount | undefined {
  const hasGaps = (entries.at(-1)?.seq ?? 0) - (entries[0]?.seq ?? 0) >= entries.length
  const counted = isAtHead && !hasGaps ? undefined : (root.thread?.threadOnly ?? undefined)
  const later = (windowThreads(entries).replies.get(root.seq) ?? []).filter(
    (reply) => reply.seq > (counted?.lastSeq ?? 0) && reply.deleted !== true && isThreadOnly(reply),
  )
  const last = later.at(-1)
  if (last === undefined) return counted
  return { replies: (counted?.replies ?? 0) + later.length, lastSeq: last.seq, lastAt: last.at }
}

export function queuedReplyCount(entries: readonly Entry[], root: Entry, queue: Queue): number {
  if (queue.length === 0) return 0
  const messages = [root, ...(windowThreads(entries).replies.get(root.seq) ?? [])]
  const deletions = queue.filter(({ kind }) => kind === 'delete')
  return queuedReplies(queue, messages).filter(
    (reply) => isQueuedInThread(reply) && !deletions.some((each) => actsOn(each, reply)),
  ).length
}

/** Counts a live reply that lies beyond the window's end. */
export function withDistantReply(entries: readonly Entry[], reply: Entry): readonly Entry[] {
  const rootSeq =
    isThreadOnly(reply) && !reply.deleted
      ? windowThreads(entries).rootOf.get(reply.data?.thread?.root ?? reply.target ?? 0)
      : undefined
  if (rootSeq === undefined) return entries
  return entries.map((root) => {
    if (root.seq !== rootSeq) return root
    const { replies = 0, lastSeq = 0 } = storedSummary(entries, root, false) ?? {}
    if (reply.seq <= lastSeq) return root
    const threadOnly = { replies: replies + 1, lastSeq: reply.seq, lastAt: reply.at }
    return { ...root, thread: { ...(root.thread ?? threadOnly), threadOnly } }
  })
}

/** Whether `change` may remove a counted reply that lies beyond the window's end. */
export function changesDistantReply(entries: readonly Entry[], change: Entry): boolean {
  const { target = 0 } = change
  return (
    endsThreadOnly(change) &&
    target > (entries.at(-1)?.seq ?? 0) &&
    entries.some(({ thread }) => target <= (thread?.threadOnly?.lastSeq ?? 0))
  )
}

const endsThreadOnly = ({ kind, data }: Entry): boolean =>
  kind === 'delete' || (kind === 'edit' && !data?.threadOnly)

/** Lowers the page's count if `change` deletes a loaded thread-only reply or moves it to the channel. Call it before the change is applied. */
export function withoutChangedReply(entries: readonly Entry[], change: Entry): readonly Entry[] {
  if (!endsThreadOnly(change)) return entries
  const reply = entries.find(({ seq }) => seq === change.target)
  if (!reply || !isThreadOnly(reply) || reply.deleted || (reply.revision ?? 0) >= change.seq) return entries
  const rootSeq = windowThreads(entries).rootOf.get(reply.seq)
  return entries.map((root) => {
    const counted = root.seq === rootSeq ? root.thread?.threadOnly : undefined
    if (!root.thread || !counted || reply.seq > counted.lastSeq) return root
    return { ...root, thread: { ...root.thread, threadOnly: { ...counted, replies: counted.replies - 1 } } }
  })
}
