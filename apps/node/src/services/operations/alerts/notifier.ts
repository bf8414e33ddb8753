import {
  type AlertRule,
  alertLevels,
  baseCode,
  deliveryAlertCode,
  isFacilityAlert,
  severity,
} from '@holdfast/api/contract/alerts'
import { msg } from '@holdfast/api/contract/node-text'
import type { Alerts } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import { backoffMs } from '../../../platform/jobs/backoff.ts'
import { errorText } from '../../../platform/texts.ts'
import {
  maxNotifiedPerRule,
  type Notified,
  type NotifiedChanges,
  withChanges,
} from '../../../state/alert-settings.ts'
import { isDefaultRule } from '../../../state/default-delivery.ts'
import { isOver, withSummary } from './alert-relations.ts'
import { withinLimits } from './alert-texts.ts'
import { type Collected, isUndecided, type OpenAlert } from './collector.ts'
import { MailError, silentRelayAdvice } from './mail/problems.ts'
import { type AlertEvent, type Notification, notificationOf, ruleKey } from './notification.ts'
import { RingPlan } from './ring-plan.ts'

export const notifierLimits = {
  /** A node raises its alerts again after a start, those of offline devices within 125 s. Until then, a missing alert gets no all-clear. */
  settleMs: 130_000,
  /** The all-clear delay doubles with each recurrence within this time, up to `maxClearDelayMs`. */
  flapWindowMs: 3_600_000,
  maxClearDelayMs: 3_600_000,
  retry: { mail: { firstMs: 5000, maxMs: 5 * 60_000 }, channel: { firstMs: 5000, maxMs: 20_000 } },
  /** A relay may take 10 minutes to answer, but staff must learn of the delay within 2. */
  stuckAfterMs: 45_000,
  /** A mail that the relay rejected permanently waits this long, or for a new alert, a changed setting or a successful test. */
  rejectedRetryMs: 30 * 60_000,
  /** With 500 characters each, they fit into one message. */
  eventsPerNotification: 10,
  /** A full record still takes an alert while it has fewer entries of that level or higher. */
  entriesPerLevel: 200,
  /** The fraction of each limit that alerts with a suffix may use, because there may be hundreds. */
  suffixFraction: 0.8,
} as const

const overflowCode = (ruleId: string) => `alert-overflow:${ruleId}` as const

function hasRoom(entries: Record<OpenAlert['level'], number>, { code, level }: OpenAlert): boolean {
  const { suffixFraction, entriesPerLevel } = notifierLimits
  const fraction = code.includes(':') ? suffixFraction : 1
  const countFrom = (lowest: OpenAlert['level']) =>
    alertLevels.slice(severity(lowest)).reduce((sum, each) => sum + entries[each], 0)
  return countFrom('info') < fraction * maxNotifiedPerRule || countFrom(level) < fraction * entriesPerLevel
}

/** `all`: this node leads. `own`: it has no quorum, so no leader can speak for it, and it mails or spools its own alerts, or keeps them for a channel. */
export type Duty = 'all' | 'own' | 'none'

export interface NotifierOptions {
  clock: Pick<Clock, 'monotonic'>
  alerts: Pick<Alerts, 'raise' | 'clear'>
  /** The rule's replicated record of notifications. */
  recorded: () => Record<string, Notified>
  record: (changes: NotifiedChanges) => Promise<unknown>
  /** Node-local storage for the changes that `record` has not taken yet. Absent if the record itself is node-local. */
  unrecorded?: { load(): NotifiedChanges; save(changes: NotifiedChanges): void }
  keyOf: (alert: OpenAlert) => string
  /** Removes the names of erased people. Returns its argument if there are none. */
  scrub: (entry: Notified) => Notified
  isMuted: (alert: OpenAlert) => boolean
  /** Whether a ringing rule's channel has an active alarm about the alert. */
  hasAlarm: (rule: AlertRule, alert: OpenAlert) => boolean
  deliver: (rule: AlertRule, notification: Notification) => Promise<void>
}

/** One occurrence of an alert, including gaps shorter than the delay. Times are monotonic. */
interface Episode {
  startedAt: number
  /** The alert counts as present until this time. */
  presentUntil: number
}

/** Only these fields are replicated. */
function entryOf(alert: OpenAlert, isSent: boolean): Notified {
  const { level, code, message, since, node } = alert
  const { text, message: shortened } = withinLimits(alert)
  return { level, code, message, ...(text && shortened === message && { text }), since, node, isSent }
}

