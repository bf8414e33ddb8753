import { alertLevels } from '@holdfast/api/contract/alerts'
import type { NodeText } from '@holdfast/api/contract/node-text'
import type { Alert } from '@holdfast/api/contract/overview'
import * as z from 'zod'
import type { AlertCode } from '../platform/alert-codes.ts'
import { AlertSet, type Alerts } from '../platform/alerts.ts'
import type { Clock } from '../platform/clock.ts'
import { Job } from '../platform/jobs/job.ts'
import { textOf, wording } from '../platform/texts.ts'
import type { NodeValues } from './node-values.ts'

export const incidentLimits = {
  syncMs: 5000,
  /** Nothing expires this soon after a start, so that rules have time to send an incident from before a long downtime. */
  startGraceMs: 5 * 60_000,
  /** The newest are kept. */
  incidents: 200,
} as const

/** How long an alert stays after its latest occurrence. */
export const keptFor = {
  day: 86_400_000,
  week: 7 * 86_400_000,
  untilCleared: Number.MAX_SAFE_INTEGER,
} as const

const valueKey = 'alerts.incidents'
const incidentSchema = z.object({
  level: z.enum(alertLevels),
  message: z.string(),
  text: z.custom<NodeText>().optional(),
  count: z.number(),
  since: z.number(),
  latestAt: z.number(),
  keepMs: z.number(),
})
const storedSchema = z.array(z.tuple([z.string(), incidentSchema])).catch([])
type Incident = z.infer<typeof incidentSchema>

export interface IncidentReport extends Pick<Alert, 'level'> {
  code: AlertCode
  /** A function receives the number of occurrences since the alert was raised. */
  message: string | NodeText | ((count: number) => string | NodeText)
  keepMs: number
}

interface Options {
  alerts: Pick<Alerts, 'raise' | 'clear'>
  clock: Pick<Clock, 'now' | 'monotonic'>
  values: Pick<NodeValues, 'read' | 'note'>
}

/**
 * Alerts about past events. No check could raise them again after a restart, so they are stored in node.db. Worker processes share
 * that database, so each process merges its changes into the stored list.
 */
export class Incidents {
  readonly job = new Job({
    name: 'incident-alerts',
    everyMs: incidentLimits.syncMs,
    runsAtStart: true,
    run: () => this.#sync(),
  })
  readonly #o: Options
  readonly #raised: AlertSet
  readonly #startedAt: number
  #open = new Map<string, Incident>()
  /** By code; null: cleared. */
  readonly #unsaved = new Map<string, Incident | null>()

  constructor(options: Options) {
    this.#o = options
    this.#raised = new AlertSet(options.alerts)
    this.#startedAt = options.clock.monotonic()
  }

  /** A new alert is stored at once. Repeats are stored by the job, because a sender can cause many. */
  report({ level, code, message, keepMs }: IncidentReport): void {
    const known = this.#get(code)
    const latestAt = this.#o.clock.now()
    const count = (known?.count ?? 0) + 1
    const text = typeof message === 'function' ? message(count) : message
    const since = known?.since ?? latestAt
    this.#unsaved.set(code, { level, ...wording(text), count, since, latestAt, keepMs })
    if (this.#open.has(code)) this.#o.alerts.raise(level, code, text)
    else this.#sync()
  }

  /** Ends an open alert earlier, counted from its latest occurrence. */
  shorten(code: string, keepMs: number): void {
    const known = this.#get(code)
    if (known && keepMs < known.keepMs) this.#unsaved.set(code, { ...known, keepMs })
  }

  clear(isOver: (code: string) => boolean): void {
    const ended = [...this.#open.keys()].filter(isOver)
    for (const code of ended) this.#unsaved.set(code, null)
    if (ended.length > 0) this.#sync()
  }

  /** Before a shutdown. */
  flush(): void {
    if (this.#unsaved.size > 0) this.#sync()
  }

  /** Stores the changes, drops expired incidents and raises the others. */
  #sync(): void {
    const { clock, values } = this.#o
    const stored = storedSchema.parse(values.read(valueKey)?.value)
    const mayExpire = clock.monotonic() - this.#startedAt >= incidentLimits.startGraceMs
    const isExpired = ({ latestAt, keepMs }: Incident) =>
      mayExpire && Math.abs(clock.now() - latestAt) >= keepMs
    const open = [...new Map([...stored, ...this.#unsaved])]
      .filter((entry): entry is [string, Incident] => entry[1] !== null && !isExpired(entry[1]))
      .slice(-incidentLimits.incidents)
    this.#open = new Map(open)
    this.#raised.replace(
      open.map(([code, { level, since, ...rest }]) => ({
        level,
        code: code as AlertCode,
        message: textOf(rest),
        since,
      })),
    )
    if (this.#unsaved.size > 0 || open.length < stored.length) values.note(valueKey, open)
    this.#unsaved.clear()
  }

  #get(code: string): Incident | null {
    return (this.#unsaved.has(code) ? this.#unsaved.get(code) : this.#open.get(code)) ?? null
  }
}
