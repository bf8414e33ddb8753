import type { ChannelState, ClientFrame, Entry, ServerFrame } from '../contract/frames.ts'
import { ChannelTable } from './channel-table.ts'
import type { ClientEmitter } from './client-emitter.ts'
import type { ClientOptions } from './client-options.ts'
import type { ReadyFrame } from './connection.ts'
import { EntryFeed, type Gap } from './entry-feed.ts'
import type { Outbox } from './outbox.ts'
import { Positions, type TimelineOf } from './positions.ts'
import type { Receipts } from './receipts.ts'
import type { Requests } from './requests.ts'
import { syncFrames } from './sync-frames.ts'

interface Parts {
  events: ClientEmitter
  receipts: Receipts
  outbox: Pick<Outbox, 'goBack'>
  requests: Pick<Requests, 'nextId'>
  user: () => ReadyFrame['person'] | null
  write: (frame: ClientFrame) => void
  synced: () => void
}

/** The receiving side of a client: the user's channels, the position in each, and their sync after a reconnect or rollback. */
export class Inbox {
  readonly #options: ClientOptions
  readonly #parts: Parts
  readonly #channels = new ChannelTable()
  readonly #positions: Positions
  readonly #feed: EntryFeed
  readonly channels: Pick<ChannelTable, 'byId' | 'isBehind' | 'markRead'> = this.#channels
  readonly feed: Pick<EntryFeed, 'pump' | 'page' | 'refused' | 'stop'>
  #syncsUnanswered = 0
  /** Entries that a new timeline has rolled back, until a node confirms that it knows of them. */
  #undone: Gap[] = []

  constructor(options: ClientOptions, parts: Parts) {
    const { events, requests, write } = parts
    this.#options = options
    this.#parts = parts
    this.#positions = new Positions(options)
    this.#feed = new EntryFeed({
      nextRequestId: () => requests.nextId(),
      request: write,
      deliver: (entry) => this.#deliver(entry),
      ready: () => events.has('entry'),
      onGap: (gap) => events.publish('gap', gap),
      onFailure: events.failed,
    })
    this.feed = this.#feed
  }

  get timeline(): string | null {
    return this.#positions.branch
  }

  /** Whether a request awaits the node's answer. */
  get isOwed(): boolean {
    return this.#syncsUnanswered > 0 || this.#feed.isOwed
  }

  positions(): Record<string, number> {
    return { ...this.#positions.unused, ...this.#feed.positions() }
  }

  ready(frame: ReadyFrame): void {
    this.goTo(frame)
    const missing = this.#channels.reset(frame.channels)
    for (const channel of frame.channels) this.#follow(channel)
    this.#positions.begun()
    for (const id of missing) {
      this.#feed.unfollow(id, { resume: true })
      this.#parts.events.publish('channel', { t: 'channel', change: 'removed', channel: { id } })
    }
    this.#parts.receipts.reconcile(frame.channels)
    this.sync()
  }

  entry({ t: _, ...entry }: Extract<ServerFrame, { t: 'entry' }>): void {
    this.#channels.grow(entry, this.#parts.user())
    this.#feed.entry(entry)
  }

  channelChanged(frame: Extract<ServerFrame, { t: 'channel' }>): void {
    if (frame.change === 'removed') this.#removed(frame.channel.id)
    else {
      this.#channels.set(frame.channel)
      if (frame.change === 'added') this.#follow(frame.channel)
      this.#parts.events.publish('channel', frame)
    }
  }

  /** Counts a `synced` frame. */
  synced(): void {
    this.#syncsUnanswered = Math.max(0, this.#syncsUnanswered - 1)
    if (this.#syncsUnanswered > 0) return
    this.#undone = []
    this.#feed.synced()
    this.#parts.synced()
  }

  connectionLost(): void {
    this.#syncsUnanswered = 0
    this.#feed.connectionLost()
  }

  /** On a new timeline, all positions return to the last entry that both timelines share. */
  goTo(frame: TimelineOf): void {
    const change = this.#positions.take(frame)
    if (!change) return
    const { shared, undone, whole, ...names } = change
    if (whole) {
      this.#parts.events.publish('branch', { ...names, undone })
      return
    }
    this.#channels.goBack()
    this.#parts.receipts.goBack(shared)
    this.#parts.outbox.goBack(shared)
    const gone = this.#feed.goBack(shared, undone)
    this.#undone.push(...gone)
    this.#parts.events.publish('branch', { ...names, undone: gone })
  }

  /** Asks for what was missed; each frame is answered with a `synced`. */
  sync(): void {
    const frames = this.#options.queriesOnly ? [] : syncFrames(this.#feed.syncPositions(), this.#undone)
    this.#syncsUnanswered = frames.length
    for (const frame of frames) this.#parts.write(frame)
    if (frames.length === 0) this.synced()
  }

  #follow(channel: ChannelState): void {
    if (this.#options.follow?.(channel) === false) return
    this.#feed.follow(channel, this.#positions.start(channel))
  }

  #deliver(entry: Entry): Promise<void> | undefined {
    this.#channels.grow(entry, this.#parts.user())
    const pending = this.#parts.events.emit('entry', entry, this.#parts.events.failed)
    if (this.#options.markDelivered === false) return pending
    const { incompleteTimelines: past } = this.#positions
    const mark = (): undefined => {
      if (past === this.#positions.incompleteTimelines)
        this.#parts.receipts.note(entry.channel, { delivered: entry.seq })
    }
    return pending ? pending.then(mark) : mark()
  }

  #removed(id: string): void {
    this.#channels.remove(id)
    this.#feed.unfollow(id)
    this.#parts.receipts.forget(id)
    this.#parts.events.publish('channel', { t: 'channel', change: 'removed', channel: { id } })
  }
}
