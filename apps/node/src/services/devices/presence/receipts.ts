/**
 * Whose devices have confirmed that they received an alarm. The receipts that routing needs travel with presence, so they reach
 * cluster members, edge nodes and worker processes, and are sent again whenever a link opens.
 */
import type { RungDevice } from '@holdfast/api/contract/alarm-timeline'
import { lru } from '../../../platform/lru.ts'
import { type PresenceMessage, type Receipt, receiptsPerMessage } from './presence-peers.ts'

const maxKeys = 50_000

interface Entry {
  /** Person IDs by kind of device. */
  people: Partial<Record<RungDevice, Set<string>>>
  /** The receipts that the other nodes get too. */
  shared: Receipt[]
  /** Unknown until this node routes or delivers the alarm. */
  alarmId?: string
  /** The previous sweep found no use for it. */
  isUnused?: boolean
}

export class Receipts {
  /** Is told the ID of an alarm that has a new shared receipt. */
  onShared: (alarmId: string) => void = () => {}
  readonly #entries = lru<string, Entry>(maxKeys)
  readonly #tell: (message: PresenceMessage) => void
  #untold: Receipt[] = []

  /** @param tell sends a message to every linked node */
  constructor(tell: (message: PresenceMessage) => void) {
    this.#tell = tell
  }

  /** The IDs of the people who have received 1 revision of an alarm. `onShared` reports later changes. */
  of(key: string, alarmId: string): Readonly<Entry['people']> {
    const entry = this.#entry(key)
    entry.alarmId = alarmId
    return entry.people
  }

  add(receipt: Receipt, isShared: boolean): void {
    const [key, personId, device] = receipt
    const { people, shared, alarmId } = this.#entry(key)
    people[device] ??= new Set()
    if (people[device].has(personId)) return
    people[device].add(personId)
    if (!isShared) return
    shared.push(receipt)
    this.#untold.push(receipt)
    if (alarmId !== undefined) this.onShared(alarmId)
  }

  /** Each node forwards a receipt once, so it also reaches the nodes that have no link to its origin. */
  heard({ receipts = [] }: PresenceMessage): void {
    for (const receipt of receipts) this.add(receipt, true)
  }

  forget(key: string): void {
    this.#entries.delete(key)
  }

  flush(): void {
    for (const message of messagesOf(this.#untold)) this.#tell(message)
    this.#untold = []
  }

  /** The messages for a node whose link has opened. */
  all(): PresenceMessage[] {
    return messagesOf([...this.#entries.values()].flatMap(({ shared }) => shared))
  }

  /** Forgets the keys that 2 sweeps in a row find unused. A receipt may arrive before its alarm. */
  sweep(isUsed: (key: string, alarmId: string) => boolean): void {
    for (const [key, entry] of [...this.#entries]) {
      const isUnused = entry.alarmId === undefined || !isUsed(key, entry.alarmId)
      if (isUnused && entry.isUnused) this.#entries.delete(key)
      entry.isUnused = isUnused
    }
  }

  #entry(key: string): Entry {
    let entry = this.#entries.get(key)
    if (entry === undefined) {
      entry = { people: {}, shared: [] }
      this.#entries.set(key, entry)
    }
    return entry
  }
}

const messagesOf = (receipts: readonly Receipt[]): PresenceMessage[] =>
  Array.from({ length: Math.ceil(receipts.length / receiptsPerMessage) }, (_, n) => ({
    people: [],
    receipts: receipts.slice(n * receiptsPerMessage, (n + 1) * receiptsPerMessage),
  }))
