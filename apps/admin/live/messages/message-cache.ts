/**
 * The messages of a channel that views refer to outside its window: quotes, pins, saved messages and threads. A view keeps only
 * sequences. Live entries are applied here, and any other change empties the cache, so that the views load their messages again.
 */
import type { Entry } from '@holdfast/api/contract/frames'
import { isChange } from '@holdfast/api/contract/protocol'
import { outdatesEarlier, revise } from '../channels/conversation.ts'

/** A cache is emptied after this many new messages without a load, so one that no view uses does not grow. */
export const liveMessagesMax = 1_000

export interface MessageCache {
  /** Sorted by sequence: the loaded messages, and all that have arrived since the first load. */
  messages: readonly Entry[]
  /** Rises each time that the cache is emptied. */
  generation: number
  /** The new messages that it still takes; 0 until the first load. */
  room: number
}

export const emptyCache: MessageCache = { messages: [], generation: 0, room: 0 }

export const emptied = (cache: MessageCache): MessageCache =>
  cache.room === 0 ? cache : { ...emptyCache, generation: cache.generation + 1 }

/** A loaded message replaces the cached one. */
export function withLoaded(cache: MessageCache, loaded: readonly Entry[]): MessageCache {
  const messages = [...cache.messages, ...loaded].filter(({ kind }) => !isChange(kind))
  const bySeq = new Map(messages.map((entry) => [entry.seq, entry]))
  return { ...cache, messages: [...bySeq.values()].sort((a, b) => a.seq - b.seq), room: liveMessagesMax }
}

/** Applying an entry twice is harmless. */
export function withLiveEntry(cache: MessageCache, entry: Entry): MessageCache {
  const { messages, room } = cache
  if (room === 0) return cache
  if (outdatesEarlier(entry)) return emptied(cache)
  if (isChange(entry.kind))
    return messages.some(({ seq }) => seq === entry.target)
      ? { ...cache, messages: messages.map((message) => revise(message, entry)) }
      : cache
  const previous = messages.findLastIndex(({ seq }) => seq <= entry.seq)
  if (messages[previous]?.seq === entry.seq) return cache
  if (room === 1) return emptied(cache)
  return { ...cache, messages: messages.toSpliced(previous + 1, 0, entry), room: room - 1 }
}
