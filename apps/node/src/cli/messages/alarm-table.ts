/** Describes alarms and their states. */
import { type AlarmView, isUnacknowledged } from '@holdfast/api/contract/alarm-state'
import { formatDeadline } from '@holdfast/api/contract/duration'
import { type Column, count, dateTime, excerpt, indented } from '../output.ts'

/** Characters of an alarm's text in the table. */
const excerptLength = 50

export const alarmColumns = (alarms: readonly AlarmView[]): Column<AlarmView>[] => [
  { title: 'channel', value: (row) => row.channelName ?? row.channel },
  { title: 'seq', value: (row) => row.seq || row.id, right: true },
  { title: 'sent', value: (row) => dateTime(row.at) },
  { title: 'sender', value: (row) => row.senderName },
  { title: 'state', value: stateText },
  { title: 'acknowledged', value: answersText, right: true },
  { title: 'you', value: ownAnswer },
  ...(alarms.some(({ onDuty }) => onDuty) ? [{ title: 'on duty', value: onDutyText }] : []),
  {
    title: 'text',
    value: ({ text, grouped }) => excerpt(text, excerptLength) + (grouped > 0 ? ` (+${grouped})` : ''),
  },
]

const answersText = ({ roles, acknowledged, recipients }: AlarmView): string =>
  roles?.map(({ name, answeredBy }) => `${name}: ${answeredBy ?? 'no answer'}`).join(', ') ||
  `${acknowledged} of ${recipients}`

/** An alarm that someone else has taken no longer waits for the user. A cleared one does, although it has stopped ringing. */
function ownAnswer(alarm: AlarmView): string | null {
  const { state } = alarm
  if (alarm.mine !== 'waiting') return alarm.mine
  if (!isUnacknowledged(state)) return null
  return alarm.standby && state === 'ringing' ? 'standby' : 'waiting'
}

export const onDutyText = ({ onDuty }: AlarmView): string | null => onDuty?.join(', ') ?? null

/** Whether an acknowledgement would cover text that the table does not show. */
export const hasMoreText = (alarm: AlarmView): boolean =>
  isUnacknowledged(alarm.state) &&
  ([...alarm.text].length > excerptLength || Boolean(alarm.earlierTexts?.length))

/** The texts are indented, so that no line of theirs reads as the program's own. */
export const wholeText = ({ text, earlierTexts = [] }: AlarmView): string =>
  [indented(text), ...earlierTexts.map((earlier) => `Earlier:\n${indented(earlier)}`)].join('\n')

/** The state, followed by its details. */
export function stateText(alarm: AlarmView): string {
  const { state, closed, silencedUntil, reopened, reopensAt, summary, handedBackBy } = alarm
  if (closed === null && silencedUntil)
    return `${silencedUntil === alarm.delayedUntil ? 'delayed' : 'silenced'} until ${dateTime(silencedUntil)}`
  if (state === 'cleared' && summary) return 'events during maintenance, unacknowledged'
  if (state === 'cleared') return `cleared, ${closed === null ? progressText(alarm) : 'unacknowledged'}`
  const cause = handedBackBy ? `handed back by ${handedBackBy.displayName}, ` : reopened ? 'reopened, ' : ''
  if (closed === null)
    return `ringing, ${summary ? 'events during maintenance, ' : cause}${progressText(alarm)}`
  if (state === 'ended') return `ended, ${closingText(alarm)}`
  const closing =
    state === 'taken' && alarm.ack.from === 'all'
      ? `taken by ${alarm.roles ? 'each duty role' : 'everyone'}`
      : closingText(alarm)
  return closing + (reopensAt ? `, reopens ${dateTime(reopensAt)}` : '')
}

function closingText({ closed, ack, takenBy, clearedAt }: AlarmView): string {
  const reason = closed?.reason
  const isTaken = (reason === 'acknowledged' || reason === 'all-clear') && ack.from === 'any' && takenBy
  return [
    isTaken ? `taken by ${takenBy.displayName}` : reason !== 'all-clear' && reason,
    (reason === 'all-clear' || clearedAt !== undefined) && 'cleared',
  ]
    .filter(Boolean)
    .join(', ')
}

function progressText({ remainingMs, step, helpRequests }: AlarmView): string {
  if (helpRequests) return count(helpRequests, 'help request')
  if (step > 0) return `escalated to step ${step}`
  if (remainingMs === 0) return 'overdue'
  const unitMs = remainingMs > 7_200_000 ? 3_600_000 : remainingMs > 120_000 ? 60_000 : 1000
  return `due in ${formatDeadline(Math.round(remainingMs / unitMs) * unitMs)}`
}
