import type { Alert } from '@holdfast/api/contract/overview'
import { oneLine } from '@holdfast/api/contract/printable'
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
}

const levelWords: Record<Alert['level'], string> = { alert: 'Alert', warning: 'Warning', info: 'Notice' }

const utc = (at: number): string => `${new Date(at).toISOString().slice(0, 16).replace('T', ' ')} UTC`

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
export function notificationText(events: readonly AlertEvent[]): Omit<Notification, 'id'> {
  const [first] = events
  const more = events.length > 1 ? ` and ${events.length - 1} more` : ''
  return {
    subject: first === undefined ? '' : oneLine(`${heading(first)}${more}`),
    text: events.map(paragraph).join('\n\n'),
    isSevere: events.some(({ kind, alert }) => kind === 'open' && alert.level === 'alert'),
  }
}
