/** Keeps "3 replies" current. A page states the count at the time of reading; later replies are counted from the window. */
import { actsOn } from '@holdfast/api/client/queued'
import { queuedReplies } from '@holdfast/api/client/threads'
import type { Entry, ThreadSummary } from '@holdfast/api/contract/frames'

type Queue = Parameters<typeof queuedReplies>[0]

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
): ThreadSummary | undefined {
  const hasGaps = (entries.at(-1)?.seq ?? 0) - (entries[0]?.seq ?? 0) >= entries.length
  const counted = isAtHead && !hasGaps ? undefined : root.thread
  const later = (windowThreads(entries).replies.get(root.seq) ?? []).filter(
    ({ seq, deleted }) => seq > (counted?.lastSeq ?? 0) && deleted !== true,
  )
  const last = later.at(-1)
  if (last === undefined) return counted
  return { replies: (counted?.replies ?? 0) + later.length, lastSeq: last.seq, lastAt: last.at }
}

export function queuedReplyCount(entries: readonly Entry[], root: Entry, queue: Queue): number {
  if (queue.length === 0) return 0
  const messages = [root, ...(windowThreads(entries).replies.get(root.seq) ?? [])]
  const deletions = queue.filter(({ kind }) => kind === 'delete')
  return queuedReplies(queue, messages).filter((reply) => !deletions.some((each) => actsOn(each, reply)))
    .length
}

/** Counts a live reply that lies beyond the window's end. */
export function withDistantReply(entries: readonly Entry[], reply: Entry): readonly Entry[] {
  const rootSeq =
    reply.kind === 'text'
      ? windowThreads(entries).rootOf.get(reply.data?.thread?.root ?? reply.target ?? 0)
      : undefined
  if (rootSeq === undefined) return entries
  return entries.map((root) => {
    if (root.seq !== rootSeq) return root
    const { replies = 0, lastSeq = 0 } = storedSummary(entries, root, false) ?? {}
    if (reply.seq <= lastSeq) return root
    return { ...root, thread: { replies: replies + 1, lastSeq: reply.seq, lastAt: reply.at } }
  })
}
