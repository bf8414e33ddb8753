/**
 * A thread is a root message and all replies that lead to it. Nothing is stored about it: it is derived from `target`, so it also
 * covers old replies and an edge node's partial replica. Only rows that the caller may read are followed, so the shape of a thread
 * reveals nothing about hidden history.
 */
import type { ThreadSummary } from '@holdfast/api/contract/frames'
import { entryKinds, isChange } from '@holdfast/api/contract/protocol'
import type Database from 'better-sqlite3'
import { channelNoOf, messageKey, seqOf } from '../state/keys.ts'
import { inChannelSql } from '../state/operations/thread-only-sql.ts'

export interface Reply {
  key: number
  at: number
  isDeleted: 0 | 1
  isInChannel: 0 | 1
}

export class Threads {
  private readonly parent: Database.Statement<[number], { kind: number; target: number | null }>
  private readonly children: Database.Statement<number[], Reply>

  constructor(db: Database.Database) {
    this.parent = db.prepare('SELECT kind, target FROM message WHERE key = ?')
    this.children = db.prepare(
      `SELECT key, at, body = '' AS isDeleted, ${inChannelSql} AS isInChannel FROM message INDEXED BY message_reply
        WHERE kind = 0 AND target IS NOT NULL AND target = ? AND key > ? AND key < ?`,
    )
  }

  /**
   * The sequence of the root of an entry's thread. An edit, deletion or reaction stands for the message that it changes.
   * @param from the first readable sequence; the walk ends at the first target below it
   */
  rootOf(channelNo: number, seq: number, from: number): number {
    for (let current = seq; ;) {
      const row = current < from ? undefined : this.parent.get(messageKey(channelNo, current))
      if (row?.target == null || row.target >= current) return current
      const kind = entryKinds[row.kind] ?? 'notice'
      if (kind !== 'text' && !(current === seq && isChange(kind))) return current
      current = row.target
    }
  }

  /** All readable replies that lead to a message, oldest first. Costs one index lookup per reply. */
  replies(rootKey: number, from: number): Reply[] {
    const channelNo = channelNoOf(rootKey)
    const [low, high] = [messageKey(channelNo, from - 1), messageKey(channelNo + 1, 0)]
    const childrenOf = (key: number) => this.children.all(seqOf(key), Math.max(key, low), high)
    const found = childrenOf(rootKey)
    // The iterator also visits the rows that the loop appends.
    for (const { key } of found) for (const child of childrenOf(key)) found.push(child)
    return found.sort((a, b) => a.key - b.key)
  }
}

function countOf(replies: readonly Reply[]): Omit<ThreadSummary, 'threadOnly'> | undefined {
  const last = replies.at(-1)
  return last && { replies: replies.length, lastSeq: seqOf(last.key), lastAt: last.at }
}

/** Undefined if all replies are deleted, or there are none. */
export function summaryOf(replies: readonly Reply[]): ThreadSummary | undefined {
  const kept = replies.filter(({ isDeleted }) => isDeleted === 0)
  const all = countOf(kept)
  return all && { ...all, threadOnly: countOf(kept.filter(({ isInChannel }) => isInChannel === 0)) ?? null }
}
