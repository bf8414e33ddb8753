/** Passes changes of alarms to the streams, after the whole commit is known. */

import { type AlarmRef, type AlarmView, alarmId } from '@holdfast/api/contract/alarm-state'
import type { Clock } from '../../../../platform/clock.ts'
import { isReopened } from '../../../../state/alarms/alarm.ts'
import type { AlarmListener, RingCause } from '../../runtime/alarm-feed.ts'
import type { PageForwarder } from '../forwarding/page-forwarder.ts'
import type { Ask } from './backlog.ts'
import { helpItemId, type PagerAlarms, type PagerAlarmsOptions } from './pager-alarms.ts'
import type { Page } from './pages.ts'
import type { Subscription } from './subscription.ts'
import type { Subscriptions } from './subscriptions.ts'

/**
 * After an outage, an alarm arrives before its acknowledgement. An alarm that was queued for `queuedMs` therefore waits until the
 * site's queue has paused for `pauseMs`. An alarm at an edge node also waits for its text. Neither waits longer than `maxMs`.
 */
const holdLimits = { queuedMs: 100, pauseMs: 2000, maxMs: 10_000 } as const

interface Change {
  /** Monotonic. */
  since: number
  asked: readonly number[]
  ended: number[]
  page: Page | null
}

export interface AlarmDispatchOptions extends Pick<PagerAlarmsOptions, 'liveAlarms'> {
  clock: Pick<Clock, 'monotonic'>
  alarms: PagerAlarms
  subscriptions: Subscriptions
  forwarder: PageForwarder
  sendMessages(pages: readonly Page[]): void
}

type Step = (subscription: Subscription) => void

export class AlarmDispatch implements AlarmListener {
  readonly #o: AlarmDispatchOptions
  readonly #changes = new Map<string, Change>()
  /** IDs of the changes since the last dispatch; the other changes are held. */
  readonly #touched = new Set<string>()
  #drainedAt = Number.NEGATIVE_INFINITY

  constructor(options: AlarmDispatchOptions) {
    this.#o = options
  }

  ring(personNo: number, alarms: readonly AlarmView[], cause: RingCause): void {
    if (cause === 'asked') return
    const { subscriptions, forwarder } = this.#o
    forwarder.ring(personNo, alarms, cause)
    subscriptions.each(subscriptions.of([personNo]), (each) => {
      if (cause === 'repeat') each.alarms.repeat()
      else for (const alarm of alarms) each.remind(alarmId(alarm))
    })
  }

  asked(id: string, personNos: readonly number[]): void {
    const change = this.#change(id)
    change.asked = change.asked.length === 0 ? personNos : [...new Set([...change.asked, ...personNos])]
  }

  ended(alarm: AlarmRef, personNos: readonly number[]): void {
    const { ended, page } = this.#change(alarmId(alarm))
    for (const personNo of personNos) ended.push(personNo)
    if (wasQueued(page)) this.draining()
  }

  changed(id: string): void {
    this.#change(id)
  }

  /** A message or an edit of this alarm has arrived. */
  page(id: string, page: Page): void {
    this.#change(id).page = page
  }

  /** An operation from a site's queue has arrived. */
  draining(): void {
    this.#drainedAt = this.#o.clock.monotonic() + holdLimits.pauseMs
  }

