/** Tells the timeline which connections of this process an alarm has rung, and asks them for receipts. */
import { type AlarmView, alarmId } from '@holdfast/api/contract/alarm-state'
import type { Clock } from '../platform/clock.ts'
import { Pongs } from '../platform/pongs.ts'
import type { AlarmBoard, BoardAlarm, BoardListener } from '../services/alarms/runtime/alarm-board.ts'
import type { AlarmFeed, AlarmListener, RingCause } from '../services/alarms/runtime/alarm-feed.ts'
import type { Confirmer, Deliveries } from '../services/alarms/runtime/routing/deliveries.ts'
import { receiptKey } from '../services/alarms/runtime/routing/hearing.ts'
import type { RingKind, TimelineRecorder } from '../services/alarms/timeline/recorder.ts'
import { helpId } from '../state/alarms/alarm.ts'
import { mayManage } from '../state/alarms/alarm-view.ts'
import type { Directory } from '../state/directory.ts'
import { framedAlarm } from './alarm-frames.ts'
import type { Connection } from './connection.ts'
import type { FanOut } from './fan-out.ts'

interface ConnectionRingsOptions {
  directory: Directory
  clock: Pick<Clock, 'monotonic'>
  liveAlarms: Pick<AlarmBoard, 'get'>
  alarmFeed: AlarmFeed
  fanOut: Pick<FanOut, 'ofPeople' | 'ofChannel' | 'inOrder'>
  timeline: Pick<TimelineRecorder, 'sent'>
  deliveries: Pick<Deliveries, 'written'>
}

const deviceOf = ({ client }: Connection) => (client.startsWith('holdfast-cli/') ? 'terminal' : 'browser')
const canSound = (connection: Connection): boolean => !connection.silent && connection.keepsUp()

export class ConnectionRings implements AlarmListener {
  readonly #o: ConnectionRingsOptions
  readonly #confirmers = new WeakMap<Connection, Confirmer>()

  constructor(options: ConnectionRingsOptions) {
    this.#o = options
    options.alarmFeed.listen(this)
  }

  /** The page of the sender or a manager rings for each new request for help. */
  readonly helpRequests: BoardListener = {
    changed: ({ alarm }, previous) => {
      const { directory, fanOut, timeline } = this.#o
      const known = new Set(previous?.alarm.help.map(helpId))
      const added = alarm.help.filter((each) => !known.has(helpId(each)))
      for (const connection of added.length === 0 ? [] : fanOut.ofChannel(alarm.channelNo)) {
        const { personNo } = connection
        const isTold =
          mayManage(directory, alarm, personNo) && added.some((each) => each.personNo !== personNo)
        if (isTold && canSound(connection)) timeline.sent(alarm.id, personNo, deviceOf(connection), 'help')
      }
    },
    acknowledged() {},
  }

  asked(id: string, personNos: readonly number[]): void {
    this.#sentToPeople(id, personNos, 'new')
  }

  ring(personNo: number, alarms: readonly AlarmView[], cause: RingCause): void {
    const alarm = framedAlarm(alarms)
    if (alarm !== undefined && cause !== 'asked') this.#sentToPeople(alarmId(alarm), [personNo], 'again')
  }

  ended(): void {}

  /** A tab that has connected, or has got its sound back, rings for all alarms that wait for its user. */
  sounding(connection: Connection): void {
    const { alarmFeed, liveAlarms } = this.#o
    for (const id of alarmFeed.waitingIds(connection.personNo)) {
      const current = liveAlarms.get(id)
      if (current) this.#sent(current, [connection], 'again')
    }
  }

  #sentToPeople(id: string, personNos: readonly number[], kind: RingKind): void {
    const current = this.#o.liveAlarms.get(id)
    if (current) this.#sent(current, [...this.#o.fanOut.ofPeople(current.alarm.channelNo, personNos)], kind)
  }

  #sent({ alarm }: BoardAlarm, connections: readonly Connection[], kind: RingKind): void {
    const { fanOut, timeline, deliveries } = this.#o
    const sounding = connections.filter(canSound)
    for (const each of sounding) timeline.sent(alarm.id, each.personNo, deviceOf(each), kind)
    // The request for a receipt must not overtake the alarm's frame.
    fanOut.inOrder(alarm.channelNo, sounding, (connection) => {
      const confirmer = this.#confirmers.getOrInsertComputed(connection, () => this.#confirmerOf(connection))
      const { personNo } = connection
      deliveries.written(confirmer, {
        alarmId: alarm.id,
        key: receiptKey(alarm),
        personNo,
        device: deviceOf(connection),
      })
    })
  }

  /** A browser answers pings for a frozen page too, so a page is probed. */
  #confirmerOf(connection: Connection): Confirmer {
    const { probe, socket } = connection
    if (probe === null) return new Pongs(socket)
    return {
      confirm: (onConfirmed) => connection.closed || probe.confirm(this.#o.clock.monotonic(), onConfirmed),
    }
  }
}
