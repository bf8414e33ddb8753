import type { WireRecord } from '../../../../edge/link/protocol.ts'
import { acknowledgementOf } from '../../../../state/alarms/alarm.ts'
import type { Change, Feed } from './feed.ts'

/** A channel's first copy has its open alarms and this many of its newest. Records precede entries, so more would delay messages. */
export const copiedAlarms = 20

type AlarmKind = 'alarm' | 'alarm_recipients' | 'acknowledgement'
export const isAlarmKind = (kind: Change['kind']): kind is AlarmKind =>
  kind === 'alarm' || kind === 'alarm_recipients' || kind === 'acknowledgement'

/** Selects the alarm records for one edge node: those of the channels that it replicates. */
export class AlarmRecords {
  readonly #feed: Feed
  readonly #hasChannel: (channelNo: number) => boolean

  constructor(feed: Feed, hasChannel: (channelNo: number) => boolean) {
    this.#feed = feed
    this.#hasChannel = hasChannel
  }

  /** The records for the first copy of a channel, whose entries start at `fromSeq`. */
  allOf(channelNo: number, fromSeq: number): Change[] {
    const { alarms } = this.#feed
    const copied = [...alarms.openIn(channelNo), ...alarms.newest(channelNo, fromSeq, copiedAlarms)]
    return [...new Set(copied.map(({ id }) => id))].flatMap((id): Change[] => [
      { kind: 'alarm_recipients', id },
      { kind: 'alarm', id },
      ...alarms
        .acknowledgements(id)
        .map(({ personNo }): Change => ({ kind: 'acknowledgement', id: `${personNo} ${id}` })),
    ])
  }

  /** A removed alarm needs no record: the edge node removes it when the channel's floor passes it. */
  records(kind: AlarmKind, id: string): WireRecord[] {
    const alarm = this.#feed.alarms.get(kind === 'acknowledgement' ? acknowledgementOf(id).alarmId : id)
    const record = alarm !== undefined && this.#hasChannel(alarm.channelNo) && this.#feed.record(kind, id)
    return record ? [record] : []
  }
}
