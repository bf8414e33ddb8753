/**
 * Notices when known equipment returns with a new address, as after a DHCP lease has ended. Its input stays refused, because anyone can
 * claim a name. The source rings instead, with a text that quotes nothing of that input.
 */
import { msg, textFields } from '@holdfast/api/contract/node-text'
import * as z from 'zod'
import type { Clock } from '../../../platform/clock.ts'
import { type Alarm, hashOf, type Sender } from './alarm.ts'
import type { Journal, Table } from './spool/journal.ts'

const moveLimits = {
  /** The names that are remembered. Many MQTT clients choose a new one for each connection, so the largest source loses one first. */
  names: 4000,
  /** A source rings at most once in this time, however many addresses claim its names. */
  ringEveryMs: 3_600_000,
} as const

const deviceSchema = z.object({
  programId: z.string(),
  address: z.string(),
  /** The new address about which it has rung. */
  movedTo: z.string().optional(),
})

export interface MovedDevicesOptions {
  /** The names outlast a restart, because a power cut restarts the node and the DHCP server together. */
  journal: Pick<Journal, 'table'>
  clock: Pick<Clock, 'monotonic'>
  /** Whether the source can ring now. */
  rings(programId: string): boolean
  ring(programId: string, alarm: Alarm, previous: Sender): void
}

const keyOf = (protocol: Sender['protocol'], name: string): string =>
  `${protocol} ${hashOf([name.toLowerCase()]).slice(0, 22)}`

export class MovedDevices {
  readonly #o: MovedDevicesOptions
  readonly #devices: Table<z.infer<typeof deviceSchema>>
  /** By program ID; monotonic. */
  readonly #rangAt = new Map<string, number>()
  /** The protocols of the remembered names. */
  #protocols: Set<string> | null = null

  constructor(options: MovedDevicesOptions) {
    this.#o = options
    this.#devices = options.journal.table('device', deviceSchema)
  }

  /** @param name a syslog host name, a mail's envelope sender or an MQTT client ID */
  heard(programId: string, { address, protocol }: Sender, name: string): void {
    const key = keyOf(protocol, name)
    const known = this.#devices.rows.get(key)
    if ((known?.programId === programId && known.address === address) || !this.#o.rings(programId)) return
    this.#devices.set(key, { programId, address })
    this.#protocols?.add(protocol)
    if (this.#devices.rows.size > moveLimits.names) this.#forgetSome()
  }

  /** Whether a refused sender's name is worth reading. */
  knowsNames(protocol: Sender['protocol']): boolean {
    this.#protocols ??= new Set(this.#devices.rows.keys().map((key) => key.slice(0, key.indexOf(' '))))
    return this.#protocols.has(protocol)
  }

  /** @param address belongs to no source */
  refused({ address, protocol }: Sender, name: string): void {
    const { clock, rings, ring } = this.#o
    const key = keyOf(protocol, name)
    const known = this.#devices.rows.get(key)
    if (known === undefined || known.movedTo === address || !rings(known.programId)) return
    const { programId } = known
    if (clock.monotonic() - (this.#rangAt.get(programId) ?? -Infinity) < moveLimits.ringEveryMs) return
    this.#rangAt.set(programId, clock.monotonic())
    this.#devices.set(key, { ...known, movedTo: address })
    const text = msg`Equipment that sent from ${known.address} now seems to send from ${address}, so its alarms are refused. Check the equipment for a fault. Then ask an administrator to add the new address to its source.`
    ring(
      programId,
      { ...textFields(text), priority: 'high', isUnreadable: true },
      { address: known.address, protocol },
    )
  }

  /** Forgets the oldest tenth of the names of the source that has most. */
  #forgetSome(): void {
    const bySource = Map.groupBy(this.#devices.rows, ([, { programId }]) => programId)
    const [largest = []] = [...bySource.values()].sort((a, b) => b.length - a.length)
    for (const [key] of largest.slice(0, Math.ceil(largest.length / 10))) this.#devices.set(key, null)
  }
}
