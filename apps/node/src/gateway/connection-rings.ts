/** Tells the timeline which connections of this process an alarm has rung. */
import { type AlarmView, alarmId } from '@holdfast/api/contract/alarm-state'
import type { AlarmBoard } from '../services/alarms/runtime/alarm-board.ts'
import type { AlarmFeed, AlarmListener, RingCause } from '../services/alarms/runtime/alarm-feed.ts'
import type { RingKind, TimelineRecorder } from '../services/alarms/timeline/recorder.ts'
import { framedAlarm } from './alarm-frames.ts'
import type { Connection } from './connection.ts'
import type { FanOut } from './fan-out.ts'

interface ConnectionRingsOptions {
  liveAlarms: Pick<AlarmBoard, 'get'>
  alarmFeed: AlarmFeed
  fanOut: Pick<FanOut, 'ofPeople'>
  timeline: Pick<TimelineRecorder, 'sent'>
}

export class ConnectionRings implements AlarmListener {
  readonly #o: ConnectionRingsOptions

  constructor(options: ConnectionRingsOptions) {
    this.#o = options
    options.alarmFeed.listen(this)
  }

  asked(id: string, personNos: readonly number[]): void {
    this.#sent(id, personNos, 'new')
  }

  ring(personNo: number, alarms: readonly AlarmView[], cause: RingCause): void {
    const alarm = framedAlarm(alarms)
    if (alarm !== undefined && cause !== 'asked') this.#sent(alarmId(alarm), [personNo], 'again')
  }

  ended(): void {}

  /** A tab that has connected, or has got its sound back, rings for all alarms that wait for its user. */
  sounding(connection: Connection): void {
    for (const id of this.#o.alarmFeed.waitingIds(connection.personNo)) this.#sentTo(connection, id, 'again')
  }

  #sent(id: string, personNos: readonly number[], kind: RingKind): void {
    const { liveAlarms, fanOut } = this.#o
    for (const connection of fanOut.ofPeople(liveAlarms.get(id)?.alarm.channelNo ?? 0, personNos))
      this.#sentTo(connection, id, kind)
  }

  #sentTo(connection: Connection, id: string, kind: RingKind): void {
    const device = connection.client.startsWith('holdfast-cli/') ? 'terminal' : 'browser'
    if (!connection.silent && connection.keepsUp())
      this.#o.timeline.sent(id, connection.personNo, device, kind)
  }
}
