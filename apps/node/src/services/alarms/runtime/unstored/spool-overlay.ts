/** Applies the spooled reports to the stored alarms with the state machine's rules, to learn which alarms they will open. */
import { type AckRequest, alarmId } from '@holdfast/api/contract/alarm-state'
import { priorities } from '@holdfast/api/contract/names'
import {
  type Alarm,
  type AlarmMessage,
  type AlarmSource,
  queuedPositions,
  timerOf,
} from '../../../../state/alarms/alarm.ts'
import { canAnswer } from '../../../../state/alarms/alarm-access.ts'
import { AlarmOverlay } from '../../../../state/alarms/alarm-overlay.ts'
import { AlarmRules } from '../../../../state/alarms/alarm-rules.ts'
import { isWaiting } from '../../../../state/alarms/alarm-states.ts'
import { mayRead } from '../../../../state/conversation.ts'
import type { Directory } from '../../../../state/directory.ts'
import type { BoardAlarm } from '../board-alarm.ts'
import type { ListedReport, SpoolList } from './spool-list.ts'

/** Above the positions of a site's queue. */
const spooledPositions = 2 * queuedPositions
/** An urgent message rings like an alarm while it waits, because no message exists that could ring instead. */
const urgentAck: AckRequest = { withinMs: 300_000, from: 'any' }

type UnstoredAlarm = Omit<BoardAlarm, 'routing' | 'acknowledged'>

/**
 * Only the alarms that a spooled report opens or revises are kept, each under the ID of that report. A stored alarm therefore stays
 * as it is: the report may yet turn out to be a copy, or an all-clear to be outdated.
 * @returns them by ID
 */
export function unstoredAlarms(
  list: SpoolList,
  stored: AlarmSource,
  directory: Directory,
): Map<string, UnstoredAlarm> {
  const overlay = withReports(list, stored, directory)
  const byId = new Map(list.alarms.map((report) => [alarmId(report), report]))
  const reportAt = (position: number | null) => list.alarms[(position ?? 0) - spooledPositions]
  const alarms = new Map<string, UnstoredAlarm>()
  for (const alarm of overlay.alarms.values()) {
    // A new fault rings without revising the roll call that it joins.
    const report = (alarm.ack.rollCall && reportAt(alarm.textSeq)) || reportAt(alarm.revisionSeq)
    if (report === undefined || !isWaiting(alarm)) continue
    const { channel, from, id } = report
    const forwarded = list.forwarded?.find((each) => each.id === channel)
    const record = directory.channels.get(channel)
    const readers = [...(record?.members.keys() ?? [])].filter(
      (no) => mayRead(record, no) && canAnswer(directory.peopleByNo.get(no)),
    )
    const opener = byId.get(timerOf(alarm))
    const timer = opener ? alarmId({ from, id: opener.timer ?? opener.id }) : timerOf(alarm)
    const shown = reportAt(alarm.textSeq) ?? report
    const earlier = alarm.earlier.flatMap(([position]) => reportAt(position) ?? []).reverse()
    alarms.set(alarmId(report), {
      alarm: { ...detached(alarm, report), timer },
      ref: { channel, from, id },
      text: shown.text,
      earlierTexts: earlier.map(({ text }) => text),
      nodeTexts: [shown, ...earlier].flatMap(({ nodeText }) => nodeText ?? []),
      files: [],
      data: { ack: alarm.ack },
      recipients: new Set((forwarded?.readers ?? readers).filter((no) => no !== alarm.senderNo)),
      reopensAt: undefined,
      unstored: { forwarded, calledAt: shown.calledAt },
    })
  }
  return alarms
}

/** Tests whether a spooled report will end or revise a stored alarm. */
export function supersededBy(
  list: SpoolList,
  stored: AlarmSource,
  directory: Directory,
): (alarm: Alarm) => boolean {
  const { alarms } = withReports(list, stored, directory)
  return ({ id }) => {
    const later = alarms.get(id)
    return later !== undefined && (later.closed !== null || (later.revisionSeq ?? 0) >= spooledPositions)
  }
}

function withReports(list: SpoolList, stored: AlarmSource, directory: Directory): AlarmOverlay {
  const overlay = new AlarmOverlay(stored)
  const rules = new AlarmRules(overlay, directory)
  for (const [n, report] of list.alarms.entries())
    if (!isNeedlessStep(report, stored)) rules.post(messageOf(report, n, directory))
  return overlay
}

/** A site may have queued an answer, or the step itself, that a core without a quorum cannot know of. */
const isNeedlessStep = ({ escalates, from, copy }: ListedReport, stored: AlarmSource): boolean =>
  escalates !== undefined &&
  Boolean(stored.get(escalates)?.closed ?? stored.get(alarmId({ from, id: copy.id ?? '' })))

/** Removes the ties to an alarm's stored predecessor. Only its deadline continues. */
const detached = (alarm: Alarm, report: ListedReport): Alarm => ({
  ...alarm,
  ...{ id: alarmId(report), seq: 0, at: report.at, step: 0, help: [], earlier: [] },
  ...{ revision: null, revisionSeq: null, textSeq: null },
})

function messageOf(report: ListedReport, n: number, directory: Directory): AlarmMessage {
  const { priority, ack, ...fields } = report.terms
  const position = spooledPositions + n
  const sender = directory.people.get(report.from)
  return {
    ...fields,
    ...{ id: alarmId(report), clientId: report.id, seq: 0, position, at: report.at },
    isFromPerson: sender?.kind === 'person',
    // The reports of a channel that this node does not know stay apart.
    channelNo: directory.channels.get(report.channel)?.no ?? -position,
    senderNo: sender?.no ?? 0,
    priority: priorities.indexOf(priority),
    digest: fields.fault?.content ?? report.id,
    ack: ack ?? (priority === 'urgent' ? urgentAck : undefined),
  }
}
