import * as z from 'zod'
import type { AlertCode } from '../platform/alert-codes.ts'
import type { Alerts } from '../platform/alerts.ts'
import type { NodeValues } from './node-values.ts'

/** Row of node_setting. */
const key = 'holds'
/** Another copy of this node goes on in its place; the code of the alert too. */
export const copyHold = 'copy'
const holdsSchema = z.record(z.string(), z.string())

/** By their codes, as the node has written them down. */
export const keptHolds = (values: Pick<NodeValues, 'read'>): Record<string, string> =>
  holdsSchema.safeParse(values.read(key)?.value).data ?? {}

/**
 * Reasons for which this node takes no changes, although its log could: each lasts, over restarts too, until the cause is
 * gone or a person decides. Meanwhile people read what is there.
 */
export class Holds {
  readonly #values: NodeValues
  readonly #alerts: Alerts
  readonly #reasons: Map<string, string>
  /** Codes that the next start will not find. */
  readonly #ending = new Set<string>()
  #listener: (reason: string | null) => void = () => {}

  constructor(values: NodeValues, alerts: Alerts) {
    this.#values = values
    this.#alerts = alerts
    this.#reasons = new Map(Object.entries(keptHolds(values)))
    for (const [code, reason] of this.#reasons) alerts.raise('alert', code as AlertCode, reason)
  }

  /** The oldest reason, in one line; null: changes are taken. */
  get reason(): string | null {
    return this.#reasons.values().next().value ?? null
  }

  /** The oldest reason but that of `code`; null: there is no other. */
  reasonBesides(code: string): string | null {
    return [...this.#reasons].find(([each]) => each !== code)?.[1] ?? null
  }

  has(code: string): boolean {
    return this.#reasons.has(code)
  }

  /**
   * @param code names the condition, in the alert too
   * @param reason one line for people: what happened, and what to do
   */
  set(code: AlertCode, reason: string): void {
    if (this.#reasons.get(code) === reason) return
    this.#reasons.set(code, reason)
    this.#alerts.raise('alert', code, reason)
    this.#changed()
  }

  release(code: string): void {
    if (!this.#reasons.delete(code)) return
    this.#alerts.clear(code)
    this.#changed()
  }

  /** It lasts until the node restarts, and no longer. @throws SQLite's error, and nothing has changed */
  releaseAtRestart(code: string): void {
    const { [code]: _, ...others } = this.#kept
    this.#values.write(key, others)
    this.#ending.add(code)
  }

  /** Registers the one listener for changes. */
  onChange(listener: (reason: string | null) => void): void {
    this.#listener = listener
  }

  get #kept(): Record<string, string> {
    return Object.fromEntries([...this.#reasons].filter(([code]) => !this.#ending.has(code)))
  }

  #changed(): void {
    this.#values.note(key, this.#kept)
    this.#listener(this.reason)
  }
}
