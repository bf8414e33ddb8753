import type { DeliveryQuery } from '@holdfast/api/contract/alarm-health'
import type { AlarmRecipient, AlarmView } from '@holdfast/api/contract/alarm-state'
import type {
  AlarmsApi,
  AlarmsQuery,
  AlarmTarget,
  FaultsQuery,
  UnreachableQuery,
} from '@holdfast/api/contract/alarms'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import { msg } from '@holdfast/api/contract/node-text'
import type Database from 'better-sqlite3'
import type { Part } from '../../../data/part.ts'
import type { Clock } from '../../../platform/clock.ts'
import { type Alarm, isCurrentCopy } from '../../../state/alarms/alarm.ts'
import { audienceOf, isAwaited, notAnAlarm, recipientsOf } from '../../../state/alarms/alarm-access.ts'
import { offeredActions } from '../../../state/alarms/alarm-offers.ts'
import { AlarmRows } from '../../../state/alarms/alarm-rows.ts'
import { alarmLimits, isWaiting } from '../../../state/alarms/alarm-states.ts'
import {
  accessTo,
  clearingFields,
  helpFields,
  mayManage,
  sharedAlarmView,
  shelvingFields,
  wordingFields,
} from '../../../state/alarms/alarm-view.ts'
import { admit, firstReadable } from '../../../state/conversation.ts'
import type { ChannelRecord, PersonRecord } from '../../../state/directory.ts'
import type { Presence } from '../../devices/presence/presence.ts'
import { demandDevice } from '../../identity/auth/device-policy.ts'
import type { ChannelViews } from '../../messaging/channels/channel-views.ts'
import type { AlarmBoard } from './alarm-board.ts'
import { AlarmHealth } from './health/alarm-health.ts'
import { helpEvents, helpTimes } from './help-times.ts'
import { FaultIndex } from './list/fault-index.ts'
import { FaultList } from './list/fault-list.ts'
import { originalSilence } from './list/original-silence.ts'
import { isTakenFault, type ReopenOptions, reopenTime } from './reopening/reopen-time.ts'
import { everyone, type Routing, rings, routingFields } from './routing/alarm-router.ts'
import type { UnstoredAlarms } from './unstored/unstored-alarms.ts'

interface AlarmQueriesOptions extends ReopenOptions {
  db: Database.Database
  clock: Pick<Clock, 'now' | 'monotonic'>
  unstored: Pick<UnstoredAlarms, 'readableBy'>
  views: Pick<ChannelViews, 'receipts'>
  presence: Pick<Presence, 'reachOf' | 'unreachableReason' | 'stateOf'>
  liveAlarms: Pick<AlarmBoard, 'open' | 'overlay' | 'update' | 'remainingMs' | 'version' | 'watch'>
}