/** Without a quorum, an alarm rings from the spool. Pagers and the chat announce the lost quorum itself. */
const canSendAlone = ({ target, ackWithinMs }: AlertRule, { alert, isQuiet }: AlertEvent): boolean =>
  target.kind === 'mail' || (Boolean(ackWithinMs) && !isQuiet && alert.code !== 'quorum')

/** Decides which notifications one rule owes, sends them, and records them. */
export class RuleNotifier {
  readonly #o: NotifierOptions
  readonly #episodes = new Map<string, Episode>()
  readonly #flaps = new Map<string, { count: number; at: number }>()
  readonly #plan: RingPlan
  /** Keys of the link outages that have lasted since this process posted them. */
  readonly #postedOutages = new Set<string>()
  /** Sent or owed, but not yet in the replicated record, which is read-only without a quorum or on a full disk. */
  #unrecorded: NotifiedChanges
  #sending: Promise<void> | null = null
  #recording: Promise<void> | null = null
  #failures = 0
  #retryAt = 0
  /** The start of the delivery that is under way. */
  #sendingSince: number | null = null
  #rejected: { id: string; retryAt: number } | null = null
  #isClosed = false

  constructor(options: NotifierOptions) {
    this.#o = options
    this.#plan = new RingPlan(options.keyOf)
    this.#unrecorded = options.unrecorded?.load() ?? {}
  }

  /** Resolves when the work that is under way has ended. Never rejects. */
  async step(rule: AlertRule, collected: Collected, duty: Duty): Promise<void> {
    if (duty === 'none') {
      this.#episodes.clear()
      this.#reportOverflow(rule, [])
      this.#succeeded(rule.id)
    } else {
      this.#updateEntries()
      const events = this.#due(rule, this.#leaveToSites(rule, collected), duty)
      this.#owe(events)
      this.#save()
      const sendable = events.filter((event) => duty === 'all' || canSendAlone(rule, event))
      if (events.length === 0) {
        // An undelivered alert that has ended is still owed, as an all-clear.
        const isOwing = Object.values(this.#notified()).some(({ isSent }) => !isSent)
        if (!isOwing) this.#succeeded(rule.id)
      } else if (sendable.length > 0 && this.#o.clock.monotonic() >= this.#retryAt)
        this.#sending ??= this.#send(rule, sendable).finally(() => {
          this.#sending = null
        })
      this.#reportStuck(rule)
    }
    await this.settle()
  }

  /** Waits for the delivery that is under way, and records it. */
  async settle(): Promise<void> {
    await this.#sending
    this.#save()
    if (Object.keys(this.#unrecorded).length > 0)
      this.#recording ??= this.#record().finally(() => {
        this.#recording = null
      })
    await this.#recording
  }

  retryNow(): void {
    this.#retryAt = 0
    this.#rejected = null
  }

  /** The rule was removed, or has another target. */
  close(ruleId: string): void {
    this.#isClosed = true
    this.#o.alerts.clear(overflowCode(ruleId))
    this.#o.alerts.clear(deliveryAlertCode(ruleId))
  }

  #save(): void {
    try {
      if (!this.#isClosed) this.#o.unrecorded?.save(this.#unrecorded)
    } catch {
      // A failing disk must not stop the notification about it. The next step tries again.
    }
  }

  #notified(): Record<string, Notified> {
    return withChanges(this.#o.recorded(), this.#unrecorded)
  }

