import { createHash } from 'node:crypto'
import { type AlertRule, alertKey } from '@holdfast/api/contract/alerts'
import type { MessagePost } from '@holdfast/api/contract/messages'
import type { Alert } from '@holdfast/api/contract/overview'
import { oneLine } from '@holdfast/api/contract/printable'
import { utc } from '../../../platform/alerts.ts'
import type { OpenAlert } from './collector.ts'

export interface AlertEvent {
  /** `missed`: the alert ended before it could be delivered. */
  kind: 'open' | 'resolved' | 'missed'
  alert: OpenAlert
}

export interface Notification {
  /** The same for the same events, on every node. */
  id: string
  subject: string
  text: string
  isSevere: boolean
  /** Only of a rule that rings. */
  alarm?: Pick<MessagePost, 'ack' | 'alarmKey' | 'occurrence' | 'allClear' | 'priority'>
  /** Only of a rule that rings: the event of `site-disconnected`, which the site also posts. */
  outage?: AlertEvent
}

export const clientIdOf = ({ id }: Notification): string => `alert-${id}`

/** Identifies a rule together with its channel, because a new channel gets the open alerts again. */
export const ruleKey = ({ id, target }: AlertRule): string =>
  target.kind === 'channel' ? `${id} ${target.channel}` : id

const levelWords: Record<Alert['level'], string> = { alert: 'Alert', warning: 'Warning', info: 'Notice' }

const heading = ({ kind, alert }: AlertEvent): string =>
  `${kind === 'open' ? levelWords[alert.level] : 'Resolved'}: ${alert.code} on ${alert.node}`

function paragraph(event: AlertEvent): string {
  const { message, since } = event.alert
  const body = {
    open: `${message} (since ${utc(since)})`,
    resolved: `The alert was: ${message}`,
    missed: `The alert began at ${utc(since)} and ended before it could be delivered: ${message}`,
  }[event.kind]
  return `${oneLine(heading(event))}\n${oneLine(body)}`
}

/** One notification for all events, so that a burst of alerts is one mail. */
function notificationText(events: readonly AlertEvent[]): Omit<Notification, 'id'> {
  const [first] = events
  const more = events.length > 1 ? ` and ${events.length - 1} more` : ''
  return {
    subject: first === undefined ? '' : oneLine(`${heading(first)}${more}`),
    text: events.map(paragraph).join('\n\n'),
    isSevere: events.some(({ kind, alert }) => kind === 'open' && alert.level === 'alert'),
  }
}

const digest = (value: unknown): string =>
  createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 32)

function alarmOf({ kind, alert }: AlertEvent, withinMs: number): NonNullable<Notification['alarm']> {
  const alarmKey = `alert-${digest(alertKey(alert))}`
  switch (kind) {
    case 'open':
      return { priority: 'urgent', ack: { withinMs, from: 'any' }, alarmKey, occurrence: String(alert.since) }
    case 'resolved':
      return { alarmKey, allClear: true }
    case 'missed':
      // The fault is over, so it rings without a deadline or escalation.
      return { priority: 'urgent' }
  }
}

/** @param events exactly 1 if the rule rings */
export function notificationOf({ id, ackWithinMs }: AlertRule, events: readonly AlertEvent[]): Notification {
  const [first] = events
  const facts = events.map(({ kind, alert }) => [kind, alertKey(alert), alert.level, alert.since])
  return {
    id: digest([id, facts]),
    ...notificationText(events),
    ...(ackWithinMs && first && { alarm: alarmOf(first, ackWithinMs) }),
    ...(ackWithinMs && first?.alert.code === 'site-disconnected' && { outage: first }),
  }
}