/** Answers `alarms.*` from this node's replica, so that an edge node also answers during an outage. */
export class AlarmQueries implements Part, AlarmsApi {
  readonly name = 'alarm-queries'
  readonly service = 'messaging'
  readonly api = { alarms: this }
  readonly committed = { branch: () => this.#index.reset(), provisionalEnded: () => this.#index.reset() }
  readonly #o: AlarmQueriesOptions
  readonly #rows: AlarmRows
  readonly #health: AlarmHealth
  readonly #index: FaultIndex
  readonly #faults: FaultList

  constructor(options: AlarmQueriesOptions) {
    this.#o = options
    this.#rows = AlarmRows.of(options.db)
    this.#index = new FaultIndex(options, this.#rows)
    this.#faults = new FaultList(options, this.#rows, this.#index)
    this.#health = new AlarmHealth(options, this.#index)
  }

  async list({ channel, state, seqs, limit, waiting, offset = 0 }: AlarmsQuery, caller: Caller) {
    const personNo = this.#personNo(caller)
    this.#o.liveAlarms.update()
    if (seqs !== undefined) {
      if (channel === undefined) throw new HoldfastError('bad-request', '`seqs` requires `channel`.')
      return { alarms: this.#ofMessages(this.#joined(channel, personNo), seqs, personNo) }
    }
    const channels =
      channel === undefined ? [...this.#o.directory.channelsOf(personNo)] : [this.#joined(channel, personNo)]
    const firstSeqs = new Map(channels.map((each) => [each.no, firstReadable(each, personNo)]))
    const stored = [...firstSeqs].flatMap(([no, first]) => [
      ...this.#rows.openIn(no),
      ...(state === 'all' ? this.#rows.newest(no, first, offset + limit) : []),
      ...(state === 'unacknowledged' ? this.#rows.inState('cleared', no) : []),
      // Alarms without a stored state include events that no all-clear will end, so only recent ones are listed.
      ...(state === 'taken'
        ? [
            ...this.#rows.newestTaken(no, alarmLimits.openAlarms),
            ...this.#rows.takenBetween(no, this.#o.clock.now() - limits.ackDeadlineMs, Infinity),
          ]
        : []),
    ])
    const queued = this.#o.liveAlarms.overlay.alarms.values()
    const alarms = [...new Map([...stored, ...queued].map((alarm) => [alarm.id, alarm])).values()]
      .filter((alarm) => firstSeqs.has(alarm.channelNo) && this.#mayRead(alarm, personNo))
      .filter((alarm) => !waiting || (isWaiting(alarm) && this.#answerOf(alarm, personNo) === 'waiting'))
      .filter((alarm) => !waiting || rings(this.#routingOf(alarm), personNo))
      .filter((alarm) => this.#isIn(state, alarm))
      .sort((a, b) => b.at - a.at || b.seq - a.seq)
    const page = alarms.slice(offset, offset + limit).map((alarm) => this.#view(alarm, personNo))
    return { alarms: page, ...(state !== 'all' && { total: alarms.length }) }
  }

  async faults(query: FaultsQuery, caller: Caller) {
    const personNo = this.#personNo(caller)
    const channels = query.channels?.map((each) => this.#joined(each, personNo))
    this.#o.liveAlarms.update()
    return await this.#faults.page(query, channels ?? [...this.#o.directory.channelsOf(personNo)], {
      personNo,
      mayRead: (alarm) => this.#mayRead(alarm, personNo),
      view: (alarm) => this.#view(alarm, personNo),
    })
  }

  health(caller: Caller) {
    return this.#health.health(caller)
  }

  delivery(query: DeliveryQuery, caller: Caller) {
    return this.#health.delivery(query, caller)
  }

  async unstored(caller: Caller) {
    return this.#o.unstored.readableBy(this.#personNo(caller))
  }

  async recipients(target: AlarmTarget, caller: Caller) {
    const { directory, presence, views } = this.#o
    const personNo = this.#personNo(caller)
    const channel = this.#joined(target.channel, personNo)
    this.#o.liveAlarms.update()
    const stored = 'seq' in target ? this.#rows.ofMessage(channel.no, target.seq) : this.#source.ofRef(target)
    const alarm = stored && this.#source.get(stored.id)
    if (alarm?.channelNo !== channel.no || !this.#mayRead(alarm, personNo))
      throw notAnAlarm('seq' in target ? target.seq : 0)
    if (!mayManage(directory, alarm, personNo))
      throw new HoldfastError(
        'forbidden',
        msg`Only its sender or a manager of the channel may see the recipients of an alarm.`,
      )
    const answers = new Map(this.#source.acknowledgements(alarm.id).map((each) => [each.personNo, each]))
    const asked = this.#recipientsOf(alarm)
    const members = new Set(audienceOf(directory).members(channel.no))
    const takers = [
      alarm,
      ...this.#source.escalationsOf(alarm.id).filter((each) => isCurrentCopy(this.#source, each, alarm)),
    ]
    for (const { taken } of takers)
      if (taken !== null && !asked.has(taken.personNo) && !answers.has(taken.personNo))
        answers.set(taken.personNo, { ...taken, site: null })
    const people = [...new Set([...asked, ...answers.keys()])].flatMap(
      (no) => directory.peopleByNo.get(no) ?? [],
    )
    const receipts = views.receipts(channel.no, people)
    const help = helpTimes(alarm, this.#rows.events(alarm.id, helpEvents))
    const recipients = people
      .flatMap((person, index): AlarmRecipient[] => {
        const { no } = person
        const recipient = this.#recipient(alarm, person, answers.get(no), receipts[index])
        const reachable = presence.reachOf(recipient.personId, channel)
        const row = { ...recipient, reachable, ...helpFields(directory, alarm, no), ...help.get(no) }
        if (!asked.has(no)) return [{ ...row, viaEscalation: true }]
        if (!members.has(no))
          return [{ ...row, reachable: null, ...(!isAwaited(alarm, members, no) && { hasLeft: true }) }]
        const unreachableReason = reachable === null && presence.unreachableReason(person.id, channel)
        const isStandby = !rings(this.#routingOf(alarm), no)
        return [
          { ...row, ...(unreachableReason && { unreachableReason }), ...(isStandby && { standby: true }) },
        ]
      })
      .sort((a, b) => (a.person < b.person ? -1 : 1))
    return { alarm: this.#view(alarm, personNo), recipients }
  }

  async unreachable({ channel }: UnreachableQuery, caller: Caller) {
    const { directory, presence } = this.#o
    const personNo = this.#personNo(caller)
    const joined = this.#joined(channel, personNo)
    const members = audienceOf(directory)
      .members(joined.no)
      .flatMap((no) => (no === personNo ? [] : (directory.peopleByNo.get(no) ?? [])))
    const unreachable = members.filter(({ id }) => presence.reachOf(id, joined) === null)
    const people = unreachable.slice(0, limits.listRows).map(({ id, displayName }) => ({ id, displayName }))
    return { recipients: members.length, total: unreachable.length, people }
  }

  get #source() {
    return this.#o.liveAlarms.overlay
  }

  #ofMessages(channel: ChannelRecord, seqs: readonly number[], personNo: number) {
    const views = new Map<string, AlarmView>()
    return seqs.flatMap((forSeq) => {
      const stored = this.#rows.ofMessage(channel.no, forSeq)
      if (stored === undefined || !this.#mayRead(stored, personNo)) return []
      const view = views.get(stored.id) ?? this.#view(this.#source.get(stored.id) ?? stored, personNo)
      views.set(stored.id, view)
      return [{ ...view, forSeq }]
    })
  }

  #routingOf({ id }: Alarm): Routing {
    return this.#o.liveAlarms.open.get(id)?.routing ?? everyone
  }

  #isIn(state: AlarmsQuery['state'], alarm: Alarm): boolean {
    if (state === 'all') return true
    if (state !== 'taken') return state === 'open' ? alarm.closed === null : isWaiting(alarm)
    return isTakenFault(this.#o, this.#source, alarm)
  }

  #mayRead(alarm: Alarm, personNo: number): boolean {
    const isAsked = () => isWaiting(alarm) && this.#answerOf(alarm, personNo) !== null
    return accessTo(this.#o.directory, alarm, personNo, isAsked) !== null
  }

  #recipientsOf(alarm: Alarm): ReadonlySet<number> {
    const { liveAlarms, directory } = this.#o
    return liveAlarms.open.get(alarm.id)?.recipients ?? new Set(recipientsOf(this.#source, directory, alarm))
  }

  #answerOf(alarm: Alarm, personNo: number): AlarmView['mine'] {
    if (!this.#recipientsOf(alarm).has(personNo)) return null
    if (this.#routingOf(alarm).needed?.has(personNo)) return 'waiting'
    return this.#source.hasAcknowledged(alarm.id, personNo) ? 'acknowledged' : 'waiting'
  }

  #view(latest: Alarm, personNo: number): AlarmView {
    const { directory, liveAlarms } = this.#o
    const { id } = latest
    const { alarm, content } = this.#source.withContent(latest, liveAlarms.open.get(id)?.alarm)
    const view = {
      ...sharedAlarmView(directory, alarm, {
        ...this.#source.textsOf(alarm, content),
        files: this.#source.filesOf(alarm),
        remainingMs: liveAlarms.remainingMs(alarm),
        recipients: this.#recipientsOf(alarm).size,
        acknowledged: this.#source.countAcknowledged(id),
      }),
      ...wordingFields(content?.data),
      ...helpFields(directory, alarm, personNo),
      ...routingFields(directory, this.#routingOf(alarm), personNo),
      ...clearingFields(directory, { alarm, reopensAt: reopenTime(this.#o, this.#source, alarm) }, personNo),
      ...shelvingFields(directory, alarm, personNo),
      ...originalSilence(this.#o, this.#source, alarm),
      mine: this.#answerOf(alarm, personNo),
      canManage: mayManage(directory, alarm, personNo),
    }
    const context = { directory, source: this.#source, now: this.#o.clock.now() }
    const facts = { ...view, isOverdue: view.remainingMs === 0 }
    return { ...view, actions: offeredActions(context, alarm, personNo, facts) }
  }

  /** The person's own answer implies both receipts, which a pager does not send. A leader's "Seen safe" does not. */
  #recipient(
    alarm: Alarm,
    person: PersonRecord,
    answer: { at: number; site: string | null } | undefined,
    { delivered = 0, read = 0 }: { delivered?: number; read?: number } = {},
  ): Omit<AlarmRecipient, 'reachable'> {
    const seq = alarm.revisionSeq ?? alarm.seq
    const acknowledged = answer !== undefined
    const hasAnswered = acknowledged && !alarm.seenSafe.some(({ personNo }) => personNo === person.no)
    const { devices, lastSite } = this.#o.presence.stateOf(person)
    return {
      person: person.name,
      personId: person.id,
      displayName: person.displayName,
      site: answer?.site ?? devices[0]?.site ?? lastSite ?? null,
      received: hasAnswered || (seq > 0 && delivered >= seq),
      read: hasAnswered || (seq > 0 && read >= seq),
      acknowledged,
      acknowledgedAt: answer?.at ?? null,
    }
  }

  #joined(reference: string, personNo: number): ChannelRecord {
    const { directory } = this.#o
    return admit('read', directory.findChannel(reference), directory.peopleByNo.get(personNo)).channel
  }

  #personNo(caller: Caller): number {
    demandDevice(this.#o.directory, caller)
    return this.#o.directory.people.get(caller.personId)?.no ?? 0
  }
}
