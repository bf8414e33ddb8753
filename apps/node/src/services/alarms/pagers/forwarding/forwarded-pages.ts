import { setTimeout as sleep } from 'node:timers/promises'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { StateView } from '../../../../data/state-view.ts'
import type { EdgeLog } from '../../../../edge/edge-log.ts'
import { maxKnownAlarms, type PagerRequest } from '../../../../edge/link/pager-requests.ts'
import { isRefusal } from '../../../../edge/link/protocol.ts'
import { Job } from '../../../../platform/jobs/job.ts'
import type { LinkQuota } from '../../../messaging/budgets/link-quota.ts'
import type { LatePages } from '../feed/late-pages.ts'
import type { Page } from '../feed/pages.ts'
import type { Subscription } from '../feed/subscription.ts'
import type { Subscriptions } from '../feed/subscriptions.ts'
import type { Pager, PagerAnswer, PagerRegistry } from '../pager-registry.ts'
import { ForwardedAlarms } from './forwarded-alarms.ts'
import { PageGaps } from './page-gaps.ts'
import { type Missed, pagesKind, type Update } from './updates.ts'

const limits = {
  /** A catch-up waits this long for the core. Later pages follow on the open stream. */
  catchUpMs: 2000,
  retryMs: 2000,
  /** A pager stays subscribed for this long without a stream, so that its buttons keep working. */
  idleMs: 3_600_000,
} as const

export interface CoreAccess {
  log: Pick<EdgeLog, 'peers' | 'readOnlyLink' | 'requests' | 'state'>
  quota: Pick<LinkQuota, 'refusal' | 'charge'>
}

interface Options extends CoreAccess, Pick<StateView, 'directory' | 'clock' | 'values'> {
  pagers: Pick<PagerRegistry, 'find'>
  subscriptions: Subscriptions
  late: LatePages | null
}

interface Device {
  pager: Pager
  /** On the current link. */
  isSubscribed: boolean
  /** The read-only link on which it last subscribed, for unstored alarms. */
  readOnlyLink?: object
  /** Requests for missed pages without an answer. */
  fetching: number
  /** Monotonic. */
  usedAt: number
}

interface User {
  devices: Map<string, Device>
  alarms: ForwardedAlarms
  resumeFrom: number
}

