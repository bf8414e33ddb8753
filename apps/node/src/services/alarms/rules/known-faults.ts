/** The faults that each source has reported. They come from the stored alarms, and from this node's reports, which may still be in its spool. */
import { foldKey } from '@holdfast/api/contract/key-case'
import { wordsOf } from '@holdfast/api/contract/wording'
import { prepared } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { type Lru, lru } from '../../../platform/lru.ts'
import { subkeySeparator } from '../../../state/alarms/alarm.ts'
import { AlarmRows } from '../../../state/alarms/alarm-rows.ts'
import type { Directory, PersonRecord } from '../../../state/directory.ts'
import { messageKey } from '../../../state/keys.ts'
import type { Decision } from './decide.ts'
import { keyName } from './key-name.ts'
import type { Report } from './report.ts'
import type { Knowledge } from './wordings.ts'

const knownLimits = {
  /** Of 1 source. The least recently used is forgotten, so its next all-clear may ring as a new wording. */
  faults: 10_000,
  /** The latest alarms of a channel that are read after a start. */
  scan: 10_000,
  /** Of a report that is kept in memory. */
  textLength: 2000,
} as const

interface Fault {
  name: string
  /** Of this node's latest report. */
  body?: string
  /** Of its latest report. */
  senderKey?: string | undefined
  /** The channels in which it has rung, by ID. */
  channels: Map<string, FaultChannel>
}

export interface FaultChannel {
  id: string
  /** Of the fault's latest stored alarm. */
  alarmId?: string
  /** A rule has chosen it. */
  isRouted: boolean
  /** This node has sent a report there since its last all-clear. The report may not be stored yet. */
  awaitsAllClear: boolean
}

export interface KnownFaultsOptions {
  directory: Directory
  db: Database.Database
  /** The report that a stored message shows. */
  reportOf: (body: string, clientId: string) => Pick<Report, 'text' | 'envelopeLength'>
}

export class KnownFaults {
  readonly reportOf: KnownFaultsOptions['reportOf']
  readonly #o: KnownFaultsOptions
  /** By program ID. */
  readonly #sources = new Map<string, SourceFaults>()

  constructor(options: KnownFaultsOptions) {
    this.reportOf = options.reportOf
    this.#o = options
  }

  of(program: PersonRecord): SourceFaults {
    return this.#sources.getOrInsertComputed(program.id, () => new SourceFaults(this.#o, program))
  }
}

export class SourceFaults implements Knowledge {
  readonly #o: KnownFaultsOptions
  readonly #program: Pick<PersonRecord, 'id' | 'no'>
  /** By folded name. */
  readonly #faults: Lru<string, Fault> = lru(knownLimits.faults)
  /** The words of their names. */
  readonly #names: Lru<string, true> = lru(knownLimits.faults)
  readonly #bySenderKey: Lru<string, Fault> = lru(knownLimits.faults)
  /** By channel number, the sequence of the last alarm that was read. */
  readonly #readUpTo = new Map<number, number>()

  constructor(options: KnownFaultsOptions, { id, no }: PersonRecord) {
    this.#o = options
    this.#program = { id, no }
  }

  /** @param channels by ID */
  onRing({ key, fault: { senderKey, routed } }: Decision, body: string, channels: readonly string[]): void {
    if (key === undefined) return
    const fault = this.#add(key.name, senderKey)
    // A slice would keep a whole mail in memory.
    fault.body = Buffer.from(body.slice(0, knownLimits.textLength)).toString()
    for (const id of channels) addChannel(fault, id, routed === true).awaitsAllClear = true
  }

  /** @param channels by ID */
  onAllClear({ key }: Decision, channels: readonly string[]): void {
    for (const each of key ? this.channelsOf(key.name) : [])
      if (channels.includes(each.id)) each.awaitsAllClear = false
  }

  isConfirmed(wordingId: string): boolean {
    return this.#o.directory.wordings.has(this.#program.id, wordingId)
  }

  hasName(words: string): boolean {
    if (!this.#names.has(words)) this.#readStored()
    return this.#names.get(words) === true
  }

  reportsOf(name: string): string[] {
    const fault = this.#find(name)
    const rows = AlarmRows.of(this.#o.db)
    const stored = [...(fault?.channels.values() ?? [])].flatMap(({ alarmId }) => {
      const alarm = alarmId === undefined ? undefined : rows.get(alarmId)
      const message = alarm && rows.message(alarm.channelNo, alarm.textSeq ?? alarm.seq)
      const report = message && this.#o.reportOf(message.body, message.clientId)
      return report ? report.text.slice(report.envelopeLength) : []
    })
    return fault?.body === undefined ? stored : [fault.body, ...stored]
  }

  nameOf(senderKey: string): string | undefined {
    this.#readStored()
    const fault = this.#bySenderKey.get(senderKey)
    // Another of the sender's faults may have got the same name since.
    return fault?.senderKey === senderKey ? fault.name : undefined
  }

  /** The channels in which a fault has rung. */
  channelsOf(name: string): FaultChannel[] {
    return [...(this.#find(name)?.channels.values() ?? [])]
  }

  #find(name: string): Fault | undefined {
    this.#readStored()
    return this.#faults.get(foldKey(keyName(name)))
  }

  #add(name: string, senderKey: string | undefined): Fault {
    const key = foldKey(keyName(name))
    let fault = this.#faults.get(key)
    if (fault === undefined) {
      fault = { name, channels: new Map() }
      this.#faults.set(key, fault)
      this.#names.set(wordsOf(name).join(' '), true)
    }
    fault.senderKey = senderKey
    if (senderKey !== undefined) this.#bySenderKey.set(senderKey, fault)
    return fault
  }

  /** Reads only the alarms that were stored since the last call. An event has no name. */
  #readStored(): void {
    const { directory, db } = this.#o
    const sql = `SELECT a.id, a.seq, iif(a.senderNo = :sender AND a.fault ->> 'event' IS NULL, a.alarmKey) AS alarmKey,
        iif(a.senderNo = :sender, (SELECT data ->> '$.fault.senderKey' FROM message WHERE key = :base + a.seq)) AS senderKey,
        iif(a.senderNo = :sender, (SELECT data ->> '$.fault.routed' FROM message WHERE key = :base + a.seq)) AS routed
      FROM alarm a WHERE a.channelNo = +:channel AND a.seq > +:after ORDER BY a.seq DESC LIMIT ${knownLimits.scan}`
    for (const { id: channel, no } of directory.channelsOf(this.#program.no)) {
      const range = {
        sender: this.#program.no,
        channel: no,
        base: messageKey(no, 0),
        after: this.#readUpTo.get(no) ?? 0,
      }
      const rows = prepared(db, sql).all(range) as StoredFault[]
      for (const { id, seq, alarmKey, senderKey, routed } of rows.reverse()) {
        this.#readUpTo.set(no, seq)
        const [name] = alarmKey?.split(subkeySeparator, 1) ?? []
        if (name) addChannel(this.#add(name, senderKey ?? undefined), channel, routed === 1).alarmId = id
      }
    }
  }
}

function addChannel({ channels }: Fault, id: string, isRouted: boolean): FaultChannel {
  const channel = channels.getOrInsert(id, { id, isRouted, awaitsAllClear: false })
  channel.isRouted ||= isRouted
  return channel
}

interface StoredFault {
  id: string
  seq: number
  alarmKey: string | null
  senderKey: string | null
  routed: 1 | null
}
