import {
  type AlarmTimeline,
  isAboutRecipient,
  type TimelineEvent,
  type TimelineFacts,
  type TimelinePerson,
  timelineLimits,
} from '@holdfast/api/contract/alarm-timeline'
import type { AlarmTarget, AlarmTimelineApi } from '@holdfast/api/contract/alarms'
import type { Caller } from '@holdfast/api/contract/calls'
import { prepared } from '@holdfast/db'
import type Database from 'better-sqlite3'
import type { Part } from '../../../data/part.ts'
import type { Standing } from '../../../data/standing.ts'
import type { Alarm } from '../../../state/alarms/alarm.ts'
import { notAnAlarm, recipientsOf } from '../../../state/alarms/alarm-access.ts'
import { AlarmRows } from '../../../state/alarms/alarm-rows.ts'
import { alarmRefOf, alarmText } from '../../../state/alarms/alarm-view.ts'
import { storedRecords } from '../../../state/alarms/timeline-rows.ts'
import type { TimelineRecord } from '../../../state/alarms/timeline-spans.ts'
import type { RowReader } from '../../../state/authors.ts'
import { admit, firstReadable } from '../../../state/conversation.ts'
import type { ChannelRecord, Directory } from '../../../state/directory.ts'
import { messageKey } from '../../../state/keys.ts'
import { demandDevice } from '../../identity/auth/device-policy.ts'
import type { AlarmBoard } from '../runtime/alarm-board.ts'
import { derivedRecords } from './alarm-records.ts'
import { eventsOf, inOrder, withMergedTargets, withPeople } from './events.ts'
import { type TimelineReader, timelineAccess } from './timeline-access.ts'
import type { TimelineWriter } from './timeline-writer.ts'

interface TimelineQueriesOptions {
  db: Database.Database
  directory: Directory
  standing: Pick<Standing, 'remoteCore'>
  liveAlarms: Pick<AlarmBoard, 'overlay' | 'update'>
  timelineWriter: Pick<TimelineWriter, 'unstored'>
}

/** An escalation contributes only these events, because its original has the others. */
const isStepEvent = (each: TimelineEvent): boolean =>
  isAboutRecipient(each) || each.event === 'on-duty' || each.event === 'fallback'

/** Answers `alarms.timeline` from this node's replica and its unstored records. */
export class TimelineQueries implements Part, AlarmTimelineApi {
  readonly name = 'alarm-timeline-queries'
  readonly service = 'messaging'
  readonly api = { alarmTimeline: this }
  readonly #o: TimelineQueriesOptions
  readonly #rows: RowReader

