import * as z from 'zod'
import type { AlertCode } from '../../../platform/alert-codes.ts'
import { AlertSet, type Alerts, type Finding } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import { sentence } from '../../../platform/sentence.ts'
import type { Directory } from '../../../state/directory.ts'
import { utcTime } from './alarm-text.ts'
import type { Table } from './spool/journal.ts'
import type { Spool } from './spool/spool.ts'

export const alertLimits = {
  /** Longer than a failover. */
  delayedAfterMs: 30_000,
  /** An alert outlasts its cause, because nobody may be able to see it during an outage. */
  keepDelayedMs: 3_600_000,
  keepDroppedMs: 24 * 3_600_000,
  saveEveryMs: 60_000,
  unknownSenders: 20,
  /** Each of them can ring, and anyone on the network can cause them. */
  sendersWithOwnAlert: 5,
} as const

/** A read-only node's error ends with advice for chat users, which is wrong in an alert that outlasts the outage. */
const chatAdvice = / For now you can read.*/

const incidentSchema = z.object({
  level: z.enum(['alert', 'warning']),
  message: z.string(),
  count: z.number(),
  at: z.number(),
  keepMs: z.number(),
})
type Incident = z.infer<typeof incidentSchema>

export interface InputAlertsOptions {
  spool: Spool
  alerts: Pick<Alerts, 'raise' | 'clear'>
  directory: Pick<Directory, 'people'>
  clock: Clock
  hasProgram: (address: string) => boolean
}

/** Raises the alerts about delayed and dropped input. They survive a restart, and contain no alarm text, because all staff see them. */
export class InputAlerts {
  readonly #o: InputAlertsOptions
  /** By alert code. */
  readonly #incidents: Table<Incident>
  /** The time of the latest input, by address. */
  readonly #unknownSenders: Table<number>
  readonly #senderAlerts: AlertSet

  constructor(options: InputAlertsOptions) {
    this.#o = options
    this.#senderAlerts = new AlertSet(options.alerts)
    this.#incidents = options.spool.journal.table('alert', incidentSchema)
    this.#unknownSenders = options.spool.journal.table('unknown-sender', z.number())
  }

  /** A device whose address has changed would otherwise lose its alarms unnoticed. */
  unknownSender(address: string): void {
    const { rows } = this.#unknownSenders
    const [at, previous] = [this.#o.clock.now(), rows.get(address)]
    const isDue =
      previous === undefined
        ? rows.size < alertLimits.unknownSenders
        : Math.abs(at - previous) >= alertLimits.saveEveryMs
    if (isDue) this.#unknownSenders.set(address, at)
  }

  /** @param programId null if the sender is not known */
  dropped(programId: string | null, level: Incident['level'], cause: string, added = 1): void {
    const name = programId && this.#nameOf(programId)
    const code: AlertCode = `${level === 'alert' ? 'input-dropped' : 'input-refused'}${name ? (`:${name}` as const) : ''}`
    const count = (this.#incidents.rows.get(code)?.count ?? 0) + added
    const at = this.#o.clock.now()
    const outcome = level === 'alert' ? 'dropped' : 'refused or shortened'
    const message = `Input from ${name ?? 'equipment'} was ${outcome} (${count} in total, the latest at ${utcTime(at)}). ${sentence(cause)} Check the equipment for missed alarms.`
    this.#incidents.set(code, { level, message, count, at, keepMs: alertLimits.keepDroppedMs })
  }

  update(): void {
    const { alerts, clock } = this.#o
    this.#reportUnknownSenders()
    const delays = this.#recordDelays()
    for (const [code, { level, message, at, keepMs }] of this.#incidents.rows) {
      const current = delays.get(code)
      if (current !== undefined) alerts.raise('alert', code as AlertCode, current)
      else if (Math.abs(clock.now() - at) < keepMs) alerts.raise(level, code as AlertCode, message)
      else {
        this.#incidents.set(code, null)
        alerts.clear(code)
      }
    }
  }

  /** 1 warning lists all addresses. The first ones also have their own, so that an acknowledged alert does not hide the next device. */
  #reportUnknownSenders(): void {
    const { clock, hasProgram } = this.#o
    const { rows } = this.#unknownSenders
    for (const [address, at] of rows)
      if (hasProgram(address) || Math.abs(clock.now() - at) >= alertLimits.keepDroppedMs)
        this.#unknownSenders.set(address, null)
    const others = rows.size < alertLimits.unknownSenders ? '' : ' and possibly others'
    const addresses = [...rows.keys()]
    const warning = (code: AlertCode, senders: string): Finding => ({
      level: 'warning',
      code,
      message: `Input from ${senders} was dropped, because no program has the sender's address. If a device has a new address, assign it to its program, and check the device for missed alarms.`,
    })
    const all = (listed: string[]) => listed.join(', ') + others
    const rest = addresses.slice(alertLimits.sendersWithOwnAlert)
    this.#senderAlerts.replace([
      ...(rows.size > 0 ? [warning('input-unknown-sender', all(addresses))] : []),
      ...addresses
        .slice(0, alertLimits.sendersWithOwnAlert)
        .map((address) => warning(`input-unknown-sender:${address}`, address)),
      ...(rest.length > 0 ? [warning('input-unknown-sender:others', all(rest))] : []),
    ])
  }

  /** @returns by alert code, the messages about alarms that are still waiting */
  #recordDelays(): Map<string, string> {
    const { spool, clock } = this.#o
    const before = clock.monotonic() - alertLimits.delayedAfterMs
    const heads = spool
      .lanes()
      .flatMap(({ waiting: [head] }) => (head && head.receivedAt <= before ? head : []))
    const delays = new Map<string, string>()
    for (const [programId, own] of Map.groupBy(heads, ({ alarm }) => alarm.programId)) {
      const name = this.#nameOf(programId)
      const code: AlertCode = `input-delayed:${name}`
      const count = own.reduce((sum, { lane }) => sum + lane.waiting.length, 0)
      const { alarm, lane } = own.reduce((a, b) => (b.alarm.no < a.alarm.no ? b : a))
      const cause = sentence(lane.obstacle?.replace(chatAdvice, '') ?? 'The node cannot store messages.')
      delays.set(
        code,
        `Alarms from ${name} are waiting in the spool (${count}, the oldest from ${alarm.address} since ${utcTime(alarm.at)}). ${cause}`,
      )
      const at = clock.now()
      if (Math.abs(at - (this.#incidents.rows.get(code)?.at ?? -Infinity)) < alertLimits.saveEveryMs) continue
      const message = `Alarms from ${name} were delayed until about ${utcTime(at)}; none is waiting now. Cause at that time: ${cause}`
      this.#incidents.set(code, { level: 'warning', message, count, at, keepMs: alertLimits.keepDelayedMs })
    }
    return delays
  }

  #nameOf(programId: string): string {
    return this.#o.directory.people.get(programId)?.name ?? programId
  }
}
