/** Delivers messages and alarms to the pagers that are connected to this node. */

import { alarmId } from '@holdfast/api/contract/alarm-state'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Entry } from '@holdfast/api/contract/frames'
import type { Listeners } from '../../../../data/changes.ts'
import type { Part } from '../../../../data/part.ts'
import type { RemoteCore, Standing } from '../../../../data/standing.ts'
import type { StateView } from '../../../../data/state-view.ts'
import { Job } from '../../../../platform/jobs/job.ts'
import type { TimeSlices } from '../../../../platform/time-slices.ts'
import { covers, isReplacedCopy } from '../../../../state/alarms/alarm.ts'
import { isAnnounced } from '../../../../state/alarms/roll-call.ts'
import type { EntriesEffect, PendingEffect } from '../../../../state/effects.ts'
import { facilitySettings } from '../../../../state/facility-settings.ts'
import { keyOf } from '../../../../state/record-key.ts'
import type { Presence } from '../../../devices/presence/presence.ts'
import type { ChannelViews } from '../../../messaging/channels/channel-views.ts'
import type { UnstoredAlarms } from '../../runtime/unstored/unstored-alarms.ts'
import { type CoreAccess, ForwardedPages } from '../forwarding/forwarded-pages.ts'
import { PageForwarder } from '../forwarding/page-forwarder.ts'
import { PagerLanguages, type PagerLanguagesOptions } from '../pager-languages.ts'
import { isAnswer, type Pager, type PagerAnswer, type PagerRegistry } from '../pager-registry.ts'
import { isSilenceRequest } from './ack-token.ts'
import { AlarmDispatch } from './alarm-dispatch.ts'
import { AlarmTray, alarmTrayLimits } from './alarm-tray.ts'
import { byStrictness } from './backlog.ts'
import { type CatchUpOptions, earlierPages, missedPages, type Since } from './catch-up.ts'
import { eventId, positionOf, sentAt, timeOf } from './event-ids.ts'
import { EventWriter, type Subscriber } from './event-writer.ts'
import { Items } from './items.ts'
import { LatePages } from './late-pages.ts'
import { deliver, infoSlot, type MessageCard, messageDeliveries } from './message-tray.ts'
import { alarmNotification, groupAlarms, welcome } from './notifications.ts'
import { OutageNotice } from './outage-notice.ts'
import { overflowNotification, overflowSlot } from './overflow.ts'
import { PagerAlarms, type PagerAlarmsOptions } from './pager-alarms.ts'
import { countOf, type Page, PageRules, queuedPages, storedPages } from './pages.ts'
import { Subscription, type SubscriptionContext, splitMissed } from './subscription.ts'
import { Subscriptions } from './subscriptions.ts'

/** A cursor further ahead of this node's time is not one of this facility. */
const maxCursorLeadMs = 366 * 86_400_000
const pollReminderMs = 60_000

export interface PagerFeedOptions
  extends Omit<PagerAlarmsOptions, 'clock'>,
    PagerLanguagesOptions,
    Pick<StateView, 'reader' | 'clock' | 'values'> {
  remoteCore: Pick<RemoteCore, 'pending' | 'state'> | null
  standing: Pick<Standing, 'mode' | 'isGateway' | 'readOnly' | 'voters'>
  presence: Pick<Presence, 'setIsolated'>
  unstored: UnstoredAlarms
  slices: TimeSlices
  pagers: PagerRegistry
  views: Pick<ChannelViews, 'hasRead'>
}

