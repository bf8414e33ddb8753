'use client'
import { plural, t } from '@lingui/core/macro'
import type { ReactNode } from 'react'
import { useNow } from '../../../components/hooks/use-now.ts'
import { nodeNow } from '../../../lib/clock.ts'
import { formatDateTime, formatDuration, formatList, formatNumber, formatTime } from '../../../lib/format.ts'
import { isolated, shownName } from '../../../lib/text/shown-name.ts'
import { type Alarm, isRevised, isRollCall } from '../../../live/alarms/alarm.ts'
import { dayKey } from '../../messaging/messages/timeline.ts'
import css from './alarms.module.css'
import { answerLabel } from './answer-buttons.tsx'
import { type Fault, isEscalation, stateOfFault } from './fault.ts'
import { useSilenceOf } from './state-label.tsx'

/** The time of day, with the date unless it is today. */
export const shortTime = (at: number): string =>
  dayKey(at) === dayKey(nodeNow()) ? formatTime(at) : formatDateTime(at)

/** Beside an alarm's own time, a time on the same day needs no date. */
const timeIn = (alarm: Alarm, at: number): string =>
  dayKey(at) === dayKey(alarm.at) ? formatTime(at) : formatDateTime(at)

export const groupedText = (count: number): string =>
  plural(count, { one: '# more message grouped', other: '# more messages grouped' })

export const helpText = (count: number): string =>
  plural(count, { one: '# person needs help', other: '# people need help' })

/** The reason why a revised alarm asks again. */
export function revisionText({ reopened, handedBackBy }: Alarm): string {
  if (handedBackBy) return t`Handed back by ${{ name: isolated(shownName(handedBackBy.displayName)) }}`
  return reopened ? t`Not cleared` : t`Alarm updated`
}

/** The role `timer` keeps screen readers from announcing every tick. An early escalation ends the countdown before the deadline. */
export function Countdown({ alarm }: { alarm: Alarm }) {
  useNow()
  const leftMs = alarm.dueAt - performance.now()
  // Rounded up, so that a deadline of 10 min starts at 10 min.
  const unitMs = leftMs > 60_000 ? 60_000 : 1_000
  return (
    <span role="timer" data-overdue={leftMs <= 0}>
      {leftMs > 0
        ? t`Due in ${{ duration: formatDuration(Math.ceil(leftMs / unitMs) * unitMs) }}`
        : alarm.escalatedBy
          ? escalatedText(alarm.escalatedBy)
          : t`Overdue`}
    </span>
  )
}

function headline(alarm: Alarm): string | null {
  const { closed, ack, takenBy } = alarm
  if (closed === null && isRollCall(alarm)) return t`Roll call`
  if (closed === null && ack.eachRole) return t`Waiting for each duty role`
  if (closed === null) return ack.from === 'all' ? t`Waiting for everyone to acknowledge` : null
  const time = timeIn(alarm, closed.at)
  switch (closed.reason) {
    case 'acknowledged': {
      const by = takenBy ?? closed.by
      if (ack.from === 'all' || by === null) return t`Acknowledged at ${time}`
      return takenText(alarm, by)
    }
    case 'all-clear':
      return clearedText(alarm, closed.at)
    case 'cancelled':
      return closed.by
        ? t`Cancelled by ${{ name: isolated(shownName(closed.by.displayName)) }} at ${time}`
        : t`Cancelled at ${time}`
    case 'expired':
      return t`Expired at ${time}`
  }
}

function clearedText(alarm: Alarm, at: number): string {
  const time = timeIn(alarm, at)
  return alarm.clearedBy
    ? t`Cleared by ${{ name: isolated(shownName(alarm.clearedBy.displayName)) }} at ${time}`
    : t`All-clear at ${time}`
}

const escalatedText = ({ displayName }: NonNullable<Alarm['escalatedBy']>) =>
  t`Escalated by ${{ name: isolated(shownName(displayName)) }}`

const takenText = (alarm: Alarm, { displayName, at }: NonNullable<Alarm['takenBy']>) =>
  t`Taken by ${{ name: isolated(shownName(displayName)) }} at ${{ time: timeIn(alarm, at) }}`

function roleText({ name, answeredBy }: NonNullable<Alarm['roles']>[number]): string {
  const role = isolated(name)
  return answeredBy === null
    ? t`${role}: no answer`
    : t`${role}: answered by ${{ name: isolated(shownName(answeredBy)) }}`
}

