import type { Acknowledgement, Alarm, AlarmSource, AlarmStore } from './alarm.ts'

/** An in-memory store on top of a read-only source: the alarms as they will be once the core has applied a site's queue. */
export class AlarmOverlay implements AlarmStore {
  /** The alarms that were opened or changed here, by ID. */
  readonly alarms = new Map<string, Alarm>()
  /** The acknowledgements that were added here, by alarm ID and person number. */
  readonly added = new Map<string, Map<number, Acknowledgement>>()
  readonly #recipients = new Map<string, readonly number[]>()
  readonly #base: AlarmSource

  constructor(base: AlarmSource) {
    this.#base = base
  }

  get(id: string): Alarm | undefined {
    return this.alarms.get(id) ?? this.#base.get(id)
  }

  openOf(channelNo: number, senderNo: number): Alarm[] {
    return this.#merged(this.#base.openOf(channelNo, senderNo)).filter(
      (alarm) => alarm.channelNo === channelNo && alarm.senderNo === senderNo && alarm.closed === null,
    )
  }

  escalationsOf(id: string): Alarm[] {
    return this.#merged(this.#base.escalationsOf(id)).filter((alarm) => alarm.escalates === id)
  }

  recipients(id: string): readonly number[] {
    return this.#recipients.get(id) ?? this.#base.recipients(id)
  }

  hasAcknowledged(id: string, personNo: number): boolean {
    return this.added.get(id)?.has(personNo) === true || this.#base.hasAcknowledged(id, personNo)
  }

  countAcknowledged(id: string): number {
    return (this.added.get(id)?.size ?? 0) + this.#base.countAcknowledged(id)
  }

  create(alarm: Alarm, recipients: readonly number[]): void {
    this.alarms.set(alarm.id, alarm)
    this.#recipients.set(alarm.id, recipients)
  }

  update(alarm: Alarm): void {
    this.alarms.set(alarm.id, alarm)
  }

  addAcknowledgement({ id }: Alarm, acknowledgement: Acknowledgement): void {
    const added = this.added.get(id) ?? new Map<number, Acknowledgement>()
    this.added.set(id, added.set(acknowledgement.personNo, acknowledgement))
  }

  /** Stored alarms keep their order; those opened here follow. */
  #merged(stored: readonly Alarm[]): Alarm[] {
    return [...new Map([...stored.map((alarm) => [alarm.id, alarm] as const), ...this.alarms]).values()]
  }
}
