import type { ServerFrame } from '@holdfast/api/contract/frames'
import { type Budgets, bytesPerFrame } from '../services/messaging/budgets/budgets.ts'
import type { Connection } from './connection.ts'
import type { FanOut } from './fan-out.ts'

/** What holds up the connections of a person who is over it. */
const paced = ['frames', 'storedBytes', 'readBytes'] as const
/** Pause between two connections of one person that are read again: each may bring a whole buffer. */
const nextMs = 10

interface Held {
  connections: Set<Connection>
  timer: NodeJS.Timeout
}

export interface PaceOptions {
  budgets: Budgets
  fanOut: FanOut
}

/**
 * Keeps people within their budget: the connections of somebody who is over it are not read for a while, and told so. What
 * came is carried out, what comes waits: nothing is refused, so that nothing has to be sent again and the order stays.
 *
 * 1. each message is counted when it came · 2. a debt holds all connections of the person · 3. when it is paid, they are
 * read again, one after the other, as long as there is no new debt.
 */
export class Pace {
  private readonly o: PaceOptions
  private readonly held = new Map<string, Held>()

  constructor(options: PaceOptions) {
    this.o = options
  }

  /**
   * A message with so many frames came from a person. A connection that is cut hands over all that waited in it: in debt it is sent
   * away instead, or each new one would bring a buffer past the budget. Its client has no answers, and sends again.
   */
  received(connection: Connection, frames: number, bytes: number): void {
    const { personId, socket } = connection
    if (socket.readyState !== socket.OPEN && this.waitMs(personId) > 0) connection.isSentAway = true
    if (connection.isSentAway) return
    this.o.budgets.spend('frames', personId, frames + bytes / bytesPerFrame)
    const waitMs = this.waitMs(personId)
    if (waitMs > 0) this.hold(connection, waitMs)
  }

  /** An answer of this size goes out. */
  answered({ personId }: Connection, bytes: number): void {
    this.o.budgets.spend('readBytes', personId, bytes)
  }

  /** A new connection is not a way around the others. */
  joined(connection: Connection): void {
    const held = this.held.get(connection.personId)
    if (held) this.add(held, connection, this.waitMs(connection.personId))
  }

  left(connection: Connection): void {
    this.held.get(connection.personId)?.connections.delete(connection)
  }

  stop(): void {
    for (const { timer } of this.held.values()) clearTimeout(timer)
  }

  private waitMs(personId: string): number {
    let longest = 0
    for (const name of paced) longest = Math.max(longest, this.o.budgets.waitMs(name, personId))
    return longest
  }

  private hold({ personId, personNo }: Connection, waitMs: number): void {
    const { budgets, fanOut } = this.o
    for (const name of paced) if (budgets.waitMs(name, personId) > 0) budgets.note(name, personId)
    let held = this.held.get(personId)
    if (held === undefined) {
      held = { connections: new Set(), timer: this.later(personId, waitMs) }
      this.held.set(personId, held)
    }
    for (const connection of fanOut.ofPerson(personNo)) this.add(held, connection, waitMs)
  }

  private add({ connections }: Held, connection: Connection, waitMs: number): void {
    if (connections.has(connection)) return
    connections.add(connection)
    connection.hold()
    connection.send(notice(waitMs))
  }

  private later(personId: string, ms: number): NodeJS.Timeout {
    return setTimeout(() => this.resume(personId), ms)
  }

  /** Reads one connection again, or waits on: one that was read meanwhile may have brought a new debt. */
  private resume(personId: string): void {
    const held = this.held.get(personId)
    if (held === undefined) return
    const waitMs = this.waitMs(personId)
    const [next] = held.connections
    if (waitMs > 0) {
      for (const connection of held.connections) connection.send(notice(waitMs))
    } else if (next !== undefined) {
      held.connections.delete(next)
      next.release()
    }
    if (held.connections.size === 0) this.held.delete(personId)
    else held.timer = this.later(personId, Math.max(waitMs, nextMs))
  }
}

function notice(retryAfterMs: number): ServerFrame {
  const seconds = Math.max(1, Math.round(retryAfterMs / 1000))
  return {
    t: 'error',
    code: 'rate-limited',
    message: `Rate limit exceeded. The node resumes reading in ${seconds} s; nothing is lost.`,
    retryAfterMs,
  }
}
