/** Alerts for outgoing webhooks. A stall shows in the replicated receipts, so every node reports it, not only the sender. */
import type { Alerts } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'

export const stuckAfterMs = 120_000
export const skippedAlertMs = 24 * 3_600_000

export interface Backlog {
  name: string
  waiting: number
  /** Sum of the delivery receipts; it changes with every delivery. */
  delivered: number
  /** The last failure, if this node is the sender. */
  error: string | null
}

export class WebhookAlerts {
  readonly #alerts: Pick<Alerts, 'raise' | 'clear'>
  readonly #clock: Pick<Clock, 'monotonic'>
  /** By program name: the receipts, and since when they have not changed. */
  #progress = new Map<string, { delivered: number; sinceMs: number }>()
  #skipped = { count: 0, atMs: 0 }

  constructor(alerts: Pick<Alerts, 'raise' | 'clear'>, clock: Pick<Clock, 'monotonic'>) {
    this.#alerts = alerts
    this.#clock = clock
  }

  update(backlogs: readonly Backlog[]): void {
    const now = this.#clock.monotonic()
    const previous = this.#progress
    this.#progress = new Map()
    const stuck: string[] = []
    for (const { name, waiting, delivered, error } of backlogs) {
      if (waiting === 0) continue
      const known = previous.get(name)
      const sinceMs = known?.delivered === delivered ? known.sinceMs : now
      this.#progress.set(name, { delivered, sinceMs })
      if (now - sinceMs >= stuckAfterMs)
        stuck.push(`${name} (${waiting} waiting${error === null ? '' : `; ${error}`})`)
    }
    if (stuck.length === 0) this.#alerts.clear('webhook-stuck')
    else
      this.#alerts.raise(
        'warning',
        'webhook-stuck',
        `Outgoing webhooks cannot deliver: ${stuck.join(', ')}. The messages are kept and retried. Check the receiver and its certificate.`,
      )
    if (now - this.#skipped.atMs < skippedAlertMs) return
    this.#skipped.count = 0
    this.#alerts.clear('webhook-skipped')
  }

  /** @param detail names the program, the message and the answer */
  skipped(detail: string): void {
    this.#skipped = { count: this.#skipped.count + 1, atMs: this.#clock.monotonic() }
    this.#alerts.raise(
      'warning',
      'webhook-skipped',
      `Outgoing webhooks skipped messages that the receiver rejected: ${this.#skipped.count}. The latest: ${detail}.`,
    )
  }
}
