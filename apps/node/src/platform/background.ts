/**
 * Background work yields to alarms and messages, but always keeps a share, so that it finishes on a busy node:
 *
 * - A thread that does only background work calls `lowerPriority`.
 * - In a round-robin queue that also serves users (time slices, the reader thread), all background work is the one owner `background`.
 */
import { readlinkSync } from 'node:fs'
import { setPriority } from 'node:os'

/** However much background work waits, it gets the turns of 1 user. */
export const background = 'background'

const niceness = {
  /** About 10 % of a core beside a thread that wants all of it. */
  background: 10,
  /** About 25 %, for a thread whose long read transaction makes the writer's write-ahead log grow. */
  holdingTransaction: 5,
} as const

/**
 * Lowers the priority of the calling thread. An unprivileged process cannot raise it again. Linux has priorities per thread;
 * elsewhere, and where it is not allowed, the thread keeps its own.
 */
export function lowerPriority(to: keyof typeof niceness = 'background'): void {
  try {
    const [, thread] = /task\/(\d+)$/.exec(readlinkSync('/proc/thread-self')) ?? []
    if (thread !== undefined) setPriority(Number(thread), niceness[to])
  } catch {
    return
  }
}
