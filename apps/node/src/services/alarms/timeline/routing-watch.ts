/** Records who was on duty, who was skipped and why, each time that an alarm asks or its routing changes. */
import type { SilenceReason, SkipReason } from '@holdfast/api/contract/alarm-timeline'
import type { Standing } from '../../../data/standing.ts'
import type { Clock } from '../../../platform/clock.ts'
import { isWaiting } from '../../../state/alarms/alarm-states.ts'
import type { Directory } from '../../../state/directory.ts'
import { matches, subjectOf } from '../../../state/duty/silences.ts'
import type { Presence } from '../../devices/presence/presence.ts'
import type { Roster } from '../duty/roster.ts'
import type { AlarmBoard, BoardAlarm, BoardListener } from '../runtime/alarm-board.ts'
import { hasAnswered } from '../runtime/board-alarm.ts'
import { rings } from '../runtime/routing/alarm-router.ts'
import type { TimelineRecorder } from './recorder.ts'

export interface RoutingWatchOptions {
  directory: Directory
  clock: Pick<Clock, 'now'>
  standing: Pick<Standing, 'leads' | 'readOnly' | 'remoteCore' | 'isGateway'>
  presence: Pick<Presence, 'unreachableReason' | 'connectionsOf' | 'version'>
  roster: Pick<Roster, 'silences' | 'roles' | 'holders'>
  liveAlarms: Pick<AlarmBoard, 'open' | 'router'>
  timeline: TimelineRecorder
}

const watchLimits = {
  /** After a start or a failover, the skips of an older alarm are taken to be stored. */
  restatedMs: 60_000,
  /** Recipients per update, so that a storm in a large channel does not block the main thread. */
  examined: 20_000,
} as const

/** A moment whose recipients are examined after the delivery. */
interface Moment {
  current: BoardAlarm
  at: number
  silence: SilenceReason | null
  presenceVersion: number
  isLeader: boolean
}

const routingOf = ({ alarm, routing }: BoardAlarm): string =>
  `${alarm.revision} ${routing.onDuty} ${routing.silencedUntil} ${routing.fallback} ${routing.spared} ${isWaiting(alarm)}`

const isSubset = (a: ReadonlySet<number>, b: ReadonlySet<number>): boolean =>
  a === b || [...a].every((each) => b.has(each))

/** Every node routes alike, so only the leader records, and a node that is cut off from it. */
export class RoutingWatch implements BoardListener {
  readonly #o: RoutingWatchOptions
  #moments: Moment[] = []
  /** By role ID, the holders at the last update that had open alarms. */
  #holders = new Map<string, string>()
  /** Undefined before the first update. */
  #wasLeader: boolean | undefined

  constructor(options: RoutingWatchOptions) {
    this.#o = options
  }

