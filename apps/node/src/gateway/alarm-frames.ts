/**
 * Sends `alarm` frames. Only a few events go to a whole channel, so that the number of frames is linear in the recipients. Clients
 * expect to be able to answer these alarms, so unstored ones have a frame of their own (unstored-frames.ts).
 */
import type { AlarmFrame, AlarmView } from '@holdfast/api/contract/alarm-state'
import type { Clock } from '../platform/clock.ts'
import type { AlarmBoard, BoardAlarm, BoardListener } from '../services/alarms/runtime/alarm-board.ts'
import type { RingCause } from '../services/alarms/runtime/alarm-feed.ts'
import type { Directory } from '../state/directory.ts'
import { type Connection, textFrame } from './connection.ts'
import type { FanOut } from './fan-out.ts'

/** The sender and the managers get an alarm's counts at most this often. */
const countsEveryMs = 1000

export interface AlarmFramesOptions {
  board: Pick<AlarmBoard, 'viewFor' | 'personalFields'>
  fanOut: Pick<FanOut, 'inOrder' | 'ofChannel' | 'ofPeople'>
  directory: Directory
  clock: Pick<Clock, 'monotonic'>
}

export class AlarmFrames implements BoardListener {
  readonly #o: AlarmFramesOptions
  /** Alarms whose counts have changed since their last frame, by ID. */
  readonly #counted = new Map<string, BoardAlarm>()
  #countsAt = Number.NEGATIVE_INFINITY

  constructor(options: AlarmFramesOptions) {
    this.#o = options
  }

  changed(current: BoardAlarm, previous: BoardAlarm | undefined): void {
    if (current.unstored) return
    const { id, channelNo } = current.alarm
    if (previous === undefined || publicState(previous) !== publicState(current)) {
      this.#counted.delete(id)
      this.#send(current, this.#o.fanOut.ofChannel(channelNo))
      return
    }
    const [now, before] = [helpers(current), helpers(previous)]
    const people = new Set([...now.keys(), ...before.keys()].filter((no) => now.get(no) !== before.get(no)))
    if (current.recipients !== previous.recipients)
      for (const personNo of current.recipients) if (!previous.recipients.has(personNo)) people.add(personNo)
    for (const personNo of previous.acknowledged)
      if (!current.acknowledged.has(personNo)) people.add(personNo)
    if (people.size > 0) this.#send(current, this.#o.fanOut.ofPeople(channelNo, people))
    const hasNewCounts =
      current.alarm.grouped !== previous.alarm.grouped || current.recipients.size !== previous.recipients.size
    if (hasNewCounts || people.size > 0 || this.#counted.has(id)) this.#counted.set(id, current)
  }

  acknowledged(current: BoardAlarm, personNo: number): void {
    if (current.unstored) return
    this.#send(current, this.#o.fanOut.ofPeople(current.alarm.channelNo, [personNo]))
    this.#counted.set(current.alarm.id, current)
  }

  ring(personNo: number, alarms: readonly AlarmView[], cause: RingCause): void {
    const { fanOut, directory } = this.#o
    const alarm = framedAlarm(alarms)
    const channel = alarm && directory.channels.get(alarm.channel)
    if (alarm === undefined || channel === undefined) return
    let frame: Buffer | undefined
    fanOut.inOrder(channel.no, fanOut.ofPeople(channel.no, [personNo]), (connection) => {
      frame ??= frameOf({ t: 'alarm', alarm, ring: true, ...(cause === 'reminder' && { reminder: true }) })
      connection.sendFrame(frame)
    })
  }

  sendCountsIfDue(): void {
    const { fanOut, directory, clock } = this.#o
    if (this.#counted.size === 0 || clock.monotonic() - this.#countsAt < countsEveryMs) return
    this.#countsAt = clock.monotonic()
    for (const current of this.#counted.values()) {
      const { channelNo, senderNo } = current.alarm
      const people = new Set([senderNo])
      for (const [personNo, { role }] of directory.channelsByNo.get(channelNo)?.members ?? [])
        if (role === 'manager') people.add(personNo)
      this.#send(current, fanOut.ofPeople(channelNo, people))
    }
    this.#counted.clear()
  }

  /** Builds the frame once for each distinct view. */
  #send(current: BoardAlarm, connections: Iterable<Connection>): void {
    const { board, fanOut } = this.#o
    const frames = new Map<string, Buffer>()
    fanOut.inOrder(current.alarm.channelNo, connections, (connection) => {
      const own = board.personalFields(current, connection.personNo)
      if (own === null) return
      const variant = `${own.mine} ${own.canManage} ${own.needsHelp} ${own.text === ''} ${own.helpTakenBy} ${own.standby} ${own.canClear} ${own.shelveKey} ${own.seenSafeBy} ${own.actions}`
      const alarm = frames.has(variant) ? null : board.viewFor(current, connection.personNo)
      if (alarm !== null) frames.set(variant, frameOf({ t: 'alarm', alarm }))
      const frame = frames.get(variant)
      if (frame !== undefined) connection.sendFrame(frame)
    })
  }
}

/** In a repeat, one frame stands for all of the user's alarms: the oldest urgent one, or else the oldest. */
export function framedAlarm(alarms: readonly AlarmView[]): AlarmView | undefined {
  const stored = alarms.filter(({ unstored }) => !unstored)
  return stored.find(({ priority }) => priority === 'urgent') ?? stored[0]
}

const frameOf = (frame: AlarmFrame): Buffer => textFrame(JSON.stringify(frame))

/** By recipient: the person who has taken their request for help, or who has marked them as safe. */
const helpers = ({ alarm }: BoardAlarm): Map<number, string> =>
  new Map([
    ...alarm.help.map(({ personNo, takenBy }) => [personNo, `help ${takenBy}`] as const),
    ...alarm.seenSafe.map(({ personNo, by }) => [personNo, `safe ${by}`] as const),
  ])

/** A change of this value goes to every member of the channel. */
const publicState = ({ alarm, text, earlierTexts, files, routing }: BoardAlarm): string =>
  JSON.stringify([
    alarm.seq,
    alarm.step,
    alarm.escalatedEarly?.step,
    alarm.handedBack?.id,
    alarm.taken?.personNo,
    alarm.closed?.reason,
    alarm.revision,
    alarm.clearedAt,
    alarm.state,
    alarm.fault?.roleAnswers,
    alarm.fault?.joined?.at(-1)?.message,
    routing.isHeard,
    earlierTexts,
    routing.onDuty,
    routing.spared,
    routing.needed && [...routing.needed],
    routing.silencedUntil,
    text,
    files.map(({ id }) => id),
  ])