  constructor(options: TimelineQueriesOptions) {
    this.#o = options
    this.#rows = {
      all: <T>(sql: string, ...args: unknown[]) => prepared(options.db, sql).all(...args) as T[],
    }
  }

  async get(target: AlarmTarget, caller: Caller): Promise<AlarmTimeline> {
    const { directory, liveAlarms, standing, timelineWriter } = this.#o
    demandDevice(directory, caller)
    const asked = directory.findChannel(target.channel)
    const { channel, person } = admit('read', asked, directory.people.get(caller.personId))
    liveAlarms.update()
    const reader: TimelineReader = {
      directory,
      personNo: person.no,
      isRecipient: (alarm) => recipientsOf(liveAlarms.overlay, directory, alarm).includes(person.no),
    }
    const alarm = this.#find(target, channel, reader)
    const unstored = Map.groupBy(timelineWriter.unstored(), (record) => record.alarm)
    const own = this.#recordsOf(alarm, unstored)
    const escalations = liveAlarms.overlay.escalationsOf(alarm.id).sort((a, b) => a.at - b.at)
    const steps = withMergedTargets(
      escalations
        .slice(0, timelineLimits.escalations)
        .flatMap((each) => this.#stepEvents(each, alarm, reader, unstored)),
    )
    const isOwnOnly = timelineAccess(reader, alarm) === 'own'
    const events = eventsOf(own).flatMap((each) => {
      if (each.event === 'opened') return { ...each, ...this.#firstText(alarm, person.no) }
      // The acknowledgement of an escalation also counts for its original.
      if (steps.some((step) => isSameAnswer(step, each))) return []
      return isOwnOnly && isAboutRecipient(each) ? withPeople(each, (no) => no === person.no) : each
    })
    return {
      alarm: this.#summary(alarm),
      ...withNames(directory, [...events, ...steps].sort(inOrder)),
      isOwnOnly,
      partial: standing.remoteCore !== null,
      truncated: own.length > timelineLimits.kinds || escalations.length > timelineLimits.escalations,
    }
  }

  /** An escalation is a step of its original, so it stands for that if the reader may see it. */
  #find(target: AlarmTarget, channel: ChannelRecord, reader: TimelineReader): Alarm {
    const { overlay } = this.#o.liveAlarms
    const named =
      'seq' in target ? new AlarmRows(this.#rows).ofMessage(channel.no, target.seq) : overlay.ofRef(target)
    const alarm = named && overlay.get(named.id)
    if (alarm?.channelNo !== channel.no || timelineAccess(reader, alarm) === null)
      throw notAnAlarm('seq' in target ? target.seq : 0)
    const original = alarm.escalates === null ? undefined : overlay.get(alarm.escalates)
    return original && timelineAccess(reader, original) !== null ? original : alarm
  }

  #recordsOf(
    alarm: Alarm,
    unstored: ReadonlyMap<string, TimelineRecord[]>,
    isStep = false,
  ): TimelineRecord[] {
    const stored = storedRecords(this.#rows, alarm.id)
    const acknowledgements = this.#o.liveAlarms.overlay.acknowledgements(alarm.id)
    return [
      ...stored,
      ...(unstored.get(alarm.id) ?? []),
      ...derivedRecords(alarm, acknowledgements, stored, isStep),
    ]
  }

  #stepEvents(
    escalation: Alarm,
    original: Alarm,
    reader: TimelineReader,
    unstored: ReadonlyMap<string, TimelineRecord[]>,
  ): TimelineEvent[] {
    const { at, step, escalatedHelp, channelNo } = escalation
    const reason = escalatedHelp === null ? null : 'help'
    const posted: TimelineEvent = { at, event: 'escalated', reason, step, people: [] }
    if (timelineAccess(reader, escalation, original) === null) return [posted]
    const channel = this.#nameOf(channelNo)
    const events = eventsOf(this.#recordsOf(escalation, unstored, true)).filter(isStepEvent)
    const { directory, liveAlarms } = this.#o
    const target = channel
      ? { channel }
      : { people: [...recipientsOf(liveAlarms.overlay, directory, escalation)] }
    return [{ ...posted, ...target }, ...events.map((each) => ({ ...each, step }))]
  }

  #firstText({ channelNo, seq }: Alarm, personNo: number): Pick<TimelineFacts, 'text' | 'nodeText'> {
    const channel = this.#o.directory.channelsByNo.get(channelNo)
    if (channel === undefined || seq < firstReadable(channel, personNo)) return {}
    const sql = 'SELECT 1 FROM message WHERE key = ? AND revision IS NULL'
    const isUnedited = this.#rows.all(sql, messageKey(channelNo, seq)).length > 0
    const message = isUnedited ? new AlarmRows(this.#rows).message(channelNo, seq) : undefined
    const [text, nodeText] = [alarmText(message), message?.data?.nodeText]
    return text ? { text, ...(nodeText && { nodeText }) } : {}
  }

  #summary(alarm: Alarm): AlarmTimeline['alarm'] {
    const { directory, liveAlarms } = this.#o
    const { content } = liveAlarms.overlay.withContent(alarm)
    return {
      ...{ ...alarmRefOf(directory, alarm), seq: alarm.seq, ack: alarm.ack },
      channelName: this.#nameOf(alarm.channelNo),
      senderName: directory.peopleByNo.get(alarm.senderNo)?.displayName ?? '',
      text: alarmText(content),
      ...(content?.data?.nodeText && { nodeTexts: [content.data.nodeText] }),
    }
  }

  #nameOf(channelNo: number): string | null {
    const channel = this.#o.directory.channelsByNo.get(channelNo)
    return channel?.kind === 'direct' ? null : (channel?.name ?? null)
  }
}

const isSameAnswer = (a: TimelineEvent, b: TimelineEvent): boolean =>
  a.at === b.at && a.event === 'acknowledged' && b.event === a.event && a.people.join() === b.people.join()

/** Names are looked up now, so an erased person appears without one. */
function withNames(directory: Directory, all: TimelineEvent[]): Pick<AlarmTimeline, 'events' | 'people'> {
  const people: TimelinePerson[] = []
  const indexes = new Map<number, number>()
  const indexOf = (personNo: number): number[] => {
    const person = directory.peopleByNo.get(personNo)
    if (person === undefined) return []
    const { id, name, displayName } = person
    const index = indexes.get(personNo) ?? people.push({ id, name, displayName }) - 1
    indexes.set(personNo, index)
    return [index]
  }
  const events = all.map(({ by, ...each }) => {
    const [leader] = by === undefined ? [] : indexOf(by)
    return { ...each, ...(leader !== undefined && { by: leader }), people: each.people.flatMap(indexOf) }
  })
  return { events, people }
}