function OwnAnswer({ alarm }: { alarm: Alarm }) {
  if (alarm.seenSafeBy !== undefined && alarm.unsent === null)
    return <span>{t`Seen safe by ${{ name: isolated(shownName(alarm.seenSafeBy)) }}`}</span>
  if (alarm.unsent !== null) return <b>{t`Not sent yet: ${{ answer: answerLabel(alarm, alarm.unsent) }}`}</b>
  if (alarm.needsHelp) return <b>{t`You asked for help`}</b>
  // Of an alarm for anyone, "Taken by" says it all.
  if (alarm.mine !== 'acknowledged' || alarm.ack.from === 'any') return null
  return <span>{isRollCall(alarm) ? t`You reported that you are safe` : t`You acknowledged`}</span>
}

function SilenceText({ fault }: { fault: Fault }) {
  const silence = useSilenceOf(fault)
  const until = silence?.until ?? fault.silencedUntil
  if (until === undefined) return null
  const time = shortTime(until)
  if (until === fault.delayedUntil) return <span>{t`Rings at ${time} if the fault is still active`}</span>
  if (silence === undefined) return <span>{t`Maintenance until ${time}`}</span>
  const name = isolated(shownName(silence.by))
  return (
    <>
      <span>
        {silence.shelved ? t`Shelved by ${name} until ${time}` : t`Maintenance by ${name} until ${time}`}
      </span>
      <bdi>{silence.reason}</bdi>
    </>
  )
}

/** Only the sender and managers receive live counts, so only they see them. */
export function AlarmState({ alarm, origin }: { alarm: Fault; origin: ReactNode }) {
  const { closed, ack, step, grouped, takenBy, clearedAt, canManage, helpRequests = 0 } = alarm
  const { onDuty, reopensAt, returns = 0 } = alarm
  const [count, total] = [formatNumber(alarm.acknowledged), formatNumber(alarm.recipients)]
  const state = stateOfFault(alarm)
  const hasDeadline = state === 'ringing' && !alarm.unstored
  const isClosedByAllClear = closed?.reason === 'all-clear'
  const title = headline(alarm)
  return (
    <div className={css.facts}>
      {origin}
      {alarm.unstored && <b>{t`Not yet stored`}</b>}
      {title !== null && <span>{title}</span>}
      {state === 'taken' && <span>{t`Still active`}</span>}
      {state === 'ringing' && isRevised(alarm) && !alarm.summary && <b>{revisionText(alarm)}</b>}
      {hasDeadline && <Countdown alarm={alarm} />}
      {hasDeadline && onDuty && <span>{t`Rings first: ${{ names: formatList(onDuty.map(isolated)) }}`}</span>}
      {state === 'silenced' && <SilenceText fault={alarm} />}
      {reopensAt !== undefined && (
        <span>{t`Rings again at ${{ time: shortTime(reopensAt) }} unless cleared`}</span>
      )}
      {isClosedByAllClear && ack.from === 'any' && (takenBy || !alarm.reopened) && (
        <span>{takenBy ? takenText(alarm, takenBy) : t`Not acknowledged`}</span>
      )}
      {!isClosedByAllClear && clearedAt !== undefined && <span>{clearedText(alarm, clearedAt)}</span>}
      {closed === null && !hasDeadline && alarm.escalatedBy && (
        <span>{escalatedText(alarm.escalatedBy)}</span>
      )}
      {canManage && helpRequests > 0 && <b>{helpText(helpRequests)}</b>}
      {alarm.roles?.map((role) => (
        <span key={role.name}>{roleText(role)}</span>
      ))}
      {canManage && ack.from === 'all' && !ack.eachRole && (
        <span>
          {isRollCall(alarm) ? t`${count} of ${total} answered` : t`${count} of ${total} acknowledged`}
        </span>
      )}
      <OwnAnswer alarm={alarm} />
      {step > 0 && !isEscalation(alarm) && <span>{t`Escalation step ${step}`}</span>}
      {grouped > 0 && <span>{groupedText(grouped)}</span>}
      {returns > 0 && <span>{plural(returns, { one: 'Returned # time', other: 'Returned # times' })}</span>}
    </div>
  )
}
