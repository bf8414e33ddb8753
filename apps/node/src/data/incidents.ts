import { alertLevels } from '@holdfast/api/contract/alerts'
import type { NodeText } from '@holdfast/api/contract/node-text'
import { optionalNodeText } from '@holdfast/api/contract/node-text-schema'
import type { Alert } from '@holdfast/api/contract/overview'
import * as z from 'zod'
import type { AlertCode } from '../platform/alert-codes.ts'
import { AlertSet, type Alerts, type Finding } from '../platform/alerts.ts'
import type { Clock } from '../platform/clock.ts'
import { Job } from '../platform/jobs/job.ts'
import { textOf, type Wording, wording } from '../platform/texts.ts'
import type { NodeValues } from './node-values.ts'

export const incidentLimits = {
  syncMs: 5000,
  /** Nothing expires this soon after a start, so that rules have time to send an incident from before a long downtime. */
  startGraceMs: 5 * 60_000,
  /** Those that expire last are kept. */
  incidents: 1000,
} as const

/** How long an alert stays after its latest occurrence. */
export const keptFor = {
  day: 86_400_000,
  week: 7 * 86_400_000,
  untilCleared: Number.MAX_SAFE_INTEGER,
} as const

const valueKey = 'alerts.incidents'
const shownSchema = z.object({
  level: z.enum(alertLevels),
  message: z.string(),
  text: optionalNodeText,
})
const incidentSchema = shownSchema.extend({
  ongoing: shownSchema.optional(),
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
  message: NodeText | ((count: number) => NodeText)
  keepMs: number
  /** The number of occurrences that this report adds. Default: 1. */
  added?: number
  /** The event is still in progress. The alert has this level and message until `end` is called. */
  ongoing?: Pick<Finding, 'level' | 'message'>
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
    run: () => this.sync(),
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
  report(...reports: IncidentReport[]): void {
    const latestAt = this.#o.clock.now()
    for (const { level, code, message, keepMs, added = 1, ongoing } of reports) {
      const known = this.#get(code)
      const count = (known?.count ?? 0) + added
      this.#change(code, {
        level,
        ...wording(typeof message === 'function' ? message(count) : message),
        ...(ongoing && { ongoing: { level: ongoing.level, ...wording(ongoing.message) } }),
        ...{ count, since: known?.since ?? latestAt, latestAt, keepMs },
      })
    }
    if (reports.some(({ code }) => !this.#open.has(code))) this.#syncOrWait()
  }

  /** Marks ongoing events as past. */
  end(hasEnded: (code: string) => boolean): void {
    for (const code of this.#open.keys()) {
      const known = this.#get(code)
      if (known?.ongoing && hasEnded(code)) this.#change(code, { ...known, ongoing: undefined })
    }
  }

  /** Adds incidents that were stored elsewhere, unless their codes are known. */
  adopt(incidents: readonly [code: string, Incident][]): void {
    this.#syncOrWait()
    for (const [code, incident] of incidents) if (this.#get(code) === null) this.#change(code, incident)
    this.#syncOrWait()
  }

  /** Ends an open alert earlier, counted from its latest occurrence. */
  shorten(code: string, keepMs: number): void {
    const known = this.#get(code)
    if (known && keepMs < known.keepMs) this.#unsaved.set(code, { ...known, keepMs })
  }

  clear(isOver: (code: string) => boolean): void {
    const ended = [...this.#open.keys()].filter(isOver)
    for (const code of ended) this.#unsaved.set(code, null)
    if (ended.length > 0) this.sync()
  }

  /** Changes the stored texts, for example after an erasure. @param change returns its argument to keep it */
  rewrite(change: <Stored extends Wording>(stored: Stored) => Stored): void {
    for (const code of this.#open.keys()) {
      const known = this.#get(code)
      const changed = known && change(known)
      if (changed && changed !== known) this.#change(code, changed)
    }
  }

  /** Before a shutdown. */
  flush(): void {
    if (this.#unsaved.size > 0) this.sync()
  }

  #change(code: string, incident: Incident): void {
    this.#unsaved.set(code, incident)
    this.#raised.raise(findingOf([code, incident]))
  }

  #syncOrWait(): void {
    try {
      this.sync()
    } catch {
      // A failing disk must not interrupt the reporter, which may be handling an alarm. The job retries, and reports the failure.
    }
  }

  /** Stores the changes, drops expired incidents and raises the others. */
  sync(): void {
    const { clock, values } = this.#o
    const stored = storedSchema.parse(values.read(valueKey)?.value)
    const mayExpire = clock.monotonic() - this.#startedAt >= incidentLimits.startGraceMs
    const isExpired = ({ latestAt, keepMs }: Incident) =>
      mayExpire && Math.abs(clock.now() - latestAt) >= keepMs
    const open = [...new Map([...stored, ...this.#unsaved])]
      .filter((entry): entry is [string, Incident] => entry[1] !== null && !isExpired(entry[1]))
      .sort(([, a], [, b]) => a.latestAt + a.keepMs - (b.latestAt + b.keepMs))
      .slice(-incidentLimits.incidents)
    this.#open = new Map(open)
    this.#raised.replace(open.map(findingOf))
    if (this.#unsaved.size > 0 || open.length < stored.length) values.note(valueKey, open)
    this.#unsaved.clear()
  }

  #get(code: string): Incident | null {
    return (this.#unsaved.has(code) ? this.#unsaved.get(code) : this.#open.get(code)) ?? null
  }
}

function findingOf([code, incident]: [string, Incident]): Finding {
  const shown = incident.ongoing ?? incident
  return { level: shown.level, code: code as AlertCode, message: textOf(shown), since: incident.since }
}
