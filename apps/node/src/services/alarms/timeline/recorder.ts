/** Collects this process's observations in memory. Its methods run on the delivery path, so they only append. */

import type { RungDevice, TimelineDetails, TimelineKind } from '@holdfast/api/contract/alarm-timeline'
import type { Clock } from '../../../platform/clock.ts'
import { lru } from '../../../platform/lru.ts'
import { spanOf, type TimelineRecord } from '../../../state/alarms/timeline-spans.ts'

const recorderLimits = {
  /** Rings within this time share a span, and so its time. */
  spanMs: 100,
  /** Without a ring for this long, a delivery is over. */
  pauseMs: 20,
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
  /** The one that was used last. A roll call adds thousands of people to it in a row. */
  #latest: TimelineRecord | undefined
  #lastRingAt = 0
  /** By alarm ID and device, the time of each person's latest ring. */
  readonly #rung = lru<string, Partial<Record<RungDevice, Map<number, number>>>>(recorderLimits.alarms)

  constructor(clock: Pick<Clock, 'now'>, isOn = true) {
    this.isOn = isOn
    this.#clock = clock
  }

  /** This process has written the alarm to a device of the person. */
  sent(id: string, personNo: number, device: RungDevice, kind: RingKind): void {
    if (!this.isOn) return
    const isRepeat = kind === 'again' && this.#rung.get(id)?.[device]?.has(personNo)
    const reason = kind === 'help' ? kind : isRepeat ? 'repeat' : undefined
    this.#add(this.#openRecord(id, 'sent', device, reason), personNo)
  }

  /** A device of the person has confirmed that it has the alarm. */
  delivered(id: string, personNo: number, device: RungDevice): void {
    if (this.isOn) this.#add(this.#openRecord(id, 'delivered', device, undefined), personNo)
  }

  /** The person's pager has put the alarm into its backlog. */
  deferred(id: string, personNo: number): void {
    if (this.isOn) this.#add(this.#openRecord(id, 'skipped', 'pager', 'backlog'), personNo)
  }

  note(id: string, facts: TimelineKind & TimelineDetails, at: number, people: readonly number[] = []): void {
    if (!this.isOn) return
    const { event, reason, ...details } = facts
    const detail = reason === null ? details : { ...details, reason }
    this.#records.push({ alarm: id, event, detail, spans: [spanOf(at, people)] })
  }

  /** Whether this process has rung the person from this time on, and `take` has returned that ring. */
  hasRung(id: string, personNo: number, since: number): boolean {
    const { pager, browser, terminal } = this.#rung.get(id) ?? {}
    const at = Math.max(pager?.get(personNo) ?? 0, browser?.get(personNo) ?? 0, terminal?.get(personNo) ?? 0)
    return at >= Math.floor(since)
  }

  /** Whether a delivery to many people is in progress. */
  get isBusy(): boolean {
    return Math.abs(this.#clock.now() - this.#lastRingAt) < recorderLimits.pauseMs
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
    this.#latest = undefined
    for (const { alarm, event, detail, spans } of records) {
      if (event !== 'sent' || detail.reason === 'help' || detail.device === undefined) continue
      const rung = this.#rungBy(alarm, detail.device)
      for (const [at, , , people] of spans) for (const personNo of people) rung.set(personNo, at)
    }
    return records
  }

  #rungBy(id: string, device: RungDevice): Map<number, number> {
    let devices = this.#rung.get(id)
    if (devices === undefined) {
      devices = {}
      this.#rung.set(id, devices)
    }
    devices[device] ??= new Map()
    return devices[device]
  }

  #add({ spans }: TimelineRecord, personNo: number): void {
    const now = this.#clock.now()
    this.#lastRingAt = now
    const span = spans.at(-1)
    if (span !== undefined && Math.abs(now - span[0]) < recorderLimits.spanMs) span[3].push(personNo)
    else spans.push(spanOf(now, [personNo]))
  }

  #openRecord(
    id: string,
    event: 'sent' | 'delivered' | 'skipped',
    device: RungDevice,
    reason: string | undefined,
  ): TimelineRecord {
    const latest = this.#latest
    const isSameKind = (each: TimelineRecord) =>
      each.event === event && each.detail.device === device && each.detail.reason === reason
    if (latest?.alarm === id && isSameKind(latest)) return latest
    const records = this.#open.get(id) ?? []
    this.#latest = records.find(isSameKind)
    if (this.#latest !== undefined) return this.#latest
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
