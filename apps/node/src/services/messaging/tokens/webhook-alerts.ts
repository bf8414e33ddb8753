/** Alerts for outgoing webhooks. A stall shows in the replicated receipts, so every node reports it, not only the sender. */

import { joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { AlertCode } from '../../../platform/alert-codes.ts'
import { AlertSet, type Alerts, type Finding } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'

/** With a rule's default delay, staff are notified within 2 minutes. */
export const stuckAfterMs = 60_000

export interface Backlog {
  name: string
  waiting: number
  /** Sum of the delivery receipts; it changes with every delivery. */
  delivered: number
  /** The last failure, if this node is the sender. */
  error: NodeText | null
}

export class WebhookAlerts {
  readonly #clock: Pick<Clock, 'monotonic'>
  /** By program name: the receipts, and since when they have not changed. */
  #progress = new Map<string, { delivered: number; sinceMs: number }>()
  readonly #stuck: AlertSet
  /** The webhooks that `webhook-stuck` named when it was raised, while they stay stuck. Null: it is not open. */
  #firstStuck: string[] | null = null

  constructor(alerts: Pick<Alerts, 'raise' | 'clear'>, clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock
    this.#stuck = new AlertSet(alerts)
  }

  update(backlogs: readonly Backlog[]): void {
    const now = this.#clock.monotonic()
    const previous = this.#progress
    this.#progress = new Map()
    const stuck = new Map<string, NodeText>()
    for (const { name, waiting, delivered, error } of backlogs) {
      if (waiting === 0) continue
      const known = previous.get(name)
      const sinceMs = known?.delivered === delivered ? known.sinceMs : now
      this.#progress.set(name, { delivered, sinceMs })
      if (now - sinceMs >= stuckAfterMs)
        stuck.set(
          name,
          error === null ? msg`${name} (${waiting} waiting)` : msg`${name} (${waiting} waiting; ${error})`,
        )
    }
    this.#reportStuck(stuck)
  }

  /** A change of an alert's text notifies nobody, so a webhook that gets stuck later also has an alert of its own. */
  #reportStuck(stuck: ReadonlyMap<string, NodeText>): void {
    const finding = (code: AlertCode, detail: NodeText): Finding => ({
      level: 'warning',
      code,
      message: msg`Outgoing webhooks cannot deliver: ${detail}. The messages are kept and retried. Check the receiver and its certificate.`,
    })
    const first = (this.#firstStuck ?? [...stuck.keys()]).filter((name) => stuck.has(name))
    this.#firstStuck = stuck.size === 0 ? null : first
    const findings = stuck.size === 0 ? [] : [finding('webhook-stuck', joinTexts([...stuck.values()], ', '))]
    for (const [name, detail] of stuck)
      if (!first.includes(name)) findings.push(finding(`webhook-stuck:${name}`, detail))
    this.#stuck.replace(findings)
  }
}
