/** Collects this process's observations in memory. Its methods run on the delivery path, so they only append. */
import type { RungDevice, TimelineDetails, TimelineKind } from '@holdfast/api/contract/alarm-timeline'
import type { Clock } from '../../../platform/clock.ts'
import { spanOf, type TimelineRecord } from '../../../state/alarms/timeline-spans.ts'

const recorderLimits = {
  /** Rings within this time share a span, and so its time. */
  spanMs: 100,
  /** The alarms whose rung people are remembered. A forgotten person's next ring does not count as a repeat. */
  alarms: 20_000,
} as const

/** `again`: the alarm's content is not new to the device. `help`: it announces requests for help to a manager. */
export type RingKind = 'new' | 'again' | 'help'

export class TimelineRecorder {
  /** Only the benchmark turns recording off. */
  readonly isOn: boolean
  /** Is told the message that a spooled report has become. */
  onStored: (id: string, messageId: string) => void = () => {}
  readonly #clock: Pick<Clock, 'now'>
  #records: TimelineRecord[] = []
  /** Those of them that collect people one by one, by alarm ID. */
  readonly #open = new Map<string, TimelineRecord[]>()
  /** By alarm ID and device, the time of each person's latest ring. */
  readonly #rung = new Map<string, Partial<Record<RungDevice, Map<number, number>>>>()

  constructor(clock: Pick<Clock, 'now'>, isOn = true) {
    this.isOn = isOn
    this.#clock = clock
  }

  /** This process has written the alarm to a device of the person. */
  sent(id: string, personNo: number, device: RungDevice, kind: RingKind): void {
    if (!this.isOn) return
    const now = Math.floor(this.#clock.now())
    const rung = this.#rungBy(id, device)
    const reason = kind === 'help' ? kind : kind === 'again' && rung.has(personNo) ? 'repeat' : undefined
    if (kind !== 'help') rung.set(personNo, now)
    this.#add(this.#openRecord(id, 'sent', device, reason), personNo, now)
  }

  /** The person's pager has put the alarm into its backlog. */
  deferred(id: string, personNo: number): void {
    if (this.isOn)
      this.#add(this.#openRecord(id, 'skipped', 'pager', 'backlog'), personNo, Math.floor(this.#clock.now()))
  }

  note(id: string, facts: TimelineKind & TimelineDetails, at: number, people: readonly number[] = []): void {
    if (!this.isOn) return
    const { event, reason, ...details } = facts
    const detail = reason === null ? details : { ...details, reason }
    this.#records.push({ alarm: id, event, detail, spans: [spanOf(at, people)] })
  }

  /** Whether this process has rung the person from this time on. */
  hasRung(id: string, personNo: number, since: number): boolean {
    const { pager, browser, terminal } = this.#rung.get(id) ?? {}
    return [pager, browser, terminal].some((people) => (people?.get(personNo) ?? -1) >= Math.floor(since))
  }

  /** The alarm has ended. */
  forget(id: string): void {
    this.#rung.delete(id)
  }

  /** Removes and returns the observations since the last call. */
  take(): TimelineRecord[] {
    const records = this.#records
    this.#records = []
    this.#open.clear()
    return records
  }

  #rungBy(id: string, device: RungDevice): Map<number, number> {
    let devices = this.#rung.get(id)
    if (devices === undefined) {
      devices = {}
      const [oldest = ''] = this.#rung.set(id, devices).keys()
      if (this.#rung.size > recorderLimits.alarms) this.#rung.delete(oldest)
    }
    devices[device] ??= new Map()
    return devices[device]
  }

  #add({ spans }: TimelineRecord, personNo: number, now: number): void {
    const span = spans.at(-1)
    if (span !== undefined && Math.abs(now - span[0]) < recorderLimits.spanMs) span[3].push(personNo)
    else spans.push(spanOf(now, [personNo]))
  }

  /** The reason determines the event. */
  #openRecord(
    id: string,
    event: 'sent' | 'skipped',
    device: RungDevice,
    reason: string | undefined,
  ): TimelineRecord {
    const records = this.#open.get(id) ?? []
    for (const record of records)
      if (record.detail.device === device && record.detail.reason === reason) return record
    const record: TimelineRecord = {
      alarm: id,
      event,
      detail: { device, ...(reason && { reason }) },
      spans: [],
    }
    this.#open.set(id, [...records, record])
    this.#records.push(record)
    return record
  }
}
