/** The active faults of each channel, sorted once per change for all users. See DESIGN.md. */
import {
  type ActiveFaultState,
  compareFaults,
  type FaultRank,
  faultStateOf,
} from '@holdfast/api/contract/fault-list'
import { heartbeatAlarmKey } from '@holdfast/api/contract/heartbeats'
import { limits } from '@holdfast/api/contract/limits'
import { priorities } from '@holdfast/api/contract/names'
import type { Clock } from '../../../../platform/clock.ts'
import { type Alarm, isDelayed } from '../../../../state/alarms/alarm.ts'
import type { AlarmRows } from '../../../../state/alarms/alarm-rows.ts'
import { alarmLimits, isWaiting, stateOf } from '../../../../state/alarms/alarm-states.ts'
import { firstTextSeq } from '../../../../state/alarms/alarm-view.ts'
import type { ChannelRecord } from '../../../../state/directory.ts'
import { matches, type Silence, subjectOf } from '../../../../state/duty/silences.ts'
import type { AlarmBoard } from '../alarm-board.ts'
import { isTakenFault, type ReopenOptions } from '../reopening/reopen-time.ts'

export interface ActiveFault extends FaultRank {
  readonly alarm: Alarm
  readonly faultState: ActiveFaultState
  readonly silence: Silence | undefined
}

export interface ChannelFaults {
  /** Sorted, and without the escalations. */
  readonly byState: Readonly<Record<ActiveFaultState, readonly ActiveFault[]>>
  readonly escalations: readonly ActiveFault[]
  /** A user whose history begins here or earlier can read them all. */
  readonly firstSeq: number
  /** The end of the next silence that may cover one of them. */
  readonly changesAt: number
}

export interface FaultIndexOptions extends ReopenOptions {
  clock: Pick<Clock, 'now'>
  liveAlarms: Pick<AlarmBoard, 'open' | 'overlay' | 'version' | 'watch'>
}

interface Channel {
  readonly waiting: Map<string, Alarm>
  /** Read at the first query, and again when `basis` has changed. */
  taken: { basis: string; alarms: Map<string, Alarm> } | null
  sorted: (ChannelFaults & { version: number }) | null
}

export class FaultIndex {
  readonly #o: FaultIndexOptions
  readonly #rows: AlarmRows
  /** By channel number. */
  readonly #channels = new Map<number, Channel>()

  /** Must be constructed before the board starts, which then reports the unacknowledged alarms. */
  constructor(options: FaultIndexOptions, rows: AlarmRows) {
    this.#o = options
    this.#rows = rows
    options.liveAlarms.watch((alarm) => {
      this.#put(alarm)
      if (alarm.escalates === null && alarm.step > 0 && alarm.closed !== null)
        for (const escalation of options.liveAlarms.overlay.escalationsOf(alarm.id)) this.#put(escalation)
    })
  }

