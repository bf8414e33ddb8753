import { durationValue, joinTexts, msg, type TextValue } from '@holdfast/api/contract/node-text'
import * as z from 'zod'
import { type Incidents, keptFor } from '../../../data/incidents.ts'
import { bootId } from '../../../data/kept-time.ts'
import type { NodeValues } from '../../../data/node-values.ts'
import type { Part } from '../../../data/part.ts'
import type { FacilityTime } from '../../../log/facility-time.ts'
import { utcValue } from '../../../platform/alerts.ts'
import type { MachineClock } from '../../../platform/clock.ts'
import { Job } from '../../../platform/jobs/job.ts'
import type { Directory } from '../../../state/directory.ts'

const downtimeLimits = {
  /** After a crash, the reported downtime is too long by at most this much. */
  saveEveryMs: 10_000,
  /** Shorter downtime is not reported. A restart or a reboot that someone has asked for may take longer. */
  afterCrashMs: 30_000,
  afterShutdownMs: 120_000,
} as const

const valueKey = 'uptime'
const codePrefix = 'node-downtime:'
const lastSeenSchema = z.object({
  /** The facility's time. */
  at: z.number(),
  boot: z.string(),
  uptimeMs: z.number(),
  isShutdown: z.boolean(),
})
type LastSeen = z.infer<typeof lastSeenSchema>

/** The node then reports no downtime at its next start. */
export const forgetUptime = (values: Pick<NodeValues, 'forget'>): void => values.forget(valueKey)

export interface DowntimeOptions {
  values: Pick<NodeValues, 'read' | 'note'>
  incidents: Pick<Incidents, 'report' | 'clear'>
  directory: Pick<Directory, 'people'>
  clock: Pick<FacilityTime, 'now' | 'offMs'>
  machineClock: Pick<MachineClock, 'uptime'>
}

/** Tells staff at the start for how long this node was down, because most equipment sends an alarm only once. */
export class Downtime implements Part {
  readonly name = 'downtime'
  readonly jobs = [
    new Job({ name: 'uptime', everyMs: downtimeLimits.saveEveryMs, run: () => this.#save(false) }),
  ]
  readonly #o: DowntimeOptions
  readonly #boot: string

  constructor(options: DowntimeOptions, boot = bootId()) {
    this.#o = options
    this.#boot = boot
  }

  start(): void {
    // A new or restored node has no record.
    const last = lastSeenSchema.safeParse(this.#o.values.read(valueKey)?.value).data
    if (last !== undefined) this.#report(last)
    this.#save(false)
  }

  stop(): void {
    this.#save(true)
  }

  #save(isShutdown: boolean): void {
    const { values, directory, clock, machineClock } = this.#o
    // Nobody sends alarms to a node that has no facility.
    if (directory.people.size === 0) return
    const seen: LastSeen = { at: clock.now(), boot: this.#boot, uptimeMs: machineClock.uptime(), isShutdown }
    values.note(valueKey, seen)
  }

  /** Null: the machine has restarted, and its clock is wrong. */
  #downMs({ at, boot, uptimeMs }: LastSeen): number | null {
    const { clock, machineClock } = this.#o
    const passedMs = machineClock.uptime() - uptimeMs
    if (boot !== '' && boot === this.#boot && passedMs >= 0) return passedMs
    return clock.offMs === 0 && clock.now() >= at ? clock.now() - at : null
  }

  #report(last: LastSeen): void {
    const { incidents } = this.#o
    const downMs = this.#downMs(last)
    const { afterCrashMs, afterShutdownMs } = downtimeLimits
    if (downMs !== null && downMs < (last.isShutdown ? afterShutdownMs : afterCrashMs)) return
    const length =
      downMs === null
        ? msg`This node was down from ${utcValue(last.at)}, for an unknown time, because its clock is wrong.`
        : msg`This node was down for about ${duration(downMs)}, from ${utcValue(last.at)}.`
    // Each downtime has its own code, so that it rings although the previous one was acknowledged.
    const code = `${codePrefix}${new Date(last.at).toISOString().replaceAll(/[-:]|\.\d+/g, '')}` as const
    incidents.report({
      level: 'alert',
      code,
      message: joinTexts([
        length,
        msg`Alarms that were sent to it meanwhile may be lost. Check the equipment for missed alarms.`,
      ]),
      keepMs: keptFor.day,
    })
    incidents.clear((each) => each.startsWith(codePrefix) && each !== code)
  }
}

function duration(ms: number): TextValue {
  const [seconds, minutes] = [Math.round(ms / 1000), Math.round(ms / 60_000)]
  if (ms < 300_000) return durationValue(seconds * 1000, `${seconds} s`)
  return durationValue(
    minutes * 60_000,
    minutes < 120 ? `${minutes} min` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`,
  )
}
