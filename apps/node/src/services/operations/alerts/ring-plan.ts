import { baseCode, severity } from '@holdfast/api/contract/alerts'
import type { Notified } from '../../../state/alert-settings.ts'
import { isOutage, lists, needsNoRing } from './alert-relations.ts'
import type { OpenAlert } from './collector.ts'
import type { AlertEvent } from './notification.ts'

/**
 * Decides which alerts of a ringing rule get an alarm of their own. The others are recorded at the level `info`, so they count as
 * news when they have to ring after all. The lists are kept in memory: after a restart or a failover, a listed alert rings.
 */
export class RingPlan {
  readonly #keyOf: (alert: OpenAlert) => string
  /** By an alert's key, the key of the alert whose alarm has listed it. */
  readonly #listedIn = new Map<string, string>()
  /** Keys of the downtime alerts of members whose absence has rung. */
  readonly #announced = new Set<string>()

  constructor(keyOf: (alert: OpenAlert) => string) {
    this.#keyOf = keyOf
  }

  /**
   * @param news the alerts that the rule has not sent at their level, whether or not they have lasted for its delay
   * @param isDue whether an alert has lasted for the delay
   * @param ringsFrom the lowest level that rings
   */
  events(
    news: readonly OpenAlert[],
    isDue: (alert: OpenAlert) => boolean,
    notified: Record<string, Notified>,
    ringsFrom: OpenAlert['level'],
  ): AlertEvent[] {
    const keyOf = this.#keyOf
    for (const [key, main] of this.#listedIn)
      if (notified[key] === undefined || notified[main] === undefined) this.#listedIn.delete(key)
    const events: AlertEvent[] = []
    const ringing: OpenAlert[] = []
    for (const alert of news) {
      const isSent = notified[keyOf(alert)]?.isSent === true
      const isDowntime = baseCode(alert.code) === 'node-downtime'
      if (isDowntime && notified[keyOf({ ...alert, code: 'node-unreachable' })]?.isSent)
        this.#announced.add(keyOf(alert))
      if (isSent && (isDowntime || this.#listedIn.has(keyOf(alert)))) continue
      const mayRing = severity(alert.level) >= severity(ringsFrom) && !needsNoRing(alert)
      if (mayRing && !this.#announced.has(keyOf(alert))) ringing.push(alert)
      else if (!isSent && isDue(alert)) events.push({ kind: 'open', alert, isQuiet: true })
    }
    const taken = new Set<OpenAlert>()
    // An outage that is not yet due keeps its consequences waiting.
    for (const alert of ringing.toSorted((a, b) => Number(isOutage(b)) - Number(isOutage(a)))) {
      if (taken.has(alert) || !(isDue(alert) || isOutage(alert))) continue
      const listed = ringing.filter((other) => !taken.has(other) && lists(alert, other))
      for (const each of [alert, ...listed]) taken.add(each)
      if (isDue(alert)) events.push({ kind: 'open', alert, listed })
    }
    return events
  }

  sent({ alert, listed = [] }: AlertEvent): void {
    this.#announced.delete(this.#keyOf(alert))
    for (const each of listed) this.#listedIn.set(this.#keyOf(each), this.#keyOf(alert))
  }
}
