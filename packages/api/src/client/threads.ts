/** Threads as a client sees them: a root message and all replies that lead to it. */

import { clientLimits } from '../contract/client-limits.ts'
import type { Entry } from '../contract/frames.ts'
import type { ThreadView } from '../contract/messages.ts'
import { actsOn, type Identified, type PendingFrame } from './queued.ts'

/** Yields the root, if it is readable, and then every reply. */
export async function* wholeThread(
  page: (range: { after: number; limit: number }) => Promise<ThreadView>,
): AsyncGenerator<Entry, void, void> {
  for (let after = 0; ;) {
    const { root, replies, more } = await page({ after, limit: clientLimits.pageEntries })
    if (after === 0 && root !== null) yield root
    yield* replies
    const last = replies.at(-1)
    if (!more || last === undefined) return
    after = last.seq
  }
}

type Queued = Pick<PendingFrame, 'kind' | 'from' | 'id' | 'target' | 'queued' | 'data'>

/** The messages in an edge node's queue that reply to one of `messages`, directly or through other queued replies. */
export function queuedReplies<T extends Queued>(queue: readonly T[], messages: readonly Identified[]): T[] {
  const replies: T[] = []
  for (const each of queue) {
    if (each.kind !== 'text' || (each.target ?? each.queued) === undefined) continue
    const isAnswered = (message: Identified) => actsOn(each, message)
    if (messages.some(isAnswered) || replies.some(isAnswered)) replies.push(each)
  }
  return replies
}
