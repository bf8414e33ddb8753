import { alertRuleDefaults, severity } from '@holdfast/api/contract/alerts'
import { msg } from '@holdfast/api/contract/node-text'
import type { Alert } from '@holdfast/api/contract/overview'
import type { NodeValues } from '../../../data/node-values.ts'
import { utcValue } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import { textOf, wording } from '../../../platform/texts.ts'
import { collectorLimits, limitAlerts, type ReportedAlert, reported } from './collector.ts'

export const edgeReportLimits = {
  /** A rule with the default delay would not have sent a shorter alert. */
  minOpenMs: alertRuleDefaults.delaySeconds * 1000,
  /** An alert counts as reported once the core has had it for this long. */
  reportedAfterMs: 5 * 60_000,
  unreported: 100,
} as const

const valueKey = 'alerts.unreported'

export interface EdgeReportOptions {
  alerts: { list(): ReportedAlert[] }
  clock: Pick<Clock, 'monotonic'>
  values: Pick<NodeValues, 'read' | 'note'>
  /** Whether the link is up. */
  canReport: () => boolean
}

interface Tracked {
  alert: ReportedAlert
  isOpen: boolean
  openMs: number
  /** The core has fetched it, and the link has worked since. */
  isAtCore: boolean
  atCoreMs: number
  /** It stays in the report after it ends. */
  isUnreported: boolean
}

/** A higher level notifies again, so it is tracked by itself. */
const keyOf = ({ level, code }: Alert): string => `${level} ${code}`
/** Omits the texts, whose counters would keep the disk and a metered link busy. */
export const fingerprintOf = (alerts: ReportedAlert[]): string =>
  JSON.stringify(alerts.map(({ code, level, postedFor, hasEnded }) => [code, level, postedFor, hasEnded]))
const untracked = { isOpen: false, openMs: 0, isAtCore: false, atCoreMs: 0, isUnreported: false }

/** The alerts that an edge node gives to the core: the open ones, and those that ended before the core could send them. */
export class EdgeReport {
  readonly #o: EdgeReportOptions
  readonly #tracked = new Map<string, Tracked>()
  #updatedAt: number
  #savedKeys: string

  constructor(options: EdgeReportOptions) {
    this.#o = options
    this.#updatedAt = options.clock.monotonic()
    const saved = reported.catch([]).parse(options.values.read(valueKey)?.value)
    for (const alert of saved) this.#tracked.set(keyOf(alert), { ...untracked, alert, isUnreported: true })
    this.#savedKeys = fingerprintOf(saved)
  }

  /** The most severe first, with 1 alert per code. */
  list(): ReportedAlert[] {
    const open = this.#o.alerts.list()
    const openKeys = new Set(open.map(keyOf))
    const ended = this.#unreported()
      .filter((alert) => !openKeys.has(keyOf(alert)))
      .map((alert) => ({
        ...alert,
        hasEnded: true as const,
        ...wording(
          msg`This alert began at ${utcValue(alert.since)} and has ended; the link delayed its report: ${textOf(alert)}`,
        ),
      }))
    const sorted = [...open, ...ended].sort((a, b) => severity(b.level) - severity(a.level))
    const distinct = [...Map.groupBy(sorted, ({ code }) => code).values()].flatMap((each) => each.slice(0, 1))
    return limitAlerts(distinct, collectorLimits.alertsPerEdge)
  }

  /** `list` for a request of the core. */
  fetch(): ReportedAlert[] {
    this.update()
    const alerts = this.list()
    const taken = new Set(alerts.map(({ code }) => code))
    for (const entry of this.#tracked.values())
      entry.isAtCore = this.#o.canReport() && taken.has(entry.alert.code)
    return alerts
  }

  update(): void {
    const { alerts, clock, canReport } = this.#o
    const { minOpenMs, reportedAfterMs } = edgeReportLimits
    const elapsedMs = clock.monotonic() - this.#updatedAt
    this.#updatedAt += elapsedMs
    const open = new Map(alerts.list().map((alert) => [keyOf(alert), alert]))
    for (const [key, alert] of open)
      if (!this.#tracked.has(key)) this.#tracked.set(key, { ...untracked, alert })
    for (const [key, entry] of this.#tracked) {
      if (entry.isOpen) entry.openMs += elapsedMs
      entry.isOpen = open.has(key)
      entry.alert = open.get(key) ?? entry.alert
      entry.isAtCore &&= canReport()
      if (entry.isAtCore) entry.atCoreMs += elapsedMs
      else if (entry.openMs >= minOpenMs) entry.isUnreported = true
      if (entry.atCoreMs >= reportedAfterMs) entry.isUnreported = false
      if (!entry.isOpen && !entry.isUnreported) this.#tracked.delete(key)
    }
    this.#save()
  }

  #unreported(): ReportedAlert[] {
    return [...this.#tracked.values()].flatMap(({ alert, isUnreported }) => (isUnreported ? [alert] : []))
  }

  #save(): void {
    const unreported = this.#unreported().sort((a, b) => severity(b.level) - severity(a.level))
    for (const alert of unreported.splice(edgeReportLimits.unreported)) this.#tracked.delete(keyOf(alert))
    const keys = fingerprintOf(unreported)
    if (keys !== this.#savedKeys) this.#o.values.note(valueKey, unreported)
    this.#savedKeys = keys
  }
}
