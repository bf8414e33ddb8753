import { msg, type NodeText, type TextValue, timeValue } from '@holdfast/api/contract/node-text'
import * as z from 'zod'
import type { IncidentReport, Incidents } from '../../../data/incidents.ts'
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

export interface InputAlertsOptions {
  spool: Spool
  alerts: Pick<Alerts, 'raise' | 'clear'>
  incidents: Pick<Incidents, 'report' | 'end'>
  directory: Pick<Directory, 'people'>
  clock: Clock
  hasProgram: (address: string) => boolean
}

/** Raises the alerts about delayed and dropped input. They survive a restart, and contain no alarm text, because all staff see them. */
export class InputAlerts {
  readonly #o: InputAlertsOptions
  /** The time of the latest input, by address. */
  readonly #unknownSenders: Table<number>
  readonly #senderAlerts: AlertSet

  constructor(options: InputAlertsOptions) {
    this.#o = options
    this.#senderAlerts = new AlertSet(options.alerts)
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
  dropped(programId: string | null, level: 'alert' | 'warning', cause: NodeText, added = 1): void {
    const name = programId && this.#nameOf(programId)
    const code: AlertCode = `${level === 'alert' ? 'input-dropped' : 'input-refused'}${name ? (`:${name}` as const) : ''}`
    const [sender, at, why] = [name ?? msg`equipment`, exactTime(this.#o.clock.now()), sentence(cause)]
    const message = (count: number) =>
      level === 'alert'
        ? msg`Input from ${sender} was dropped (${count} in total, the latest at ${at}). ${why} Check the equipment for missed alarms.`
        : msg`Input from ${sender} was refused or shortened (${count} in total, the latest at ${at}). ${why} Check the equipment for missed alarms.`
    this.#o.incidents.report({ level, code, message, added, keepMs: alertLimits.keepDroppedMs })
  }

  update(): void {
    const { incidents } = this.#o
    this.#reportUnknownSenders()
    const delays = [...this.#delays()]
    const waiting = new Set<string>(delays.map(({ code }) => code))
    incidents.report(...delays)
    incidents.end((code) => code.startsWith('input-delayed:') && !waiting.has(code))
  }

  /** 1 warning lists all addresses. The first ones also have their own, so that an acknowledged alert does not hide the next device. */
  #reportUnknownSenders(): void {
    const { clock, hasProgram } = this.#o
    const { rows } = this.#unknownSenders
    for (const [address, at] of rows)
      if (hasProgram(address) || Math.abs(clock.now() - at) >= alertLimits.keepDroppedMs)
        this.#unknownSenders.set(address, null)
    const addresses = [...rows.keys()]
    const warning = (code: AlertCode, senders: TextValue): Finding => ({
      level: 'warning',
      code,
      message: msg`Input from ${senders} was dropped, because no program has the sender's address. If equipment has a new address, assign it to its program, and check the equipment for missed alarms.`,
    })
    const all = (listed: string[]) =>
      rows.size < alertLimits.unknownSenders
        ? listed.join(', ')
        : msg`${listed.join(', ')} and possibly others`
    const rest = addresses.slice(alertLimits.sendersWithOwnAlert)
    this.#senderAlerts.replace([
      ...(rows.size > 0 ? [warning('input-unknown-sender', all(addresses))] : []),
      ...addresses
        .slice(0, alertLimits.sendersWithOwnAlert)
        .map((address) => warning(`input-unknown-sender:${address}`, address)),
      ...(rest.length > 0 ? [warning('input-unknown-sender:others', all(rest))] : []),
    ])
  }

  /** 1 report for each program whose alarms are waiting. */
  *#delays(): Generator<IncidentReport> {
    const { spool, clock } = this.#o
    const before = clock.monotonic() - alertLimits.delayedAfterMs
    const heads = spool
      .lanes()
      .flatMap(({ waiting: [head] }) => (head && head.receivedAt <= before ? head : []))
    for (const [programId, own] of Map.groupBy(heads, ({ alarm }) => alarm.programId)) {
      const name = this.#nameOf(programId)
      const count = own.reduce((sum, { lane }) => sum + lane.waiting.length, 0)
      const { alarm, lane } = own.reduce((a, b) => (b.alarm.no < a.alarm.no ? b : a))
      const cause = sentence(lane.obstacle ?? msg`The node cannot store messages.`)
      yield {
        level: 'warning',
        code: `input-delayed:${name}`,
        message: msg`Alarms from ${name} were delayed until about ${exactTime(clock.now())}; none is waiting now. Cause at that time: ${cause}`,
        keepMs: alertLimits.keepDelayedMs,
        ongoing: {
          level: 'alert',
          message: msg`Alarms from ${name} are waiting in the spool (${count}, the oldest from ${alarm.address} since ${exactTime(alarm.at)}). ${cause}`,
        },
      }
    }
  }

  #nameOf(programId: string): string {
    return this.#o.directory.people.get(programId)?.name ?? programId
  }
}

const exactTime = (at: number): TextValue => timeValue(at, utcTime(at))
