import type { ChannelState } from '../contract/frames.ts'
import type { ReadyFrame } from './attempt.ts'
import type { ClientOptions } from './client-options.ts'
import type { Gap } from './entry-feed.ts'

/** A new timeline. `shared` has each channel's last entry in common with the previous one; an absent channel shares none. */
export interface OtherTimeline {
  branch: string
  previous: string
  /** Nothing was rolled back. */
  whole: boolean
  shared: ReadonlyMap<string, number>
  /** Entries that the application had before it started, and that no longer exist. */
  undone: Gap[]
}

/** A node's description of its timeline. */
export type TimelineOf = Pick<ReadyFrame, 'branch' | 'channels' | 'whole'>

/** Where the application begins in each channel, and on which timeline. */
export class Positions {
  readonly #begin: ClientOptions['begin']
  #since: Readonly<Record<string, number>>
  #timeline: string | null
  /** Whether a node has named the channels before, in this run or an earlier one. */
  #hasBegun: boolean
  readonly #started = new Set<string>()
  /** Rises whenever positions may have been rolled back. */
  incompleteTimelines = 0

  constructor(options: Pick<ClientOptions, 'since' | 'branch' | 'begin'>) {
    this.#begin = options.begin
    this.#since = options.since ?? {}
    this.#timeline = options.branch ?? null
    this.#hasBegun = this.#timeline !== null
  }

  get branch(): string | null {
    return this.#timeline
  }

  /** The given positions of channels that no node has listed yet. A lagging node or an edge node lists only some channels. */
  get unused(): Record<string, number> {
    return Object.fromEntries(Object.entries(this.#since).filter(([id]) => !this.#started.has(id)))
  }

  /** Where to begin in a channel. `anchored`: the application was there, and what comes behind it is new to it. */
  start(channel: ChannelState): { position: number; anchored: boolean } {
    const given = this.#since[channel.id]
    if (given !== undefined) this.#started.add(channel.id)
    const begin = this.#begin ?? 'now'
    // Somebody has begun to write to the person since, maybe while the client was away.
    if (given === undefined && begin === 'now' && this.#hasBegun && channel.kind === 'direct') {
      const { head, floor, delivered } = channel
      return { position: Math.min(head, Math.max(floor - 1, delivered)), anchored: true }
    }
    const begins = { now: channel.head, unread: channel.read, oldest: 0 }
    return {
      position: given ?? (typeof begin === 'function' ? begin(channel) : begins[begin]),
      anchored: given !== undefined || begin !== 'now',
    }
  }

  /** Called when the channels of a `ready` have their positions. A direct conversation that appears later may hold unseen messages. */
  begun(): void {
    this.#hasBegun = true
  }

  /** Adopts the node's timeline. */
  take({ branch: timeline, channels, whole: isWhole }: TimelineOf): OtherTimeline | null {
    const previous = this.#timeline
    if (timeline === undefined || timeline === previous) return null
    this.#timeline = timeline
    if (previous === null) return null
    const shared = new Map(channels.map(({ id, shared: upTo = 0 }) => [id, upTo]))
    const whole = isWhole === true
    const undone: Gap[] = []
    if (!whole) this.incompleteTimelines += 1
    if (whole) return { branch: timeline, previous, whole, shared, undone }
    const since: Record<string, number> = {}
    for (const [channel, to] of Object.entries(this.#since)) {
      const upTo = shared.get(channel) ?? 0
      if (to > upTo) undone.push({ channel, from: upTo + 1, to })
      since[channel] = Math.min(to, upTo)
    }
    this.#since = since
    return { branch: timeline, previous, whole, shared, undone }
  }
}