  /** To be called when stored rows have been replaced without a change of each. */
  reset(): void {
    for (const channel of this.#channels.values()) channel.taken = null
  }

  of(record: ChannelRecord): ChannelFaults {
    const { clock, directory, liveAlarms } = this.#o
    const channel = this.#channel(record.no)
    const { clearing } = directory.settings.get(`alarms.policy.${record.id}`)
    const basis = `${record.id} ${record.floor} ${record.archivedAt} ${clearing?.since}`
    if (channel.taken?.basis !== basis) {
      channel.taken = { basis, alarms: this.#readTaken(record) }
      channel.sorted = null
    }
    const { version } = liveAlarms
    if (channel.sorted?.version !== version || channel.sorted.changesAt <= clock.now()) {
      // An alarm without a stored state may have been replaced by a newer one.
      const taken = [...channel.taken.alarms.values()].filter(
        (alarm) => alarm.state !== null || this.#isTaken(alarm),
      )
      channel.sorted = { ...this.#sort([...channel.waiting.values(), ...taken]), version }
    }
    return channel.sorted
  }

  /** Call `of` for its channel first. */
  has({ id, channelNo }: Alarm): boolean {
    const { waiting, taken } = this.#channel(channelNo)
    const alarm = taken?.alarms.get(id)
    return waiting.has(id) || (alarm !== undefined && (alarm.state !== null || this.#isTaken(alarm)))
  }

  #channel(no: number): Channel {
    const channel = this.#channels.get(no) ?? { waiting: new Map(), taken: null, sorted: null }
    this.#channels.set(no, channel)
    return channel
  }

  #put(alarm: Alarm): void {
    const channel = this.#channel(alarm.channelNo)
    const { waiting, taken } = channel
    // An answer to a roll call reports the same record again.
    if (waiting.get(alarm.id) === alarm) return
    channel.sorted = null
    if (isWaiting(alarm)) waiting.set(alarm.id, alarm)
    else waiting.delete(alarm.id)
    if (taken === null) return
    if (this.#isTaken(alarm)) taken.alarms.set(alarm.id, alarm)
    else taken.alarms.delete(alarm.id)
    if (taken.alarms.size > 2 * alarmLimits.openAlarms) channel.taken = null
  }

  /** An acknowledged escalation has ended, but its readers must not conclude that the fault has. */
  #isTaken(alarm: Alarm): boolean {
    const { overlay } = this.#o.liveAlarms
    if (alarm.escalates === null) return isTakenFault(this.#o, overlay, alarm)
    if (alarm.closed?.reason !== 'acknowledged' || alarm.escalatedHelp !== null) return false
    const original = overlay.get(alarm.escalates)
    return original !== undefined && isTakenFault(this.#o, overlay, original)
  }

  #readTaken({ no, members, archivedAt }: ChannelRecord): Map<string, Alarm> {
    const { clock, directory, liveAlarms } = this.#o
    if (archivedAt !== null) return new Map()
    const queued = liveAlarms.overlay.alarms
    // The search for escalations reads the taken alarms of all channels, so only their targets do it.
    const senderNo = directory.people.get(directory.settings.get('alarms.sender') ?? '')?.no ?? 0
    const isTarget = this.#rows.hasAny({ channelNo: no, senderNo })
    const stored = [
      ...this.#rows.newestTaken(no, alarmLimits.openAlarms),
      ...(isTarget ? this.#rows.escalationsOfTaken(no) : []),
      // These find the alarms without a stored state. A missing heartbeat counts however old it is, because the node knows that it lasts.
      ...this.#rows.takenBetween(no, clock.now() - limits.ackDeadlineMs, Infinity),
      ...directory
        .programs()
        .filter((program) => members.has(program.no))
        .flatMap(
          (program) =>
            this.#rows.latestWithKey({ channelNo: no, senderNo: program.no }, heartbeatAlarmKey) ?? [],
        ),
    ]
    return new Map(
      [...stored.filter(({ id }) => !queued.has(id)), ...queued.values()]
        .filter((alarm) => alarm.channelNo === no && this.#isTaken(alarm))
        .map((alarm) => [alarm.id, alarm]),
    )
  }

  #sort(alarms: readonly Alarm[]): ChannelFaults {
    const { clock, directory, liveAlarms, roster } = this.#o
    const now = clock.now()
    const silences = new Map<number, Silence[]>()
    const silencesIn = (no: number) => {
      const active =
        silences.get(no) ??
        roster
          .silences(directory.channelsByNo.get(no)?.id ?? '')
          .filter(({ until }) => until > now)
          .sort((a, b) => b.until - a.until)
      silences.set(no, active)
      return active
    }
    const silenceOf = (alarm: Alarm | undefined) =>
      alarm && alarm.help.length === 0
        ? silencesIn(alarm.channelNo).find((each) => matches(each, subjectOf(alarm)))
        : undefined
    const originalOf = (id: string) => liveAlarms.open.get(id)?.alarm ?? liveAlarms.overlay.get(id)
    const byState: Record<ActiveFaultState, ActiveFault[]> = {
      ringing: [],
      cleared: [],
      taken: [],
      silenced: [],
    }
    const escalations: ActiveFault[] = []
    const delays = new Map(
      alarms
        .filter((alarm) => alarm.closed === null && alarm.help.length === 0 && isDelayed(alarm, now))
        .map(({ id, fault }) => [id, fault?.delayedUntil ?? now]),
    )
    let firstSeq = Infinity
    for (const alarm of alarms) {
      const { escalates, at, seq } = alarm
      // Escalations share the silence of their original.
      const silence = (escalates === null ? undefined : silenceOf(originalOf(escalates))) ?? silenceOf(alarm)
      const state = isWaiting(alarm) ? stateOf(alarm) : 'taken'
      const fault: ActiveFault = {
        alarm,
        silence,
        at,
        seq,
        faultState: faultStateOf(state, silence !== undefined || delays.has(alarm.id)) as ActiveFaultState,
        priority: priorities[alarm.priority] ?? 'normal',
        isAboutPeople: alarm.ack.rollCall === true || alarm.help.length > 0 || alarm.escalatedHelp !== null,
      }
      if (escalates === null) byState[fault.faultState].push(fault)
      else escalations.push(fault)
      firstSeq = Math.min(firstSeq, firstTextSeq(alarm))
    }
    for (const faults of [...Object.values(byState), escalations]) faults.sort(compareFaults)
    const changesAt = Math.min(...[...silences.values()].flat().map(({ until }) => until), ...delays.values())
    return { byState, escalations, firstSeq, changesAt }
  }
}
