import { type NodeText, type TextValue, timeValue } from '@holdfast/api/contract/node-text'
import type { Alert } from '@holdfast/api/contract/overview'
import type { AlertCode } from './alert-codes.ts'
import type { Clock } from './clock.ts'
import { wording } from './texts.ts'

/** The open alerts of this process. Each stays until its part clears it. Report a past event through `data/incidents.ts`. */
export class Alerts {
  private readonly clock: Clock
  private readonly standing = new Map<string, Alert>()

  constructor(clock: Clock) {
    this.clock = clock
  }

  /**
   * @param code names the condition; raising it again changes its text and keeps its time
   * @param since of an alert that began before this process
   */
  raise(level: Alert['level'], code: AlertCode, message: NodeText, since?: number): void {
    this.standing.set(code, {
      level,
      code,
      ...wording(message),
      since: this.standing.get(code)?.since ?? since ?? this.clock.now(),
    })
  }

  clear(code: string): void {
    this.standing.delete(code)
  }

  /** The gravest first. */
  list(): Alert[] {
    const rank = { alert: 0, warning: 1, info: 2 }
    return [...this.standing.values()].sort((a, b) => rank[a.level] - rank[b.level] || a.since - b.since)
  }
}

export interface Finding {
  level: Alert['level']
  code: AlertCode
  message: NodeText
  since?: number
}

/** The alerts of 1 owner, such as a periodic check that reports all of its findings each time. */
export class AlertSet {
  readonly #alerts: Pick<Alerts, 'raise' | 'clear'>
  readonly #codes = new Set<AlertCode>()

  constructor(alerts: Pick<Alerts, 'raise' | 'clear'>) {
    this.#alerts = alerts
  }

  has(code: AlertCode): boolean {
    return this.#codes.has(code)
  }

  /** Raises `findings`, and clears the other alerts of this set. */
  replace(findings: readonly Finding[]): void {
    const codes = new Set(findings.map(({ code }) => code))
    for (const code of this.#codes) if (!codes.has(code)) this.clear(code)
    for (const finding of findings) this.raise(finding)
  }

  raise({ level, code, message, since }: Finding): void {
    this.#codes.add(code)
    this.#alerts.raise(level, code, message, since)
  }

  clear(code: AlertCode): void {
    if (this.#codes.delete(code)) this.#alerts.clear(code)
  }
}

/** A time in the text of an alert. */
export const utc = (at: number): string => `${new Date(at).toISOString().slice(0, 16).replace('T', ' ')} UTC`

/** A time in an alert, which each reader sees in the local time zone. */
export const utcValue = (at: number): TextValue => timeValue(at, utc(at))
