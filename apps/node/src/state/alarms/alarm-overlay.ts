import { foldKey, isSameKey } from '@holdfast/api/contract/key-case'
import {
  type Acknowledgement,
  type Alarm,
  type AlarmSource,
  type AlarmStore,
  type Collector,
  isCollector,
  isUnderKey,
  type Origin,
  subkeySeparator,
} from './alarm.ts'

/** An in-memory store on top of a read-only source: the alarms as they will be once the core has applied a site's queue. */
export class AlarmOverlay implements AlarmStore {
  /** The alarms that were opened or changed here, by ID. */
  readonly alarms = new Map<string, Alarm>()
  /** The acknowledgements that were added here, by alarm ID and person number. */
  readonly added = new Map<string, Map<number, Acknowledgement>>()
  /** By alarm ID: the people whose stored acknowledgements no longer count. */
  readonly #removed = new Map<string, Set<number> | 'all'>()
  readonly #recipients = new Map<string, readonly number[]>()
  /** IDs by origin, key, digest and original, so that replaying a long queue takes linear time. */
  readonly #index = new Map<string, Set<string>>()
  readonly #base: AlarmSource

  constructor(base: AlarmSource) {
    this.#base = base
  }

  get(id: string): Alarm | undefined {
    return this.alarms.get(id) ?? this.#base.get(id)
  }

  openOf(channelNo: number, senderNo: number): Alarm[] {
    return this.#merged(this.#base.openOf(channelNo, senderNo), term({ channelNo, senderNo })).filter(isOpen)
  }

  countOpen({ channelNo, senderNo }: Origin): number {
    return this.openOf(channelNo, senderNo).length
  }

  openWithDigest(origin: Origin, digest: string): Alarm | undefined {
    const stored = this.#base.openWithDigest(origin, digest)
    return this.#merged(stored ? [stored] : [], term(origin, digest)).findLast(
      (alarm) => isOpen(alarm) && alarm.alarmKey === null && alarm.digest === digest,
    )
  }

  latestWithKey(origin: Origin, key: string): Alarm | undefined {
    const queued = this.#merged([], keyTerm(origin, key)).findLast(
      ({ seq, alarmKey }) => seq === 0 && isSameKey(alarmKey, key),
    )
    return queued ?? this.get(this.#base.latestWithKey(origin, key)?.id ?? '')
  }

  openCollector(origin: Origin, kind: Collector): Alarm | undefined {
    const stored = this.#base.openCollector(origin, kind)
    return this.#merged(stored ? [stored] : [], term(origin, kind)).findLast(isOpen)
  }

  unclearedWithKey(origin: Origin, key: string): Alarm[] {
    return this.#merged(this.#base.unclearedWithKey(origin, key), keyTerm(origin, key)).filter(
      ({ alarmKey, clearedAt }) => clearedAt === null && isUnderKey(alarmKey, key),
    )
  }

  escalationsOf(id: string, state: 'all' | 'open' = 'all'): Alarm[] {
    return this.#merged(this.#base.escalationsOf(id, state), id).filter(
      (alarm) => state === 'all' || isOpen(alarm),
    )
  }

  positionOf(origin: Origin, clientId: string): number | undefined {
    return this.#base.positionOf(origin, clientId)
  }

  recipients(id: string): readonly number[] {
    return this.#recipients.get(id) ?? this.#base.recipients(id)
  }

  acknowledgements(id: string): Acknowledgement[] {
    const queued = this.added.get(id)?.values() ?? []
    const stored = this.#base.acknowledgements(id).filter(({ personNo }) => !this.#isRemoved(id, personNo))
    return [...new Map([...queued, ...stored].map((each) => [each.personNo, each])).values()]
  }

  hasAcknowledged(id: string, personNo: number): boolean {
    if (this.added.get(id)?.has(personNo)) return true
    return !this.#isRemoved(id, personNo) && this.#base.hasAcknowledged(id, personNo)
  }

  countAcknowledged(id: string): number {
    if (this.#removed.has(id)) return this.acknowledgements(id).length
    return (this.added.get(id)?.size ?? 0) + this.#base.countAcknowledged(id)
  }

  create(alarm: Alarm, recipients: readonly number[]): void {
    this.update(alarm)
    this.setRecipients(alarm.id, recipients)
  }

  update(alarm: Alarm): void {
    const { id, alarmKey, digest, escalates } = alarm
    this.alarms.set(id, alarm)
    const content = alarmKey === null ? term(alarm, digest ?? '') : keyTerm(alarm, alarmKey)
    const collectors = (['roll-call', 'summary'] as const).filter((kind) => isCollector(alarm, kind))
    for (const each of [term(alarm), escalates ?? content, ...collectors.map((kind) => term(alarm, kind))])
      this.#index.set(each, (this.#index.get(each) ?? new Set<string>()).add(id))
  }

  setRecipients(id: string, recipients: readonly number[]): void {
    this.#recipients.set(id, recipients)
  }

  addAcknowledgement({ id }: Alarm, acknowledgement: Acknowledgement): void {
    if (this.hasAcknowledged(id, acknowledgement.personNo)) return
    const added = this.added.get(id) ?? new Map<number, Acknowledgement>()
    this.added.set(id, added.set(acknowledgement.personNo, acknowledgement))
  }

  removeAcknowledgements(id: string, personNo?: number): void {
    const removed = this.#removed.get(id) ?? new Set<number>()
    if (personNo === undefined) this.added.delete(id)
    else this.added.get(id)?.delete(personNo)
    this.#removed.set(id, personNo === undefined || removed === 'all' ? 'all' : removed.add(personNo))
  }

  #isRemoved(id: string, personNo: number): boolean {
    const removed = this.#removed.get(id)
    return removed === 'all' || removed?.has(personNo) === true
  }

  /** Stored alarms keep their order; those opened here follow. */
  #merged(stored: readonly Alarm[], indexTerm: string): Alarm[] {
    const byId = new Map(stored.map((alarm) => [alarm.id, alarm]))
    const ids = new Set([...byId.keys(), ...(this.#index.get(indexTerm) ?? [])])
    return [...ids].flatMap((id) => this.alarms.get(id) ?? byId.get(id) ?? [])
  }
}

const isOpen = ({ closed }: Alarm): boolean => closed === null
const term = ({ channelNo, senderNo }: Origin, detail = ''): string => `${channelNo} ${senderNo} ${detail}`
const keyTerm = (origin: Origin, key: string): string =>
  term(origin, `key ${foldKey(key).split(subkeySeparator)[0]}`)