export class PagerFeed implements Part {
  readonly name = 'pager-feed'
  readonly jobs = [
    new Job({
      name: 'pager-feed',
      everyMs: 250,
      alertAfterMs: 10_000,
      alertLevel: 'alert',
      run: () => this.#sendHeld(),
    }),
  ]
  readonly committed: Listeners = {
    entries: (all) => {
      for (const effect of all) this.#stored(effect)
    },
    pending: (all) => this.#queued(all),
    refused: (all) => {
      const refused = all.map(({ entry }) => entry)
      for (const { entry } of queuedPages(refused, this.#o.directory, this.#sources.rules))
        this.#rung.delete(alarmId(entry))
    },
    marks: (all) =>
      this.#read(all.flatMap(({ marks: receipts }) => receipts.map(({ personNo }) => personNo))),
    setting: () => this.#context.items.settingsChanged(),
    preference: (ids) => {
      const people = [...ids].map((id) => keyOf('preference', id)[0] ?? '')
      for (const id of people) this.#languages.preferencesChanged(id)
      // Preferences hold the unread threads.
      this.#read(people.flatMap((id) => this.#o.directory.people.get(id)?.no ?? []))
    },
  }
  readonly registry: PagerRegistry
  readonly forwarder: PageForwarder
  readonly #forwarded: ForwardedPages | undefined
  readonly #o: PagerFeedOptions
  readonly #context: SubscriptionContext
  readonly #languages: PagerLanguages
  readonly #sources: CatchUpOptions
  readonly #subscriptions: Subscriptions
  readonly #dispatch: AlarmDispatch
  /** By device, from the end of its stream until it reconnects. */
  readonly #trays = new Map<string, { cursor: string; cards: MessageCard[] }>()
  /** By `alarmId`, each page that rang while it was queued at this site; the size of the queue limits it. */
  readonly #rung = new Map<string, Entry>()
  readonly outage: OutageNotice
  /** The streams whose phones may show the unstored alarms of an earlier connection. */
  readonly #resumed = new Set<Subscription>()
  #stopListening: (() => void)[] = []

  /** @param core only at an edge node */
  constructor(options: PagerFeedOptions, core?: CoreAccess) {
    const { directory, reader, remoteCore, clock, values, views } = options
    this.#o = options
    this.registry = options.pagers
    this.outage = new OutageNotice(clock, remoteCore && !options.standing.isGateway ? 'link' : 'quorum')
    this.#languages = new PagerLanguages(options)
    const items = new Items(
      directory,
      {
        dueAt: (alarm) => {
          const remainingMs = options.liveAlarms.remainingMs(alarm)
          // Overdue alarms go by age.
          return remainingMs > 0 ? clock.now() + remainingMs : alarm.at
        },
        offers: (current) => this.#context.alarms.actions.whileRinging(current),
        outlasts: (allClear) => this.#context.alarms.outlasts(allClear),
      },
      (personNo) => this.#languages.of(personNo),
    )
    options.unstored.onUpdate(() => this.#clearUnstored())
    const forwardedTo = (personNo: number) => this.#forwarded?.alarmsOf(personNo)?.open
    const alarms = new PagerAlarms({ ...options, forwardedTo }, items)
    const isRead = (entry: Entry, personNo: number) => views.hasRead(entry, personNo)
    this.#context = { clock, items, alarms, isRead }
    const late = remoteCore && new LatePages(values, clock.now())
    this.#sources = { directory, reader, remoteCore, late, rules: new PageRules(options) }
    this.#subscriptions = new Subscriptions(options.slices)
    this.#forwarded =
      core && new ForwardedPages({ ...options, ...core, late, subscriptions: this.#subscriptions })
    if (this.#forwarded) this.jobs.push(this.#forwarded.job)
    this.forwarder = new PageForwarder({
      context: this.#context,
      sources: this.#sources,
      registry: this.registry,
      acknowledge: (pager, answers) => this.acknowledge(pager, answers),
    })
    this.#dispatch = new AlarmDispatch({
      ...options,
      forwarder: this.forwarder,
      alarms,
      subscriptions: this.#subscriptions,
      sendMessages: (pages) => this.#sendMessages(pages),
    })
  }

  /** Whether a DNS name of this node may also lead to an equivalent one. */
  get hasOtherNodes(): boolean {
    const { standing, remoteCore } = this.#o
    return standing.isGateway || (remoteCore === null && standing.mode === 'cluster')
  }

  async start(): Promise<void> {
    const { remoteCore, directory, alarmFeed, liveAlarms } = this.#o
    const stopTests = this.registry.onTest((deviceId) => {
      const pager = this.registry.find(deviceId)
      if (pager !== null) this.#subscriptions.each(this.#streamsOf(pager), ({ alarms }) => alarms.test())
    })
    this.#stopListening = [alarmFeed.listen(this.#dispatch), stopTests]
    for (const id of liveAlarms.open.keys()) this.#context.alarms.updateHelp(id)
    for (const { entry } of queuedPages((await remoteCore?.pending()) ?? [], directory, this.#sources.rules))
      this.#rung.set(alarmId(entry), entry)
  }

  stop(): void {
    for (const stop of this.#stopListening) stop()
    this.#dispatch.stop()
    this.forwarder.stop()
    this.#forwarded?.linkClosed()
  }

  /** Answers each alarm of a button. @throws HoldfastError of the first that failed; the others still count */
  async acknowledge(pager: Pager, answers: readonly PagerAnswer[]): Promise<{ duplicate: boolean }> {
    const results = await Promise.allSettled(answers.map((answer) => this.#answer(pager, answer)))
    this.#subscriptions.each(this.#streamsOf(pager), ({ alarms }) => alarms.fill())
    const errors = results.flatMap((result): unknown[] =>
      result.status === 'rejected' ? [result.reason] : [],
    )
    const [error] = errors
    if (error instanceof HoldfastError && errors.length < answers.length)
      throw new HoldfastError(
        error.code,
        `Acknowledged ${answers.length - errors.length} of ${answers.length} alarms. ${error.message}`,
        error.retryAfterMs === null ? {} : { retryAfterMs: error.retryAfterMs },
      )
    if (errors.length > 0) throw error
    return { duplicate: results.every((result) => result.status === 'fulfilled' && result.value.duplicate) }
  }

  async #answer(pager: Pager, answer: PagerAnswer): Promise<{ duplicate: boolean }> {
    if (isSilenceRequest(answer)) {
      this.#o.liveAlarms.silenceUnstored(alarmId(answer), pager.personNo)
      return { duplicate: false }
    }
    const { pagerText, pagerAckWithoutText } = facilitySettings(this.#o.directory)
    // A token does not say whether its notification had the text.
    if (!pagerText && !pagerAckWithoutText && answer.answer !== 'help')
      throw new HoldfastError(
        'forbidden',
        'The facility policy does not allow answers on pagers. Open Holdfast to read and answer the alarm.',
      )
    if (this.#forwarded?.isRemote(answer)) return await this.#forwarded.acknowledge(pager, answer)
    const { liveAlarms } = this.#o
    const alarm = liveAlarms.overlay.ofRef(answer)
    const id = alarm?.id ?? alarmId(answer)
    const needsHelp = alarm?.help.some(({ personNo }) => personNo === pager.personNo) ?? false
    const isUnchanged = answer.answer === undefined || needsHelp === (answer.answer === 'help')
    // A site's outbox accepts a replay without reporting it.
    if (isAnswer(answer.answer) && isUnchanged && liveAlarms.hasAnswered(id, pager.personNo))
      return { duplicate: true }
    try {
      // During an outage, only the board knows of a queued correction. A request for help always counts.
      if (
        alarm &&
        answer.answer !== 'help' &&
        (!covers(liveAlarms.overlay, alarm, answer.shown) || isReplacedCopy(liveAlarms.overlay, alarm))
      )
        throw new HoldfastError(
          'conflict',
          'The alarm has changed. Read its current text and acknowledge that.',
        )
      const isFurther = liveAlarms.overlay.hasAcknowledged(id, pager.personNo)
      if (isAnswer(answer.answer)) return await this.registry.acknowledge(pager, { ...answer, isFurther })
      const operation = this.#context.alarms.actions.operationOf(answer.answer, alarm, answer.shown)
      return operation ? await this.registry.acknowledge(pager, answer, operation) : { duplicate: true }
    } catch (error) {
      if (error instanceof HoldfastError && error.code === 'conflict')
        this.#subscriptions.each(this.#streamsOf(pager), (each) => each.remind(id))
      throw error
    }
  }

  /** The events that a pager has missed. The app ignores clears in a poll, so each event has a new sequence ID. */
  async poll({ pager, origin }: Omit<Subscriber, 'send'>, since: Since): Promise<string[]> {
    const events: string[] = []
    if (since === 'none') return events
    const writer = this.#writer({ pager, origin, send: (event) => events.push(event) }, since)
    const missed = await this.#missed(writer, pager, since, true)
    const { messages, open } = splitMissed(missed, this.#context.alarms, pager.personNo)
    const { visible } = alarmTrayLimits
    const all = [...open.values()].sort((a, b) => byStrictness(a.item, b.item))
    const groups = all.length > visible ? groupAlarms(all, visible) : all.map((each) => [each])
    const shown = new Set(groups.flat().map(({ page }) => page))
    // The catch-up has limits, so the board supplies the rest.
    const overflow = (
      shown.size < countOf(all.map(({ page }) => page)) ? this.#context.alarms.idsFor(pager.personNo) : []
    )
      .filter((id) => !shown.has(open.get(id)?.page as Page))
      .flatMap((id) => this.#context.alarms.item(id, pager.personNo) ?? [])
    const alarms = groups.map((group) => ({
      pages: missed.filter((page) => group.some((each) => each.page === page)),
      notification: alarmNotification(
        writer.say,
        group.map(({ item }) => item),
        'new',
        overflow.length,
      ),
    }))
    deliver(writer, [...messageDeliveries(writer.say, messages, this.#context.items), ...alarms], missed)
    for (const [id, { page }] of open)
      if (shown.has(page)) this.#context.alarms.sent({ id, cause: 'reminder' }, pager.personNo)
    if (overflow.length > 0) writer.show(overflowSlot, overflowNotification(writer.say, overflow))
    const cursor = cursorOf(since)
    this.outage.polled(writer, cursor)
    this.#pollUnstored(writer, pager, cursor === null ? 0 : sentAt(cursor))
    return events
  }

  /** Unstored alarms have no page, so a poll gets them all if 1 is newer than its cursor, or the cursor is old. */
  #pollUnstored(writer: EventWriter, { personNo }: Pager, polledAt: number): void {
    const { unstored, liveAlarms, clock } = this.#o
    const { alarms } = this.#context
    const ids = alarms.idsFor(personNo).filter((id) => liveAlarms.get(id)?.unstored)
    const isNew = (id: string) => (unstored.copies.listedAt(id) ?? 0) > polledAt
    if (clock.now() - polledAt < pollReminderMs && !ids.some(isNew)) return
    const tray = new AlarmTray(writer, alarms, personNo)
    for (const id of ids) tray.ask({ id, cause: 'new' })
    tray.flush(clock.monotonic())
  }

  /** While a member is unreachable, a phone keeps its unstored alarms, which may be the only trace of that member's spool. */
  #clearUnstored(): void {
    if (this.#resumed.size === 0) return
    const voters = this.#o.standing.voters()
    if (this.#o.unstored.isEmpty && voters?.healthy !== voters?.voters) return
    for (const subscription of this.#resumed) subscription.clearAlarms('unstored')
    this.#resumed.clear()
  }

  /** Sends `open`, the missed events and then live ones. `caughtUp` rejects if the missed events cannot be read. */
  subscribe({ pager, origin, send, connection }: Subscriber, since: Since) {
    // The previous connection may be dead without this node knowing it yet.
    const previous = this.#streamsOf(pager).at(-1)
    const tray = previous ? trayOf(previous) : this.#trays.get(pager.deviceId)
    this.#trays.delete(pager.deviceId)
    const writer = this.#writer(
      { pager, origin, connection, send: (event) => subscription.isClosed || send(event) },
      since,
    )
    const subscription: Subscription = new Subscription(this.#context, pager, writer)
    subscription.messages.cards = tray?.cards ?? []
    this.#subscriptions.add(subscription)
    writer.control('open')
    return {
      caughtUp: this.#catchUp(subscription, since, tray?.cursor),
      keepalive: () => writer.control('keepalive'),
      close: () => {
        this.#subscriptions.remove(subscription)
        this.#resumed.delete(subscription)
        if (this.registry.find(pager.deviceId) !== null) this.#trays.set(pager.deviceId, trayOf(subscription))
      },
    }
  }

  #streamsOf({ personNo, deviceId }: Pager): Subscription[] {
    return this.#subscriptions.of([personNo]).filter(({ pager }) => pager.deviceId === deviceId)
  }

  #writer(subscriber: Subscriber, since: Since): EventWriter {
    return new EventWriter(subscriber, this.#o.clock, this.#start(subscriber.pager, since), () =>
      this.#languages.of(subscriber.pager.personNo),
    )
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

  /** @param lastSent the last ID that this node sent to the pager */
  async #catchUp(subscription: Subscription, since: Since, lastSent: string | undefined): Promise<void> {
    const { pager, writer } = subscription
    const cursor = cursorOf(since)
    if (cursor !== null) {
      // This comes first, because every later event's ID says whether the phone has the notice.
      this.outage.resumed(writer, cursor)
      this.#resumed.add(subscription)
      this.#clearUnstored()
      subscription.clearAlarms('stored')
    }
    if (since === 'none') sendWelcome(writer, pager)
    const missed = since === 'none' ? [] : await this.#missed(writer, pager, since, false)
    if (since === 'none' && this.#forwarded)
      missed.push(...(await this.#forwarded.missed(pager, this.#o.clock.now(), false)))
    if (cursor !== null) this.#forwarded?.alarmsOf(pager.personNo)?.sendNotices(subscription, sentAt(cursor))
    const before = cursor === null ? [] : await earlierPages(this.#sources, pager, timeOf(cursor))
    const earlier = before.filter(({ id }) => !missed.some((page) => page.id === id))
    this.#subscriptions.each([subscription], () =>
      subscription.catchUp(
        missed,
        cursor === null ? [] : subscription.review(earlier, cursor, cursor === lastSent),
      ),
    )
  }

  /** Also sends the welcome, if the request reaches back to the pager's creation. */
  async #missed(
    writer: EventWriter,
    pager: Pager,
    wanted: Exclude<Since, 'none'>,
    isPoll: boolean,
  ): Promise<Page[]> {
    // Like ntfy, answer an unknown ID with everything.
    const since =
      wanted !== 'latest' && 'after' in wanted && this.#isForeign(wanted.after) ? { from: 0 } : wanted
    const readForwarded = (from: number) => this.#forwarded?.missed(pager, from, isPoll)
    const missed = await missedPages({ ...this.#sources, readForwarded }, pager, since)
    const isFromStart =
      since === 'latest'
        ? missed.length === 0
        : ('from' in since ? since.from : timeOf(since.after) + 1) <= pager.createdAt
    if (isFromStart) writer.position = sendWelcome(writer, pager)
    return missed
  }

  #sendHeld(): void {
    this.#dispatch.dispatch()
    this.#subscriptions.flushPending()
    const { remoteCore, standing, presence } = this.#o
    const isUp = remoteCore?.state.isLive !== false && standing.readOnly() === null
    this.outage.update(isUp, () => this.#subscriptions.of().map(({ writer }) => writer))
    presence.setIsolated(this.outage.isIsolated)
    this.#clearUnstored()
  }

  #read(personNos: readonly number[]): void {
    if (this.#subscriptions.isEmpty) return
    const readers = this.#subscriptions.of(new Set(personNos))
    this.#subscriptions.each(readers, ({ messages }) => messages.clearRead())
  }

  #stored(effect: EntriesEffect): void {
    if (this.#subscriptions.isEmpty && this.forwarder.isEmpty && this.#sources.late === null) return
    const channel = this.#o.directory.channelsByNo.get(effect.channelNo)
    if (channel === undefined) return
    if (effect.text.includes('"writtenAt":')) this.#dispatch.draining()
    const pages = storedPages(effect, channel, this.#sources.rules).filter(({ entry }) => {
      const queued = this.#rung.get(alarmId(entry))
      // Its notification needs the sequence to be cleared when it is read.
      if (queued !== undefined) queued.seq = entry.seq
      return !this.#rung.delete(alarmId(entry))
    })
    this.#route(pages)
  }

  #queued(all: readonly PendingEffect[]): void {
    for (const page of queuedPages(all, this.#o.directory, this.#sources.rules)) {
      if (this.#rung.has(alarmId(page.entry))) continue
      this.#rung.set(alarmId(page.entry), page.entry)
      this.#route([page])
    }
  }

  /** @param pages of 1 channel */
  #route(pages: readonly Page[]): void {
    const messages: Page[] = []
    for (const page of pages) {
      if (page.entry.data?.repeats) continue
      this.#sources.late?.arrived(page.entry.at)
      const alarm = this.#context.alarms.alarmOf(page)
      if (alarm === undefined) messages.push(page)
      else {
        this.#dispatch.page(alarm.id, page)
        if (isAnnounced(alarm, page.entry.id))
          this.#sendMessages([page], (personNo) =>
            this.#context.alarms.isNewsAfterAnswer(page, alarm, personNo),
          )
      }
    }
    this.#sendMessages(messages)
  }

  #sendMessages(pages: readonly Page[], isFor = (_personNo: number) => true): void {
    const channel = this.#o.directory.channels.get(pages[0]?.entry.channel ?? '')
    if (channel === undefined) return
    this.forwarder.sendMessages(pages)
    this.#subscriptions.each(this.#subscriptions.near(channel), (subscription) => {
      for (const page of pages)
        if (isFor(subscription.pager.personNo) && this.#sources.rules.rings(page, subscription.pager))
          subscription.page(page)
    })
  }
}

const cursorOf = (since: Since): string | null =>
  typeof since === 'object' && 'after' in since ? since.after : null

const trayOf = ({ writer, messages }: Subscription) => ({
  cursor: writer.cursor,
  cards: messages.cards.map((card) => ({ ...card })),
})

/** Gives the app its first cursor. Without one it asks for no missed messages when it reconnects. */
function sendWelcome(writer: EventWriter, { createdAt, deviceId }: Pager): string {
  const id = eventId(createdAt, deviceId)
  writer.show(infoSlot, welcome(writer.say), { id, at: createdAt })
  return id
}
