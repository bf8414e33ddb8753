/** Delivers pages and alarm repeats to the pagers that are connected to this node. */
import { type AlarmRef, alarmId } from '@holdfast/api/contract/alarm-state'
import type { Listeners } from '../../../../data/changes.ts'
import type { Part } from '../../../../data/part.ts'
import type { Home } from '../../../../data/standing.ts'
import type { StateView } from '../../../../data/state-view.ts'
import type { TimeSlices } from '../../../../platform/time-slices.ts'
import type { ChannelRecord } from '../../../../state/directory.ts'
import type { EntriesEffect, PendingEffect } from '../../../../state/effects.ts'
import type { AlarmBoard } from '../../runtime/alarm-board.ts'
import type { AlarmFeed } from '../../runtime/alarm-feed.ts'
import type { Pager, PagerRegistry } from '../pager-registry.ts'
import { type CatchUpOptions, missedPages, type Since } from './catch-up.ts'
import { eventId, isRepeatId, positionOf, timeOf } from './event-ids.ts'
import { LatePages } from './late-pages.ts'
import { Notifications } from './notifications.ts'
import { type Page, PageRules, queuedPages, storedPages } from './pages.ts'
import { type Shown, type Subscriber, Subscription, type SubscriptionContext } from './subscription.ts'

/** All deliveries share one queue of time slices, which keeps each pager's events in order. */
const sliceOwner = 'pagers'
/** With more deliveries in that queue, they are finished at once. */
const maxQueuedDeliveries = 50_000
/** A cursor further ahead of this node's time is not one of this facility. */
const maxCursorLeadMs = 366 * 86_400_000

export interface PagerFeedOptions
  extends Pick<StateView, 'directory' | 'db' | 'reader' | 'clock' | 'values'> {
  home: Pick<Home, 'pending' | 'state'> | null
  slices: TimeSlices
  pagers: PagerRegistry
  alarmFeed: AlarmFeed
  liveAlarms: Pick<AlarmBoard, 'hasAcknowledged' | 'overlay'>
}

export class PagerFeed implements Part {
  readonly name = 'pager-feed'
  readonly committed: Listeners = {
    entries: (all) => {
      for (const effect of all) this.#stored(effect)
    },
    pending: (all) => this.#queued(all),
    refused: (all) => {
      for (const { entry } of queuedPages(
        all.map((each) => each.entry),
        this.#o.directory,
      ))
        this.#rung.delete(alarmId(entry))
    },
    setting: () => this.#context.notifications.settingsChanged(),
  }
  readonly registry: PagerRegistry
  readonly #o: PagerFeedOptions
  readonly #context: SubscriptionContext
  readonly #sources: CatchUpOptions
  readonly #byPerson = new Map<number, Set<Subscription>>()
  /** By device, from the end of its stream until it reconnects, so that ended alarms are cleared then. */
  readonly #shown = new Map<string, Shown>()
  /** The `alarmId` of each page that rang while it was queued at this site; the size of the queue limits it. */
  readonly #rung = new Set<string>()
  #queuedDeliveries = 0
  #stopListening: (() => void)[] = []

  constructor(options: PagerFeedOptions) {
    const { directory, reader, home, clock, values, alarmFeed: alarms } = options
    this.#o = options
    this.registry = options.pagers
    this.#context = { clock, alarms, notifications: new Notifications(directory) }
    const late = home && new LatePages(values, clock.now())
    this.#sources = { directory, reader, home, late, rules: new PageRules(options) }
  }

