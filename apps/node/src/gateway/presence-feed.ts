import type { ServerFrame } from '@holdfast/api/contract/frames'
import type { Clock } from '../platform/clock.ts'
import type { TimeSlices } from '../platform/time-slices.ts'
import type { Presence } from '../services/devices/presence/presence.ts'
import { type Connection, textFrame } from './connection.ts'
import type { Pace } from './pace.ts'

/** How long a list of everybody's presence is good for the next who asks, unless it changes. */
const presenceMs = 1000
/** Presence data that a node sends to all clients together, with a burst of `burstMs` at that rate. */
export const presenceBytesPerSecond = 32 * 1024 * 1024
const burstMs = 500
const retryMs = 100
/**
 * Changes go to the watchers in rounds, a group at each step, so that thousands of writes do not delay messages. A round is
 * shorter than the chat's idle time of 2 s: a heartbeat would cost more than the frame that makes it unnecessary.
 */
const round = { maxMs: 1600, stepMs: 20, minGroup: 25 } as const

type People = Extract<ServerFrame, { t: 'presence' }>['people']

function presenceFrame(people: People): Buffer {
  return textFrame(JSON.stringify({ t: 'presence', people } satisfies ServerFrame))
}

interface Options {
  presence: Pick<Presence, 'list'>
  pace: Pick<Pace, 'answered'>
  slices: TimeSlices
  clock: Clock
}

/**
 * Sends presence to the clients that watch it. After a reconnection storm, each of them needs everybody's presence: gigabytes in
 * a large facility. Clients over the node's rate therefore wait in order, and then get the changes that they missed in 1 frame.
 */
export class PresenceFeed {
  private readonly options: Options
  /** With and without devices, like `deltas`. */
  private readonly everybody = new Map<boolean, { at: number; frame: Buffer }>()
  /** Counts the calls of `changed`. */
  private version = 0
  /** Each person's latest change. */
  private readonly changes = new Map<string, { version: number; state: People[number] }>()
  /** The version that a client has. A client without one needs everybody's presence. */
  private readonly versions = new WeakMap<Connection, number>()
  /** The most recent frame of changes; neighbours in the queue mostly need the same one. */
  private readonly deltas = new Map<boolean, { since: number; frame: Buffer }>()
  private isInRound = false
  private readonly waiting = new Set<Connection>()
  /** The time at which the rate has paid for all bytes sent. */
  private paidAt = Number.NEGATIVE_INFINITY
  private timer: NodeJS.Timeout | null = null

  constructor(options: Options) {
    this.options = options
  }

  /** Sends everybody's presence. */
  send(connection: Connection): void {
    connection.wantsPresence = false
    this.versions.delete(connection)
    this.offer(connection)
  }

  /** @param connections a live collection, which each round reads again */
  changed(people: People, connections: Iterable<Connection>): void {
    this.everybody.clear()
    this.deltas.clear()
    this.version += 1
    for (const state of people) this.changes.set(state.person, { version: this.version, state })
    if (!this.isInRound) this.startRound(connections)
  }

  private startRound(connections: Iterable<Connection>): void {
    const { clock, slices } = this.options
    const [version, startedAt] = [this.version, clock.monotonic()]
    const watching = [...connections].filter(({ watchesPresence }) => watchesPresence)
    const perStep = Math.max(round.minGroup, (watching.length * round.stepMs) / round.maxMs)
    const step = (from: number) => {
      const to = Math.ceil(perStep * (1 + (clock.monotonic() - startedAt) / round.stepMs))
      const done = () => {
        if (to < watching.length) setTimeout(step, round.stepMs, to).unref()
        else if (version === this.version) this.isInRound = false
        else setTimeout(() => this.startRound(connections), round.stepMs).unref()
      }
      slices.each('presence', watching.slice(from, to), (connection) => this.offer(connection), { done })
    }
    this.isInRound = true
    step(0)
  }

  private offer(connection: Connection): void {
    if (this.waiting.size === 0 && this.isWithinRate()) this.deliver(connection)
    else {
      this.waiting.add(connection)
      this.retryLater()
    }
  }

  private retryLater(): void {
    this.timer ??= setTimeout(() => {
      const retry = (connection: Connection) => {
        if (this.isWithinRate() && this.waiting.delete(connection)) this.deliver(connection)
      }
      const done = () => {
        this.timer = null
        if (this.waiting.size > 0) this.retryLater()
      }
      this.options.slices.each('presence', [...this.waiting], retry, { done })
    }, retryMs).unref()
  }

  private isWithinRate(): boolean {
    return this.paidAt - this.options.clock.monotonic() < burstMs
  }

  private deliver(connection: Connection): void {
    const since = this.versions.get(connection)
    if (connection.closed || !connection.watchesPresence || since === this.version) return
    const { watchesDevices } = connection
    const frame =
      since === undefined ? this.everybodyFrame(watchesDevices) : this.deltaFrame(since, watchesDevices)
    if (since === undefined) this.options.pace.answered(connection, frame.length)
    this.versions.set(connection, this.version)
    const now = this.options.clock.monotonic()
    this.paidAt = Math.max(this.paidAt, now) + (1000 * frame.length) / presenceBytesPerSecond
    connection.sendFrame(frame)
  }

  /** The same bytes serve all who ask within a second. */
  private everybodyFrame(withDevices: boolean): Buffer {
    const now = this.options.clock.monotonic()
    const cached = this.everybody.get(withDevices)
    if (cached !== undefined && now - cached.at <= presenceMs) return cached.frame
    const frame = presenceFrame(this.options.presence.list(withDevices))
    this.everybody.set(withDevices, { at: now, frame })
    return frame
  }

  private deltaFrame(since: number, withDevices: boolean): Buffer {
    const cached = this.deltas.get(withDevices)
    if (cached?.since === since) return cached.frame
    const missed = [...this.changes.values()].filter(({ version }) => version > since)
    const frame = presenceFrame(missed.map(({ state }) => (withDevices ? state : { ...state, devices: [] })))
    this.deltas.set(withDevices, { since, frame })
    return frame
  }
}
