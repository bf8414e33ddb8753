import type { ServerFrame } from '@holdfast/api/contract/frames'
import type { Clock } from '../platform/clock.ts'
import type { TimeSlices } from '../platform/time-slices.ts'
import type { Presence } from '../services/devices/presence/presence.ts'
import { type Connection, textFrame } from './connection.ts'
import type { Pace } from './pace.ts'

/** How long a list of everybody's presence is good for the next who asks, unless it changes. */
const presenceMs = 1000
/** A list of several frames is reused despite changes, which follow it. */
const longListMs = 10_000
/** Presence data that a node sends to all clients together, with a burst of `burstMs` at that rate. */
export const presenceBytesPerSecond = 32 * 1024 * 1024
const burstMs = 500
const retryMs = 100
/**
 * Changes go to the watchers in rounds, a group at each step, so that thousands of writes do not delay messages. A round is
 * shorter than a client's shortest idle time: a heartbeat would cost more than the frame that makes it unnecessary.
 * Steps are not time-sliced, because a busy node would fall behind, and the heartbeats would make it busier.
 */
const round = { maxMs: 1600, stepMs: 20, minGroup: 25, maxGroup: 200 } as const

type People = Extract<ServerFrame, { t: 'presence' }>['people']

/**
 * A TLS socket keeps a buffer as large as its largest write, so lists leave in frames of about 12 KB, one after the other. The protocol
 * promises everybody in 1 frame to clients that get devices.
 */
export const peoplePerFrame = 128

function presenceFrames(all: People, withDevices: boolean): Buffer[] {
  const size = withDevices ? Math.max(1, all.length) : peoplePerFrame
  return Array.from({ length: Math.max(1, Math.ceil(all.length / size)) }, (_, i) => {
    const people = all.slice(i * size, (i + 1) * size)
    return textFrame(JSON.stringify({ t: 'presence', people } satisfies ServerFrame))
  })
}

/** The frames that bring a client to this version. */
interface Update {
  version: number
  frames: Buffer[]
}

interface Options {
  presence: Pick<Presence, 'list'>
  pace: Pick<Pace, 'answered'>
  slices: TimeSlices
  clock: Clock
}

/**
 * Sends presence to the clients that watch it. After a reconnection storm, each of them needs everybody's presence: gigabytes in
 * a large facility. Clients over the node's rate therefore wait in order, and then get the changes that they missed together.
 */
export class PresenceFeed {
  private readonly options: Options
  /** With and without devices, like `deltas`. */
  private readonly everybody = new Map<boolean, Update & { at: number }>()
  /** Counts the calls of `changed`. */
  private version = 0
  /** Each person's latest change. */
  private readonly changes = new Map<string, { version: number; state: People[number] }>()
  /** The version that a client has. A client without one needs everybody's presence. */
  private readonly versions = new WeakMap<Connection, number>()
  /** The most recent frame of changes; neighbours in the queue mostly need the same one. */
  private readonly deltas = new Map<boolean, Update & { since: number }>()
  /** Clients in the middle of a list, which newer changes must not overtake. */
  private readonly receiving = new WeakSet<Connection>()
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
    this.deltas.clear()
    this.version += 1
    for (const state of people) this.changes.set(state.person, { version: this.version, state })
    if (!this.isInRound) this.startRound(connections)
  }

  private startRound(connections: Iterable<Connection>): void {
    const { clock } = this.options
    const [version, startedAt] = [this.version, clock.monotonic()]
    const watching = [...connections].filter(({ watchesPresence }) => watchesPresence)
    const perStep = Math.max(round.minGroup, (watching.length * round.stepMs) / round.maxMs)
    const step = (from: number) => {
      const due = Math.ceil(perStep * (1 + (clock.monotonic() - startedAt) / round.stepMs))
      const to = Math.min(due, from + round.maxGroup)
      for (const connection of watching.slice(from, to)) this.offer(connection)
      if (to < watching.length) setTimeout(step, to < due ? 0 : round.stepMs, to).unref()
      else if (version === this.version) this.isInRound = false
      else setTimeout(() => this.startRound(connections), round.stepMs).unref()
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
    if (connection.wantsPresence || this.receiving.has(connection)) return
    const { watchesDevices } = connection
    const { frames, version } =
      since === undefined ? this.everybodyFrames(watchesDevices) : this.deltaFrames(since, watchesDevices)
    const bytes = frames.reduce((sum, { length }) => sum + length, 0)
    if (since === undefined) this.options.pace.answered(connection, bytes)
    this.versions.set(connection, version)
    const now = this.options.clock.monotonic()
    this.paidAt = Math.max(this.paidAt, now) + (1000 * bytes) / presenceBytesPerSecond
    if (frames.length === 1) connection.sendFrame(frames[0]!)
    else this.sendInTurn(connection, frames.values())
  }

  private sendInTurn(connection: Connection, frames: Iterator<Buffer, undefined>): void {
    const { value: frame } = frames.next()
    if (frame !== undefined && connection.watchesPresence) {
      this.receiving.add(connection)
      connection.sendFrame(frame, () => this.sendInTurn(connection, frames))
    } else {
      this.receiving.delete(connection)
      this.offer(connection)
    }
  }

  private everybodyFrames(withDevices: boolean): Update {
    const now = this.options.clock.monotonic()
    const cached = this.everybody.get(withDevices)
    if (cached?.version === this.version && now - cached.at <= presenceMs) return cached
    if (cached !== undefined && cached.frames.length > 1 && now - cached.at <= longListMs) return cached
    const frames = presenceFrames(this.options.presence.list(withDevices), withDevices)
    const update = { at: now, version: this.version, frames }
    this.everybody.set(withDevices, update)
    return update
  }

  private deltaFrames(since: number, withDevices: boolean): Update {
    const cached = this.deltas.get(withDevices)
    if (cached?.since === since) return cached
    const missed = [...this.changes.values()].filter(({ version }) => version > since)
    const people = missed.map(({ state }) => (withDevices ? state : { ...state, devices: [] }))
    const update = { since, version: this.version, frames: presenceFrames(people, withDevices) }
    this.deltas.set(withDevices, update)
    return update
  }
}
