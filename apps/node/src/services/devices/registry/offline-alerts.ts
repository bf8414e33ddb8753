import type { Row } from '@holdfast/db'
import type { Database, Statement } from 'better-sqlite3'
import type { AlertCode } from '../../../platform/alert-codes.ts'
import type { Alerts } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import { Job } from '../../../platform/jobs/job.ts'
import type { Presence } from '../presence/presence.ts'
import { startupGraceMs } from './connection-recorder.ts'

const checkMs = 5000
/** Devices with an alert of their own; the rest share one. */
export const maxOfflineAlerts = 100

interface Watched extends Row<'device', 'id' | 'personId' | 'name' | 'lastSeenAt'> {
  decidedAt: number
  minutes: number
  owner: string
}

interface OfflineAlertsOptions {
  db: Database
  presence: Pick<Presence, 'ofDevice' | 'deviceSeenAt'>
  alerts: Pick<Alerts, 'raise' | 'clear'>
  clock: Clock
  leads: () => boolean
}

/** On the leader, raises `device-offline:ID` for each device that has been offline for longer than its limit. */
export class OfflineAlerts {
  readonly name = 'offline-alerts'
  readonly #o: OfflineAlertsOptions
  readonly #watched: Statement<[], Watched>
  #raised = new Set<AlertCode>()
  #startedAt = 0
  readonly jobs = [new Job({ name: 'offline-devices', everyMs: checkMs, run: () => this.#check() })]

  constructor(options: OfflineAlertsOptions) {
    this.#o = options
    this.#watched = options.db.prepare(
      `SELECT id, personId, name, lastSeenAt, decidedAt, minutes,
         (SELECT displayName FROM person WHERE person.id = personId) AS owner
       FROM offline_alert CROSS JOIN device ON id = deviceId WHERE status = 'approved'`,
    )
  }

  start(): void {
    this.#startedAt = this.#o.clock.monotonic()
  }

  #check(): void {
    const { alerts, leads } = this.#o
    const codeOf = ({ id }: Watched): AlertCode => `device-offline:${id}`
    const isRaised = (device: Watched) => Number(this.#raised.has(codeOf(device)))
    // Raised alerts keep their place, because clearing one would report that the device is back.
    const overdue = leads() ? this.#overdue().sort((a, b) => isRaised(b) - isRaised(a)) : []
    const messages = new Map<AlertCode, string>()
    for (const device of overdue.slice(0, maxOfflineAlerts))
      messages.set(
        codeOf(device),
        `The device ${device.name} of ${device.owner} has been offline for more than ${device.minutes} min.`,
      )
    if (overdue.length > maxOfflineAlerts)
      messages.set(
        'devices-offline',
        `${overdue.length} devices with an offline alert are offline. Only ${maxOfflineAlerts} are listed here; see Devices.`,
      )
    for (const code of this.#raised) if (!messages.has(code)) alerts.clear(code)
    for (const [code, message] of messages) alerts.raise('warning', code, message)
    this.#raised = new Set(messages.keys())
  }

  #overdue(): Watched[] {
    const { presence, clock } = this.#o
    const now = clock.now()
    const uptimeMs = clock.monotonic() - this.#startedAt
    return this.#watched.all().filter((device) => {
      if (presence.ofDevice(device) !== 'offline') return false
      const offlineMs = now - (presence.deviceSeenAt(device) ?? device.decidedAt)
      // The device may have been offline only because this node was.
      if (uptimeMs < startupGraceMs && offlineMs > uptimeMs) return false
      return offlineMs >= device.minutes * 60_000
    })
  }
}
