import { alertKey, alertLimits, type ResolvedAlert } from '@holdfast/api/contract/alerts'
import type { NodeValues } from '../../../data/node-values.ts'
import type { Clock } from '../../../platform/clock.ts'
import type { Wording } from '../../../platform/texts.ts'
import { type Collected, isUndecided, type OpenAlert } from './collector.ts'

const valueKey = 'alerts.resolved'

/** The alerts that this node has seen end. They are kept in its own database. */
export class AlertHistory {
  readonly #values: Pick<NodeValues, 'read' | 'note'>
  readonly #clock: Pick<Clock, 'now'>
  readonly #open = new Map<string, { alert: OpenAlert; seenAt: number }>()

  constructor({ values, clock }: { values: Pick<NodeValues, 'read' | 'note'>; clock: Pick<Clock, 'now'> }) {
    this.#values = values
    this.#clock = clock
  }

  list(): ResolvedAlert[] {
    const oldest = this.#clock.now() - alertLimits.resolvedMs
    return this.#stored().filter(({ resolvedAt }) => resolvedAt > oldest)
  }

  /** Changes the texts, for example after an erasure. @param change returns its argument to keep it */
  rewrite(change: <Stored extends Wording>(stored: Stored) => Stored): void {
    for (const known of this.#open.values()) known.alert = change(known.alert)
    const stored = this.#stored()
    const changed = stored.map(change)
    if (changed.some((alert, at) => alert !== stored[at])) this.#values.note(valueKey, changed)
  }

  observe(collected: Collected): void {
    const seenAt = this.#clock.now()
    const open = new Map(collected.alerts.map((alert) => [alertKey(alert), alert]))
    const ended: ResolvedAlert[] = []
    for (const [key, known] of this.#open) {
      if (open.has(key) || isUndecided(known.alert, collected)) continue
      this.#open.delete(key)
      ended.push({ ...known.alert, resolvedAt: known.seenAt })
    }
    for (const [key, alert] of open) this.#open.set(key, { alert, seenAt })
    if (ended.length > 0)
      this.#values.note(valueKey, [...ended, ...this.list()].slice(0, alertLimits.resolved))
  }

  #stored(): ResolvedAlert[] {
    return (this.#values.read(valueKey)?.value ?? []) as ResolvedAlert[]
  }
}
