import type { AlarmRecipient, AlarmView } from '@holdfast/api/contract/alarm-state'
import type { AlarmsApi, AlarmsQuery, AlarmTarget } from '@holdfast/api/contract/alarms'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import type Database from 'better-sqlite3'
import type { Part } from '../../../data/part.ts'
import type { Alarm } from '../../../state/alarms/alarm.ts'
import { audienceOf, notAnAlarm } from '../../../state/alarms/alarm-access.ts'
import { AlarmRows } from '../../../state/alarms/alarm-rows.ts'
import { alarmText, mayManage, sharedAlarmView } from '../../../state/alarms/alarm-view.ts'
import { admit, firstReadable } from '../../../state/conversation.ts'
import type { ChannelRecord, Directory } from '../../../state/directory.ts'
import type { Presence } from '../../devices/presence/presence.ts'
import { demandDevice } from '../../identity/auth/device-policy.ts'
import type { ChannelViews } from '../../messaging/channels/channel-views.ts'
import type { AlarmBoard } from './alarm-board.ts'

interface AlarmQueriesOptions {
  db: Database.Database
  directory: Directory
  views: Pick<ChannelViews, 'mark'>
  presence: Pick<Presence, 'reachOf' | 'stateOf'>
  liveAlarms: Pick<AlarmBoard, 'overlay' | 'remainingMs'>
}

/** Answers `alarms.*` from this node's replica, so that an edge node also answers during an outage. */
export class AlarmQueries implements Part, AlarmsApi {
  readonly name = 'alarm-queries'
  readonly service = 'messaging'
  readonly api = { alarms: this }
  readonly #o: AlarmQueriesOptions
  readonly #rows: AlarmRows

  constructor(options: AlarmQueriesOptions) {
    this.#o = options
    this.#rows = AlarmRows.of(options.db)
  }

  async list({ channel, state, seqs, limit }: AlarmsQuery, caller: Caller) {
    const personNo = this.#personNo(caller)
    if (seqs !== undefined) {
      if (channel === undefined) throw new HoldfastError('bad-request', '`seqs` requires `channel`.')
      return { alarms: this.#ofMessages(this.#joined(channel, personNo), seqs, personNo) }
    }
    const channels =
      channel === undefined ? [...this.#o.directory.channelsOf(personNo)] : [this.#joined(channel, personNo)]
    const firstSeqs = new Map(channels.map((each) => [each.no, firstReadable(each, personNo)]))
    const stored = [...firstSeqs].flatMap(([no, first]) =>
      state === 'all' ? this.#rows.newest(no, first, limit) : this.#rows.openIn(no),
    )
    const queued = this.#o.liveAlarms.overlay.alarms.values()
    const alarms = [...new Map([...stored, ...queued].map((alarm) => [alarm.id, alarm])).values()]
      .filter(
        ({ channelNo, seq }) => (seq || Number.MAX_SAFE_INTEGER) >= (firstSeqs.get(channelNo) ?? Infinity),
      )
      .filter(({ closed }) => state === 'all' || closed === null)
      .sort((a, b) => b.at - a.at || b.seq - a.seq)
    return { alarms: alarms.slice(0, limit).map((alarm) => this.#view(alarm, personNo)) }
  }

  async recipients(target: AlarmTarget, caller: Caller) {
    const { directory } = this.#o
    const personNo = this.#personNo(caller)
    const channel = this.#joined(target.channel, personNo)
    const stored = 'seq' in target ? this.#rows.ofMessage(channel.no, target.seq) : this.#source.ofRef(target)
    const alarm = stored && this.#source.get(stored.id)
    if (alarm?.channelNo !== channel.no || (alarm.seq > 0 && alarm.seq < firstReadable(channel, personNo)))
      throw notAnAlarm('seq' in target ? target.seq : 0)
    if (!mayManage(directory, alarm, personNo))
      throw new HoldfastError(
        'forbidden',
        'Only its sender or a manager of the channel may see the recipients of an alarm.',
      )
    const answers = new Map(this.#source.acknowledgements(alarm.id).map((each) => [each.personNo, each]))
    const recipients = this.#source
      .recipients(alarm.id)
      .flatMap((no) => this.#recipient(alarm, no, answers.get(no)) ?? [])
      .sort((a, b) => (a.person < b.person ? -1 : 1))
    return { alarm: this.#view(alarm, personNo), recipients }
  }

  async unreachable({ channel }: { channel: string }, caller: Caller) {
    const { directory, presence } = this.#o
    const personNo = this.#personNo(caller)
    const members = audienceOf(directory)
      .members(this.#joined(channel, personNo).no)
      .flatMap((no) => (no === personNo ? [] : (directory.peopleByNo.get(no) ?? [])))
    const unreachable = members.filter(({ id }) => presence.reachOf(id) === null)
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
      if (stored === undefined || stored.seq < firstReadable(channel, personNo)) return []
      const view = views.get(stored.id) ?? this.#view(this.#source.get(stored.id) ?? stored, personNo)
      views.set(stored.id, view)
      return [{ ...view, forSeq }]
    })
  }

  #view(alarm: Alarm, personNo: number): AlarmView {
    const { directory, liveAlarms } = this.#o
    const { id } = alarm
    const recipients = this.#source.recipients(id)
    const answer = this.#source.hasAcknowledged(id, personNo) ? 'acknowledged' : 'waiting'
    return {
      ...sharedAlarmView(directory, alarm, {
        text: alarmText(this.#source.content(alarm)),
        remainingMs: liveAlarms.remainingMs(alarm),
        recipients: recipients.length,
        acknowledged: this.#source.countAcknowledged(id),
      }),
      mine: recipients.includes(personNo) ? answer : null,
      canManage: mayManage(directory, alarm, personNo),
    }
  }

  /** An acknowledgement implies both receipts, which a pager does not send. */
  #recipient(
    { channelNo, seq }: Alarm,
    personNo: number,
    answer: { at: number; site: string | null } | undefined,
  ): AlarmRecipient | undefined {
    const { directory, views, presence } = this.#o
    const person = directory.peopleByNo.get(personNo)
    if (person === undefined) return undefined
    const receipts = seq === 0 ? undefined : views.mark(channelNo, personNo)
    const { devices, lastSite } = presence.stateOf(person)
    const acknowledged = answer !== undefined
    return {
      person: person.name,
      personId: person.id,
      displayName: person.displayName,
      site: answer?.site ?? devices[0]?.site ?? lastSite ?? null,
      received: acknowledged || (receipts?.delivered ?? -1) >= seq,
      read: acknowledged || (receipts?.read ?? -1) >= seq,
      acknowledged,
      acknowledgedAt: answer?.at ?? null,
      reachable: presence.reachOf(person.id),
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