  changed(current: BoardAlarm, previous: BoardAlarm | undefined): void {
    const { standing, timeline } = this.#o
    const { alarm, recipients } = current
    if (!isWaiting(alarm) || !timeline.isOn) return
    if (previous && routingOf(previous) === routingOf(current) && isSubset(recipients, previous.recipients))
      return
    // A stored alarm that is new to a node without the leader comes from that node's start.
    const isNews = previous !== undefined || alarm.seq === 0
    if (standing.leads() || (this.#isCutOff && isNews)) this.#record(current, previous)
  }

  acknowledged(): void {}

  /** Records the skipped people. A new leader first records the present, which its predecessor may not have stored. */
  update(): void {
    const { standing, liveAlarms, timeline } = this.#o
    const isLeader = standing.leads()
    if (isLeader && this.#wasLeader === false)
      for (const current of liveAlarms.open.values()) this.#record(current, undefined)
    this.#wasLeader = isLeader
    if (isLeader || this.#isCutOff) this.#recordHandovers()
    for (let examined = 0; examined < watchLimits.examined;) {
      const moment = this.#moments.shift()
      if (moment === undefined) return
      const { alarm, recipients } = moment.current
      examined += recipients.size
      const waiting = [...recipients].filter((personNo) => !hasAnswered(moment.current, personNo))
      for (const [reason, people] of Map.groupBy(waiting, (personNo) => this.#skipReason(moment, personNo)))
        if (reason !== null) timeline.note(alarm.id, { event: 'skipped', reason }, moment.at, people)
    }
  }

  get #isCutOff(): boolean {
    const { standing } = this.#o
    if (standing.isGateway) return false
    return standing.remoteCore ? !standing.remoteCore.state.isLive : standing.readOnly() !== null
  }

  /** A handover does not change the routing of an alarm that already rings everyone. */
  #recordHandovers(): void {
    const { roster, liveAlarms, timeline, clock } = this.#o
    const changed = new Map<string, number[]>()
    const previous = this.#holders
    this.#holders = new Map()
    for (const role of liveAlarms.open.size === 0 ? [] : roster.roles()) {
      const holders = roster.holders([role])
      this.#holders.set(role.id, holders.join())
      if ((previous.get(role.id) ?? holders.join()) !== holders.join()) changed.set(role.name, holders)
    }
    for (const current of changed.size === 0 ? [] : liveAlarms.open.values())
      for (const { role } of current.routing.fallback ? liveAlarms.router.dutiesOf(current) : []) {
        const holders = changed.get(role)
        if (holders)
          timeline.note(current.alarm.id, { event: 'on-duty', reason: null, role }, clock.now(), holders)
      }
  }

  #record(current: BoardAlarm, previous: BoardAlarm | undefined): void {
    const { timeline, liveAlarms, clock, presence, standing } = this.#o
    const { alarm, routing } = current
    if (routing.isHeard) return
    const at = clock.now()
    const silence = this.#recordSilence(current, at)
    if (silence === null) {
      if (previous?.routing.silencedUntil)
        timeline.note(alarm.id, { event: 'silence-ended', reason: null }, at)
      const duties = liveAlarms.router.dutiesOf(current)
      for (const { role, holders } of duties)
        timeline.note(alarm.id, { event: 'on-duty', reason: null, role }, at, holders)
      if (duties.length > 0 && routing.fallback)
        timeline.note(alarm.id, { event: 'fallback', reason: routing.fallback }, at)
    }
    const isRestated = previous === undefined && standing.leads() && !this.#wasLeader && alarm.seq > 0
    if (isRestated && at - (alarm.reportedAt ?? alarm.at) > watchLimits.restatedMs) return
    this.#moments.push({
      current,
      at,
      silence,
      presenceVersion: presence.version,
      isLeader: standing.leads(),
    })
  }

  #recordSilence({ alarm, ref, routing }: BoardAlarm, at: number): SilenceReason | null {
    const { roster, directory, timeline, liveAlarms } = this.#o
    const endsAt = routing.silencedUntil
    if (endsAt === null) return null
    // An escalation shares the silence of its original.
    const original = liveAlarms.open.get(alarm.escalates ?? '') ?? { alarm, ref }
    const silence = roster
      .silences(original.ref.channel)
      .find((each) => each.until === endsAt && matches(each, subjectOf(original.alarm)))
    const isDelay = silence === undefined && endsAt === original.alarm.fault?.delayedUntil
    const reason = isDelay ? 'delay' : silence?.shelved ? 'shelved' : 'maintenance'
    const author = directory.people.get(silence?.by ?? '')
    timeline.note(alarm.id, { event: 'silenced', reason, endsAt }, at, author ? [author.no] : [])
    return reason
  }

  #skipReason(
    { current, at, silence, presenceVersion, isLeader }: Moment,
    personNo: number,
  ): SkipReason | null {
    const { directory, presence, timeline } = this.#o
    const { alarm, routing } = current
    if (!rings(routing, personNo))
      return silence ?? (alarm.handedBack?.personNo === personNo ? 'handed-back' : 'off-duty')
    // The leader reports on the devices that this node cannot see.
    if (!isLeader && alarm.seq > 0) return null
    const { id = '' } = directory.peopleByNo.get(personNo) ?? {}
    const later = presence.version === presenceVersion ? [] : presence.connectionsOf(id)
    const wasAbsent = later.length > 0 && later.every(({ since }) => since > at + 1)
    if (!wasAbsent && timeline.hasRung(alarm.id, personNo, at)) return null
    const reason = wasAbsent
      ? 'not-connected'
      : presence.unreachableReason(id, directory.channelsByNo.get(alarm.channelNo))
    return !isLeader && (reason === 'not-connected' || reason === 'no-quorum') ? 'outage' : reason
  }
}
