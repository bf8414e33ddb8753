import type Database from 'better-sqlite3'
import type { Standing } from '../../../../data/standing.ts'
import type { Proposer } from '../../../../log/proposer.ts'
import type { Clock } from '../../../../platform/clock.ts'
import { type Alarm, reopenId } from '../../../../state/alarms/alarm.ts'
import { AlarmRows } from '../../../../state/alarms/alarm-rows.ts'
import { alarmRefOf } from '../../../../state/alarms/alarm-view.ts'
import { systemActor } from '../../../../state/commands.ts'
import type { ChannelRecord, PersonRecord } from '../../../../state/directory.ts'
import { endedSilenceMs } from '../../../../state/duty/silences.ts'
import { coreSupports } from '../../../../state/feature-gates.ts'
import { deviceSession } from '../../../../state/newest-token.ts'
import type { Conversations } from '../../../messaging/messages/conversations.ts'
import { Agenda } from '../agenda.ts'
import type { AlarmBoard } from '../alarm-board.ts'
import { mayActIn } from './ownership.ts'
import { type ReopenOptions, reopenTime } from './reopen-time.ts'
import { TakenFaults } from './taken-faults.ts'

const reopenLimits = {
  perRun: 100,
  /** A search of a channel finds the alarms that become due within this time. */
  lookaheadMs: 60_000,
  /** An alarm that a silence or a downtime has delayed for longer is not found any more. */
  overdueMs: 14 * 86_400_000,
} as const

export interface ReopenerOptions extends ReopenOptions {
  board: Pick<AlarmBoard, 'overlay' | 'version' | 'watch'>
  db: Database.Database
  clock: Clock
  conversations: Pick<Conversations, 'perform'>
  proposer: Pick<Proposer, 'propose'>
  standing: Pick<Standing, 'remoteCore' | 'leads' | 'readOnly'>
}

/** Reopens each taken fault at its `reopenTime`: on the leader, and at a site during an outage. */
export class Reopener {
  readonly #o: ReopenerOptions
  readonly #rows: AlarmRows
  readonly #taken: TakenFaults
  /** By channel number. */
  readonly #agenda: Agenda<number>

  constructor(options: ReopenerOptions) {
    this.#o = options
    this.#rows = AlarmRows.of(options.db)
    this.#agenda = new Agenda(options.clock, () => options.directory.channelsByNo.keys())
    this.#taken = new TakenFaults(options.db)
    options.board.watch((alarm) => {
      this.#taken.changed(alarm)
      this.#agenda.wake(alarm.channelNo)
    })
  }

  async run(): Promise<void> {
    const { directory, standing, clock, board } = this.#o
    const isResponsible = standing.remoteCore === null ? standing.leads() : !standing.remoteCore.state.isLive
    if (!isResponsible) this.#taken.reset()
    if (!isResponsible || standing.readOnly() !== null) return
    const now = clock.now()
    const queued = Map.groupBy(board.overlay.alarms.values(), ({ channelNo }) => channelNo)
    const due: Alarm[] = []
    this.#agenda.run([board.version], (channelNo) => {
      const channel = directory.channelsByNo.get(channelNo)
      if (channel === undefined) return Infinity
      const all = [...this.#candidates(channel, now), ...(queued.get(channelNo) ?? [])]
      let waitMs = channel.kind === 'direct' ? Infinity : reopenLimits.lookaheadMs
      for (const alarm of new Map(all.map((each) => [each.id, each])).values()) {
        const dueInMs = (reopenTime(this.#o, board.overlay, alarm) ?? Infinity) - now
        if (dueInMs <= 0) due.push(alarm)
        waitMs = Math.min(waitMs, dueInMs)
      }
      return waitMs
    })
    const sender = due.length > 0 && (await this.#sender())
    if (sender)
      await Promise.all(due.slice(0, reopenLimits.perRun).map((alarm) => this.#reopen(alarm, sender)))
  }

  /** A facility without escalation, duty roles or silences has no alarm program yet. */
  async #sender(): Promise<PersonRecord | undefined> {
    const { directory, standing, proposer } = this.#o
    const stored = () => directory.people.get(directory.settings.get('alarms.sender') ?? '')
    if (stored() === undefined && standing.remoteCore === null && coreSupports(directory, 'faultOwners'))
      await proposer.propose('alarm.createSender', systemActor, {})
    return stored()
  }

  *#candidates({ id, no, kind }: ChannelRecord, now: number): Generator<Alarm> {
    const { directory, roster } = this.#o
    const { overdueMs, lookaheadMs } = reopenLimits
    yield* this.#taken.heldBy(no, (personNo) => !mayActIn(directory, no, personNo))
    if (kind === 'direct') return
    const { clearing } = directory.settings.get(`alarms.policy.${id}`)
    if (clearing) {
      const latest = now - clearing.withinMs
      yield* this.#rows.takenBetween(no, Math.max(clearing.since, latest - overdueMs), latest + lookaheadMs)
    }
    const ending = roster
      .silences(id)
      .filter(({ until }) => until <= now + lookaheadMs && until > now - endedSilenceMs)
    // An alarm without a stored state is found only by the time at which it was taken.
    for (const { at, until } of ending) yield* this.#rows.takenBetween(no, at, until)
    for (const [source, silences] of Map.groupBy(ending, ({ source }) => source)) {
      const senderNo = directory.people.get(source ?? '')?.no ?? null
      yield* this.#taken.takenBefore(no, senderNo, Math.max(...silences.map(({ until }) => until)))
    }
  }

  #reopen(alarm: Alarm, sender: PersonRecord): Promise<void> {
    const { channel, ...queued } = alarmRefOf(this.#o.directory, alarm)
    const { seq } = alarm
    const by = { personNo: sender.no, personId: sender.id, sessionId: deviceSession, edge: undefined }
    return new Promise((resolve, reject) =>
      this.#o.conversations.perform(
        { ...by, ownRead: new Map(), closed: false },
        { t: 'reopenAlarm', channel, id: reopenId(alarm), seq, ...(seq === 0 && { queued }) },
        (error) => (error === null ? resolve() : reject(error)),
      ),
    )
  }
}