/** At an edge node: subscribes its pagers at the core, and adds the pages of unreplicated channels to their streams. */
export class ForwardedPages {
  readonly job = new Job({ name: 'pager-forwarding', everyMs: limits.retryMs, run: () => this.#sweep() })
  readonly #o: Options
  readonly #gaps: PageGaps
  readonly #users = new Map<number, User>()
  /** Only a core that forwards pages invites, and only if this node has a limited scope. */
  #isInvited = false

  constructor(options: Options) {
    this.#o = options
    this.#gaps = new PageGaps(options.values)
    const { peers } = options.log
    peers.on(pagesKind, (updates) => {
      this.#isInvited = true
      for (const update of updates as Update[]) this.#receive(update)
    })
    peers.onStale(() => this.job.wake())
    peers.onGone(() => this.linkClosed())
  }

  alarmsOf(personNo: number): ForwardedAlarms | undefined {
    return this.#users.get(personNo)?.alarms
  }

  /**
   * Subscribes a pager, and returns its pages since a time. It never fails: pages that do not arrive in time follow later.
   * @param isPoll polls stop at the user's quota, and leave a gap to the pager's stream
   */
  async missed(pager: Pager, from: number, isPoll: boolean): Promise<Page[]> {
    const device = this.#add(pager)
    const fillsGap = !isPoll || this.#streamsOf(pager).length === 0
    if (fillsGap) this.#gaps.open(pager.deviceId, from)
    if (!this.#isReady || (isPoll && this.#o.quota.refusal(pager.personId) !== null)) return []
    const start = fillsGap ? this.#gaps.of(pager.deviceId) : from
    const fetched = this.#fetch(device, start)
    const pages = await Promise.race([fetched, sleep(limits.catchUpMs, null, { ref: false })])
    if (fillsGap && pages === null) void fetched.then((late) => this.#fill(pager, start, late))
    else if (fillsGap) this.#gaps.close(pager.deviceId, start)
    return pages ?? []
  }

  /** Whether only the core has this alarm. A channel that has left the scope remains here without members. */
  isRemote({ channel }: PagerAnswer): boolean {
    const isReplicated = (this.#o.directory.channels.get(channel)?.members.size ?? 0) > 0
    return !isReplicated && (this.#isInvited || !this.#o.log.state.isLive)
  }

  /** @throws HoldfastError `no-quorum` during an outage */
  async acknowledge({ deviceId, personNo }: Pager, answer: PagerAnswer): Promise<{ duplicate: boolean }> {
    const device = this.#users.get(personNo)?.devices.get(deviceId)
    if (device !== undefined) this.#subscribe(device)
    return await this.#ask({ type: 'answer', device: deviceId, answer })
  }

  linkClosed(): void {
    this.#isInvited = false
    for (const { devices, resumeFrom } of this.#users.values())
      for (const [id, device] of devices) {
        device.isSubscribed = false
        this.#gaps.open(id, resumeFrom)
      }
    this.#saveGaps()
  }

  get #isReady(): boolean {
    return this.#isInvited && this.#o.log.state.isLive
  }

  #add(pager: Pager): Device {
    const { personNo, deviceId } = pager
    const user: User = this.#users.get(personNo) ?? {
      devices: new Map(),
      alarms: new ForwardedAlarms(),
      resumeFrom: Infinity,
    }
    const device = user.devices.get(deviceId) ?? { pager, isSubscribed: false, fetching: 0, usedAt: 0 }
    device.usedAt = this.#o.clock.monotonic()
    user.devices.set(deviceId, device)
    this.#users.set(personNo, user)
    return device
  }

  #subscribe(device: Device): void {
    const { deviceId, personNo, login } = device.pager
    const { readOnlyLink } = this.#o.log
    if (readOnlyLink?.forwardsPages && device.readOnlyLink !== readOnlyLink && login !== undefined) {
      device.readOnlyLink = readOnlyLink
      readOnlyLink.send({ type: 'subscribe', device: deviceId, login, known: [] })
    }
    if (device.isSubscribed || !this.#isReady || login === undefined) return
    device.isSubscribed = true
    const ids = [...(this.alarmsOf(personNo)?.open.keys() ?? [])]
    // The core sends those again that are still open.
    for (const id of ids.splice(maxKnownAlarms)) this.alarmsOf(personNo)?.open.delete(id)
    this.#ask({ type: 'subscribe', device: deviceId, login, known: ids }).catch(() => {
      device.isSubscribed = false
    })
  }

  /** @returns null if the core has not answered; the gap then stays open */
  async #fetch(device: Device, from: number): Promise<Page[] | null> {
    const { deviceId, personId, personNo } = device.pager
    this.#subscribe(device)
    device.fetching += 1
    const missed = await this.#ask<Missed>({ type: 'missed', device: deviceId, from }).catch(() => null)
    device.fetching -= 1
    const user = this.#users.get(personNo)
    if (missed === null || user === undefined) {
      device.isSubscribed = false
      return null
    }
    user.resumeFrom = missed.resumeFrom
    this.#o.quota.charge(personId, JSON.stringify(missed).length)
    for (const { entry } of missed.pages) this.#o.late?.issued(entry.at)
    return missed.pages
  }

  /** Sends the pages of a gap to the open streams. Open alarms have come as updates. */
  #fill(pager: Pager, from: number, pages: readonly Page[] | null): void {
    const streams = this.#streamsOf(pager)
    if (pages === null || streams.length === 0) return
    this.#gaps.close(pager.deviceId, from)
    this.#send(
      streams,
      pages.filter(({ forwarded }) => forwarded?.alarmId === undefined),
    )
  }

  #send(streams: readonly Subscription[], pages: readonly Page[]): void {
    for (const { entry } of pages) this.#o.late?.arrived(entry.at)
    this.#o.subscriptions.each(streams, (stream) => {
      for (const page of pages) if (page.entry.at >= stream.pager.createdAt) stream.page(page)
    })
  }

  #receive({ person, alarms, pages, isRepeatDue, resumeFrom }: Update): void {
    const { directory, subscriptions, clock, late } = this.#o
    const personNo = directory.people.get(person)?.no ?? 0
    const user = this.#users.get(personNo)
    if (user === undefined) return
    user.resumeFrom = resumeFrom
    const streams = subscriptions.of([personNo])
    this.#send(streams, pages)
    for (const update of alarms) if (update.item && update.ask?.head) late?.arrived(update.ask.head.at)
    const steps = alarms.map((update) => user.alarms.apply(update, clock.now()))
    subscriptions.each(streams, (stream) => {
      for (const step of steps) step(stream)
      if (isRepeatDue) stream.alarms.repeat()
    })
  }

  #sweep(): void {
    const now = this.#o.clock.monotonic()
    for (const [personNo, { devices }] of this.#users) {
      for (const [id, device] of devices) {
        if (this.#streamsOf(device.pager).length > 0) {
          device.usedAt = now
          this.#resume(device)
        } else if (now - device.usedAt > limits.idleMs || this.#o.pagers.find(id) === null) {
          devices.delete(id)
          if (device.isSubscribed) this.#ask({ type: 'unsubscribe', device: id }).catch(() => {})
        } else this.#subscribe(device)
      }
      if (devices.size === 0) this.#users.delete(personNo)
    }
    this.#saveGaps()
  }

  #resume(device: Device): void {
    const from = this.#gaps.of(device.pager.deviceId)
    this.#subscribe(device)
    if (from < Infinity && device.fetching === 0 && device.isSubscribed)
      void this.#fetch(device, from).then((pages) => this.#fill(device.pager, from, pages))
  }

  #saveGaps(): void {
    this.#gaps.save((id) => this.#o.directory.devices.get(id)?.status === 'approved')
  }

  #streamsOf({ personNo, deviceId }: Pager): Subscription[] {
    return this.#o.subscriptions.of([personNo]).filter(({ pager }) => pager.deviceId === deviceId)
  }

  async #ask<T>(request: PagerRequest): Promise<T> {
    const answer = this.#isInvited
      ? await this.#o.log.requests.ask((n) => ({ t: 'pager', n, request }))
      : null
    if (answer === null)
      throw new HoldfastError(
        'no-quorum',
        'This site does not replicate the channel, and its link to the core is down. Try again when the link is restored.',
      )
    if (isRefusal(answer)) throw new HoldfastError(answer[1], answer[2])
    return answer[1] as T
  }
}
