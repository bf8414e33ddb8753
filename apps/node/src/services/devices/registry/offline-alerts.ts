import { durationValue, msg, type NodeText, personValue } from '@holdfast/api/contract/node-text'
import type { Row } from '@holdfast/db'
import type { Database, Statement } from 'better-sqlite3'
import type { AlertCode } from '../../../platform/alert-codes.ts'
import { AlertSet, type Alerts, type Finding } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { wasShownOn } from '../../../state/apply/session-locations.ts'
import type { Directory } from '../../../state/directory.ts'
import { sessionWarningAt } from '../../../state/session-life.ts'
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
  presence: Pick<Presence, 'ofDevice' | 'deviceSeenAt' | 'isSilent'>
  directory: Directory
  alerts: Pick<Alerts, 'raise' | 'clear'>
  clock: Clock
  leads: () => boolean
}

/**
 * On the leader, watches the devices that have an offline alert, because nobody may be there to read their screens. It raises
 * `device-offline:ID` when one has been offline or unable to sound for longer than its limit, and `device-session-ending:ID` before its session ends.
 */
export class OfflineAlerts {
  readonly name = 'offline-alerts'
  readonly #o: OfflineAlertsOptions
  readonly #watched: Statement<[], Watched>
  readonly #raised: AlertSet
  #startedAt = 0
  /** By device ID: the monotonic time since which it is connected but cannot sound. */
  #silentSince = new Map<string, number>()
  readonly jobs = [new Job({ name: 'offline-devices', everyMs: checkMs, run: () => this.#check() })]

  constructor(options: OfflineAlertsOptions) {
    this.#o = options
    this.#raised = new AlertSet(options.alerts)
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
    const { leads } = this.#o
    const codeOf = ({ id }: Watched): AlertCode => `device-offline:${id}`
    const isRaised = (device: Watched) => Number(this.#raised.has(codeOf(device)))
    // Raised alerts keep their place, because clearing one would report that the device is back.
    const watched = leads() ? this.#watched.all() : []
    this.#noteSilent(watched)
    const overdue = watched.filter((each) => this.#isOverdue(each)).sort((a, b) => isRaised(b) - isRaised(a))
    const warning = (code: AlertCode, message: NodeText): Finding => ({ level: 'warning', code, message })
    const ownerOf = ({ personId, owner }: Watched) => personValue({ id: personId, displayName: owner })
    const findings: Finding[] = []
    for (const device of overdue.slice(0, maxOfflineAlerts))
      findings.push(
        warning(
          codeOf(device),
          this.#silentSince.has(device.id)
            ? msg`The device ${device.name} of ${ownerOf(device)} is connected, but cannot sound alarms. Click its page, or restart its browser.`
            : msg`The device ${device.name} of ${ownerOf(device)} has been offline for more than ${durationValue(device.minutes * 60_000, `${device.minutes} min`)}.`,
        ),
      )
    for (const device of watched.filter((each) => this.#isSessionEnding(each)).slice(0, maxOfflineAlerts))
      findings.push(
        warning(
          `device-session-ending:${device.id}`,
          msg`The session on the device ${device.name} of ${ownerOf(device)} ends within 1 day. Renew it there, or alarms will not reach the device.`,
        ),
      )
    if (overdue.length > maxOfflineAlerts)
      findings.push(
        warning(
          'devices-offline',
          msg`${overdue.length} devices with an offline alert are offline. Only ${maxOfflineAlerts} are listed here; see Devices.`,
        ),
      )
    this.#raised.replace(findings)
  }

  #noteSilent(watched: readonly Watched[]): void {
    const { presence, clock } = this.#o
    // A device that returns without sound has not recovered.
    const sinceOf = ({ id }: Watched) =>
      this.#raised.has(`device-offline:${id}`) ? -Infinity : (this.#silentSince.get(id) ?? clock.monotonic())
    this.#silentSince = new Map(
      watched.filter((each) => presence.isSilent(each)).map((each) => [each.id, sinceOf(each)]),
    )
  }

  #isOverdue(device: Watched): boolean {
    const { presence, clock } = this.#o
    const limitMs = device.minutes * 60_000
    if (presence.ofDevice(device) !== 'offline')
      return clock.monotonic() - (this.#silentSince.get(device.id) ?? Infinity) >= limitMs
    const offlineMs = clock.now() - (presence.deviceSeenAt(device) ?? device.decidedAt)
    const uptimeMs = clock.monotonic() - this.#startedAt
    // The device may have been offline only because this node was.
    if (uptimeMs < startupGraceMs && offlineMs > uptimeMs) return false
    return offlineMs >= limitMs
  }

  #isSessionEnding({ id, personId }: Watched): boolean {
    const { directory, clock } = this.#o
    const sessions = directory
      .sessionsOf(personId)
      .filter((each) => each.deviceId === id || wasShownOn(each, id))
    return sessions.length > 0 && sessions.every((each) => sessionWarningAt(directory, each) <= clock.now())
  }
}