  /** A key changes when a release makes its alert facility-wide. An all-clear quotes its entry, so an erasure changes that too. */
  #updateEntries(): void {
    for (const [key, entry] of Object.entries(this.#notified())) {
      const [currentKey, scrubbed] = [this.#o.keyOf(entry), this.#o.scrub(entry)]
      if (key !== currentKey) this.#unrecorded[key] = null
      if (key !== currentKey || scrubbed !== entry) this.#unrecorded[currentKey] = scrubbed
    }
  }

  /** Removes the alerts that an edge node has posted itself, and for which it also posts the all-clear. */
  #leaveToSites(rule: AlertRule, collected: Collected): Collected {
    const posted = new Set<OpenAlert>()
    for (const [alert, rules] of collected.postedFor ?? []) {
      if (!rule.ackWithinMs || !rules.includes(ruleKey(rule))) continue
      posted.add(alert)
      const key = this.#o.keyOf(alert)
      // For a facility-wide alert, the site's alarm and the core's are separate.
      if (!isFacilityAlert(alert.code) && key in this.#notified()) this.#unrecorded[key] = null
    }
    return { ...collected, alerts: collected.alerts.filter((alert) => !posted.has(alert)) }
  }

  /** An alert that was due is reported even if it ends before it can be delivered. */
  #owe(events: readonly AlertEvent[]): void {
    const notified = this.#notified()
    for (const { alert } of events)
      if (notified[this.#o.keyOf(alert)] === undefined)
        this.#unrecorded[this.#o.keyOf(alert)] = entryOf(alert, false)
  }

  #due(rule: AlertRule, collected: Collected, duty: Duty): AlertEvent[] {
    const { settleMs, flapWindowMs } = notifierLimits
    const now = this.#o.clock.monotonic()
    const delayMs = rule.delaySeconds * 1000
    const notified = this.#notified()
    const events: AlertEvent[] = []
    const open = new Set<string>()
    const entries = { info: 0, warning: 0, alert: 0 }
    for (const { level } of Object.values(notified)) entries[level] += 1
    const omitted: OpenAlert[] = []
    const news: OpenAlert[] = []
    const due = new Set<OpenAlert>()
    const summaries = new Set(
      collected.alerts.flatMap((alert) => withSummary(alert).slice(1)).map(this.#o.keyOf),
    )
    for (const alert of collected.alerts) {
      if (alert.code === deliveryAlertCode(rule.id)) continue
      if (duty === 'own' && alert.node !== collected.ownNode) continue
      const key = this.#o.keyOf(alert)
      const known = notified[key]
      // Its alarm gets the all-clear now, although the alert is still listed.
      if (rule.ackWithinMs && isOver(alert) && known?.isSent && known.level !== 'info') continue
      open.add(key)
      const startedAt = this.#episodes.get(key)?.startedAt ?? now
      this.#episodes.set(key, { startedAt, presentUntil: now })
      // The other side of the link may have cleared the alarm of an outage that this side has still recorded.
      const isNextOutage =
        Boolean(rule.ackWithinMs) &&
        alert.code === 'site-disconnected' &&
        !this.#postedOutages.has(key) &&
        !this.#o.hasAlarm(rule, alert)
      const isNews = !known?.isSent || severity(alert.level) > severity(known.level) || isNextOutage
      const isWanted =
        severity(alert.level) >= severity(rule.minLevel) && !this.#o.isMuted(alert) && !summaries.has(key)
      if (!isNews || !isWanted) continue
      // Every member reports a stuck webhook, which must ring only once.
      if (rule.ackWithinMs && baseCode(alert.code) === 'webhook-stuck' && alert.node !== collected.ownNode)
        continue
      if (known === undefined) {
        if (alert.code !== overflowCode(rule.id) && !hasRoom(entries, alert)) {
          if (now - startedAt >= delayMs) omitted.push(alert)
          continue
        }
        entries[alert.level] += 1
      }
      news.push(alert)
      if (now - startedAt >= delayMs) due.add(alert)
    }
    const ringsFrom = isDefaultRule(rule) ? 'alert' : rule.minLevel
    if (rule.ackWithinMs)
      events.push(...this.#plan.events(news, (alert) => due.has(alert), notified, ringsFrom))
    else for (const alert of due) events.push({ kind: 'open', alert })
    // `quorum` cannot be posted while it lasts. Its consequences get the delay to end after it.
    for (const each of events.flatMap(({ listed = [] }) => listed))
      this.#episodes.set(this.#o.keyOf(each), { startedAt: now, presentUntil: now })
    for (const key of this.#postedOutages) if (!open.has(key)) this.#postedOutages.delete(key)
    this.#reportOverflow(rule, omitted)
    for (const [key, { presentUntil }] of this.#episodes)
      if (!open.has(key) && notified[key] === undefined && now - presentUntil >= delayMs)
        this.#episodes.delete(key)
    for (const [key, { at }] of this.#flaps)
      if (now - at > flapWindowMs && notified[key] === undefined) this.#flaps.delete(key)
    for (const [key, alert] of Object.entries(notified)) {
      if (duty !== 'all' || open.has(key)) continue
      const episode = this.#episodes.get(key)
      // A node that answers the leader knows at once whether it has a quorum.
      const waitMs = alert.code === 'quorum' ? 0 : settleMs
      if (episode === undefined || isUndecided(alert, collected))
        this.#episodes.set(key, { startedAt: now - delayMs, presentUntil: now + waitMs })
      else if (now - episode.presentUntil >= this.#clearDelayMs(key, delayMs))
        events.push({ kind: alert.isSent ? 'resolved' : 'missed', alert })
    }
    return events
  }

  #reportOverflow({ id, name }: AlertRule, omitted: readonly OpenAlert[]): void {
    const [worst] = omitted.toSorted((a, b) => severity(b.level) - severity(a.level))
    if (worst === undefined) this.#o.alerts.clear(overflowCode(id))
    else {
      const message = msg`The delivery rule "${name}" has too many open alerts, and has not sent ${omitted.length} of them, including ${worst.code} on ${worst.node}. Read them on the System health page.`
      this.#o.alerts.raise(worst.level, overflowCode(id), message)
    }
  }

  #clearDelayMs(key: string, delayMs: number): number {
    const backoff = { firstMs: delayMs, maxMs: notifierLimits.maxClearDelayMs }
    return backoffMs(backoff, 1 + (this.#flaps.get(key)?.count ?? 0))
  }

  async #send(rule: AlertRule, due: AlertEvent[]): Promise<void> {
    const events = due.slice(0, notifierLimits.eventsPerNotification)
    // Each alarm is acknowledged and cleared by itself.
    for (const batch of rule.ackWithinMs ? events.map((event) => [event]) : [events]) {
      await this.#sendBatch(rule, batch)
      if (this.#isClosed || this.#failures > 0) return
    }
  }

  async #sendBatch(rule: AlertRule, events: AlertEvent[]): Promise<void> {
    const { clock, alerts, deliver } = this.#o
    const notification = notificationOf(rule, events)
    if (this.#rejected?.id === notification.id && clock.monotonic() < this.#rejected.retryAt) return
    this.#sendingSince = clock.monotonic()
    try {
      await deliver(rule, notification)
    } catch (error) {
      if (this.#isClosed) return
      if (error instanceof MailError && error.isPermanent)
        this.#rejected = { id: notification.id, retryAt: clock.monotonic() + notifierLimits.rejectedRetryMs }
      this.#retryAt = clock.monotonic() + backoffMs(notifierLimits.retry[rule.target.kind], ++this.#failures)
      const message = msg`The delivery rule "${rule.name}" cannot deliver, and keeps retrying. ${errorText(error)}`
      alerts.raise('warning', deliveryAlertCode(rule.id), message)
      return
    } finally {
      this.#sendingSince = null
    }
    if (this.#isClosed) return
    this.#succeeded(rule.id)
    for (const event of events) {
      const { kind, alert, isQuiet, listed = [] } = event
      const key = this.#o.keyOf(alert)
      this.#unrecorded[key] = kind === 'open' ? entryOf(alert, true) : null
      for (const each of isQuiet ? [alert] : listed)
        this.#unrecorded[this.#o.keyOf(each)] = entryOf({ ...each, level: 'info' }, true)
      this.#plan.sent(event)
      if (kind === 'open' && alert.code === 'site-disconnected') this.#postedOutages.add(key)
      if (kind === 'open') continue
      this.#episodes.delete(key)
      this.#flaps.set(key, { count: (this.#flaps.get(key)?.count ?? 0) + 1, at: clock.monotonic() })
    }
  }

  #reportStuck({ id, name, target }: AlertRule): void {
    const { clock, alerts } = this.#o
    const { stuckAfterMs } = notifierLimits
    if (target.kind !== 'mail' || clock.monotonic() - (this.#sendingSince ?? Infinity) < stuckAfterMs) return
    const message = msg`The delivery rule "${name}" has waited over ${stuckAfterMs / 1000} s for the mail relay, and keeps waiting. ${silentRelayAdvice}`
    alerts.raise('warning', deliveryAlertCode(id), message)
  }

  #succeeded(ruleId: string): void {
    this.#failures = 0
    this.retryNow()
    this.#o.alerts.clear(deliveryAlertCode(ruleId))
  }

  async #record(): Promise<void> {
    const changes = { ...this.#unrecorded }
    try {
      await this.#o.record(changes)
    } catch {
      // The next step tries again. The cause has an alert of its own.
      return
    }
    this.#unrecorded = Object.fromEntries(
      Object.entries(this.#unrecorded).filter(([key, value]) => changes[key] !== value),
    )
    this.#save()
  }
}