  async start(): Promise<void> {
    const stopAlarms = this.#o.alarmFeed.listen({
      ring: (personNo, alarms) => this.#each(this.#of([personNo]), (each) => each.repeat(alarms)),
      ended: (alarm, personNos) => this.#each(this.#of(personNos), (each) => each.ended(alarm)),
    })
    const stopTests = this.registry.onTest((deviceId) => {
      const pager = this.registry.find(deviceId)
      for (const each of this.#of(pager ? [pager.personNo] : []))
        if (each.pager.deviceId === deviceId) each.test()
    })
    this.#stopListening = [stopAlarms, stopTests]
    const { home, directory } = this.#o
    for (const { entry } of queuedPages((await home?.pending()) ?? [], directory))
      this.#rung.add(alarmId(entry))
  }

  stop(): void {
    for (const stop of this.#stopListening) stop()
  }

  /** @throws HoldfastError */
  async acknowledge(pager: Pager, alarm: AlarmRef): Promise<{ duplicate: boolean }> {
    // A site's outbox accepts a replay without reporting it.
    if (this.#o.liveAlarms.hasAcknowledged(alarmId(alarm), pager.personNo)) return { duplicate: true }
    return await this.registry.acknowledge(pager, alarm)
  }

  /** The events that a pager has missed. */
  async poll({ pager, origin }: Omit<Subscriber, 'send'>, since: Since): Promise<string[]> {
    const events: string[] = []
    const subscription = this.#create(
      { pager, origin, send: (event) => events.push(event) },
      since,
      new Map(),
    )
    await this.#catchUp(subscription, since)
    return events
  }

  /** Sends `open`, the missed events and then live ones. `caughtUp` rejects if the missed events cannot be read. */
  subscribe(subscriber: Subscriber, since: Since) {
    const { personNo, deviceId } = subscriber.pager
    // The previous connection may be dead without this node knowing it yet.
    const previous = this.#of([personNo]).findLast(({ pager }) => pager.deviceId === deviceId)
    const shown: Shown = new Map(previous?.shown ?? this.#shown.get(deviceId))
    this.#shown.delete(deviceId)
    // A repeat that another node sent is known by the cursor.
    if (typeof since === 'object' && 'after' in since && isRepeatId(since.after) && !shown.has(since.after))
      shown.set(since.after, null)
    const subscription = this.#create(subscriber, since, shown)
    const all = this.#byPerson.get(personNo) ?? new Set()
    this.#byPerson.set(personNo, all.add(subscription))
    subscription.control('open')
    return {
      caughtUp: this.#catchUp(subscription, since),
      keepalive: () => subscription.control('keepalive'),
      close: () => {
        subscription.close()
        if (all.delete(subscription) && all.size === 0) this.#byPerson.delete(personNo)
        if (shown.size > 0 && this.registry.find(deviceId) !== null) this.#shown.set(deviceId, shown)
      },
    }
  }

  #create(subscriber: Subscriber, since: Since, shown: Shown): Subscription {
    return new Subscription(this.#context, subscriber, {
      position: this.#start(subscriber.pager, since),
      shown,
    })
  }

  /** The cursor of a subscription that has not delivered a message yet. */
  #start({ personNo, createdAt }: Pager, since: Since): string {
    if (typeof since === 'object' && 'after' in since && !this.#isForeign(since.after))
      return positionOf(since.after)
    let time = createdAt
    if (since === 'none' || since === 'latest' || 'from' in since)
      for (const { lastAt } of this.#o.directory.channelsOf(personNo)) time = Math.max(time, lastAt)
    if (typeof since === 'object' && 'from' in since) time = Math.min(time, since.from)
    this.#sources.late?.issued(time)
    return eventId(time, '')
  }

  #isForeign(cursor: string): boolean {
    return timeOf(cursor) > this.#o.clock.now() + maxCursorLeadMs
  }

  async #catchUp(subscription: Subscription, wanted: Since): Promise<void> {
    if (wanted === 'none') return subscription.catchUp([])
    const { pager } = subscription
    // Like ntfy, answer an unknown ID with everything.
    const since =
      wanted !== 'latest' && 'after' in wanted && this.#isForeign(wanted.after) ? { from: 0 } : wanted
    const missed = await missedPages(this.#sources, pager, since)
    const isFromStart =
      since === 'latest'
        ? missed.length === 0
        : ('from' in since ? since.from : timeOf(since.after) + 1) <= pager.createdAt
    if (isFromStart) subscription.welcome()
    subscription.catchUp(missed)
  }

  #stored(effect: EntriesEffect): void {
    const { late } = this.#sources
    if (this.#byPerson.size === 0 && late === null) return
    const channel = this.#o.directory.channelsByNo.get(effect.channelNo)
    if (channel === undefined) return
    const { overlay } = this.#o.liveAlarms
    const pages = storedPages(effect, channel).map(
      (page): Page =>
        page.isAlarm && overlay.ofRef(page.entry)?.closed ? { ...page, hasEnded: true } : page,
    )
    this.#ring(
      channel,
      late === null ? pages : pages.filter(({ entry }) => !this.#rung.delete(alarmId(entry))),
    )
  }

  #queued(all: readonly PendingEffect[]): void {
    const { directory } = this.#o
    for (const page of queuedPages(all, directory)) {
      const channel = directory.channels.get(page.entry.channel)
      if (channel === undefined || this.#rung.has(alarmId(page.entry))) continue
      this.#rung.add(alarmId(page.entry))
      this.#ring(channel, [page])
    }
  }

  #ring({ members }: ChannelRecord, pages: readonly Page[]): void {
    if (pages.length === 0) return
    const { rules, late } = this.#sources
    for (const { entry } of pages) late?.arrived(entry.at)
    // `rings` checks membership, so the smaller of the 2 sets will do.
    const people = members.size < this.#byPerson.size ? members.keys() : this.#byPerson.keys()
    this.#each(this.#of(people), (subscription) => {
      for (const page of pages) if (rules.rings(page, subscription.pager)) subscription.page(page)
    })
  }

  #of(people: Iterable<number>): Subscription[] {
    const found: Subscription[] = []
    for (const personNo of people) for (const each of this.#byPerson.get(personNo) ?? []) found.push(each)
    return found
  }

  #each(subscriptions: readonly Subscription[], deliver: (subscription: Subscription) => void): void {
    if (subscriptions.length === 0) return
    const { slices } = this.#o
    this.#queuedDeliveries += subscriptions.length
    const done = () => {
      this.#queuedDeliveries -= subscriptions.length
    }
    slices.each(sliceOwner, subscriptions, deliver, { done })
    if (this.#queuedDeliveries > maxQueuedDeliveries) slices.finish(sliceOwner)
  }
}