  /** Gives each stream all its changes at once, so that it can group them. */
  dispatch(ids: Iterable<string> = this.#changes.keys()): void {
    const { subscriptions, alarms, forwarder } = this.#o
    const steps = new Map<Subscription, Step[]>()
    const plan = (targets: readonly Subscription[], step: Step) => {
      for (const each of targets) if (steps.get(each)?.push(step) === undefined) steps.set(each, [step])
    }
    for (const id of ids) {
      const change = this.#changes.get(id)
      if (change === undefined || this.#isHeld(id, change)) continue
      this.#changes.delete(id)
      if (alarms.updateHelp(id)) {
        const help: Ask = { id: helpItemId(id), cause: 'new' }
        plan(subscriptions.of(), this.#step(help))
        forwarder.alarmChanged(help)
      }
      if (!subscriptions.isEmpty || !forwarder.isEmpty) this.#plan(id, change, plan)
    }
    this.#touched.clear()
    subscriptions.each([...steps.keys()], (each) => {
      for (const step of steps.get(each) ?? []) step(each)
    })
  }

  /** Forgets the changes, so that no dispatch follows the shutdown. */
  stop(): void {
    this.#changes.clear()
  }

  #plan(
    id: string,
    { asked, ended, page }: Change,
    plan: (targets: readonly Subscription[], step: Step) => void,
  ): void {
    const { subscriptions, alarms, liveAlarms, sendMessages } = this.#o
    const alarm = liveAlarms.open.get(id)?.alarm ?? liveAlarms.overlay.get(id)
    const isOver = liveAlarms.open.get(id)?.routing.isHeard ?? !liveAlarms.open.has(id)
    if (page !== null && alarm?.closed && isOver) sendMessages(alarms.endedPages(page, alarm))
    const head = page === null ? undefined : { id: page.id, at: page.entry.at }
    const ask: Ask = { id, cause: alarm?.revision && !isReopened(alarm) ? 'updated' : 'new', head }
    const step = this.#step(ask)
    this.#o.forwarder.alarmChanged(ask, asked)
    plan(subscriptions.of(ended.length === 0 ? asked : new Set([...asked, ...ended])), step)
    // The escalation of a request for help replaces the notification that a manager has of it.
    if (alarm?.escalatedHelp && alarm.escalates) {
      const help = helpItemId(alarm.escalates)
      plan(subscriptions.of(asked), ({ alarms: tray, pager }) => {
        if (alarms.item(help, pager.personNo) === null) tray.end(help)
      })
    }
    const isCorrected = alarm?.closed !== null || (alarm.ack.rollCall && asked.length + ended.length === 0)
    const outdated = [...(isCorrected ? [id] : []), ...(asked.length > 0 ? alarms.outdatedBy(id) : [])]
    for (const each of outdated) {
      const noticed = subscriptions.of().filter(({ notices }) => notices.has(each))
      if (noticed.length > 0) plan(noticed, this.#correction(each))
    }
  }

  /** Renews a notice that a phone still has. */
  #correction(id: string): Step {
    const noticeFor = this.#o.alarms.notices(id)
    return ({ notices, pager }) => {
      if (notices.has(id)) notices.update(id, noticeFor(pager.personNo))
    }
  }

  /** Brings 1 alarm on a phone up to date. */
  #step(ask: Ask): Step {
    const { alarms } = this.#o
    const { id } = ask
    let noticeFor: ReturnType<PagerAlarms['notices']> | undefined
    return (subscription) => {
      const { notices, pager } = subscription
      const item = alarms.item(id, pager.personNo)
      if (item !== null) return subscription.ask(ask, item)
      noticeFor ??= alarms.notices(id)
      if (subscription.alarms.end(id)) notices.add(id, noticeFor(pager.personNo))
      else if (notices.has(id)) notices.update(id, noticeFor(pager.personNo))
    }
  }

  #isHeld(id: string, { since, page, asked }: Change): boolean {
    const now = this.#o.clock.monotonic()
    const current = this.#o.liveAlarms.open.get(id)
    if (current === undefined || asked.length === 0 || now - since >= holdLimits.maxMs) return false
    return (current.text === '' && page === null) || (wasQueued(page) && now < this.#drainedAt)
  }

  #change(id: string): Change {
    if (this.#touched.size === 0) queueMicrotask(() => this.dispatch(this.#touched))
    this.#touched.add(id)
    const change = this.#changes.get(id) ?? {
      since: this.#o.clock.monotonic(),
      asked: [],
      ended: [],
      page: null,
    }
    this.#changes.set(id, change)
    return change
  }
}

const wasQueued = (page: Page | null): boolean =>
  page?.entry.writtenAt !== undefined && page.entry.at - page.entry.writtenAt >= holdLimits.queuedMs
