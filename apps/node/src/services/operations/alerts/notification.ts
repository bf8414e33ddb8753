import { createHash } from 'node:crypto'
import { type AlertRule, alertKey } from '@holdfast/api/contract/alerts'
import { inEnglish, joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import { oneLine } from '@holdfast/api/contract/printable'
import { utcValue } from '../../../platform/alerts.ts'
import { textOf, verbatim } from '../../../platform/texts.ts'
import type { OpenAlert } from './collector.ts'

export interface AlertEvent {
  /** `missed`: the alert ended before it could be delivered. */
  kind: 'open' | 'resolved' | 'missed'
  alert: OpenAlert
  /** A ringing rule posts it without an alarm. */
  isQuiet?: true
  /** The alerts that its alarm lists. */
  listed?: readonly OpenAlert[]
}

export interface Notification {
  /** The same for the same events, on every node. */
  id: string
  subject: string
  text: NodeText
  isSevere: boolean
  /** Only of a rule that rings, unless it is a test. */
  event?: AlertEvent
}

/** Identifies a rule together with its channel, because a new channel gets the open alerts again. */
export const ruleKey = ({ id, target }: AlertRule): string =>
  target.kind === 'channel' ? `${id} ${target.channel}` : id

/** With 500 characters each, they fit into one message. */
const maxListed = 9

function heading({ kind, alert: { level, code, node } }: AlertEvent): NodeText {
  if (kind !== 'open') return msg`Resolved: ${code} on ${node}`
  return {
    alert: msg`Alert: ${code} on ${node}`,
    warning: msg`Warning: ${code} on ${node}`,
    info: msg`Notice: ${code} on ${node}`,
  }[level]
}

/** A text with a line break or a control character loses its ID, so that it cannot imitate another paragraph in any language. */
function asLine(text: NodeText): NodeText {
  const english = inEnglish(text)
  return oneLine(english) === english ? text : verbatim(oneLine(english))
}

function paragraph(event: AlertEvent): NodeText {
  const [message, since] = [asLine(textOf(event.alert)), utcValue(event.alert.since)]
  const body = {
    open: msg`${message} (since ${since})`,
    resolved: msg`The alert was: ${message}`,
    missed: msg`The alert began at ${since} and ended before it could be delivered: ${message}`,
  }[event.kind]
  return joinTexts([asLine(heading(event)), body], '\n')
}

/** Equal messages may conceal different names. */
const wordingKey = (alert: OpenAlert): string => JSON.stringify(textOf(alert))

/** Alerts with the same text are listed once. */
function paragraphs(event: AlertEvent): NodeText[] {
  const others = new Map(event.listed?.map((alert) => [wordingKey(alert), alert]))
  others.delete(wordingKey(event.alert))
  const shown = [...others.values()].slice(0, maxListed).map((alert) => paragraph({ kind: 'open', alert }))
  return [paragraph(event), ...shown, ...(others.size > maxListed ? [moreText] : [])]
}

const moreText = msg`The System health page lists further alerts.`

/** One notification for all events, so that a burst of alerts is one mail. */
function notificationText(events: readonly AlertEvent[]): Omit<Notification, 'id'> {
  const [first] = events
  const more = events.length > 1 ? ` and ${events.length - 1} more` : ''
  return {
    subject: first === undefined ? '' : oneLine(`${inEnglish(heading(first))}${more}`),
    text: joinTexts(events.flatMap(paragraphs), '\n\n'),
    isSevere: events.some(({ kind, alert }) => kind !== 'resolved' && alert.level === 'alert'),
  }
}

export const digest = (value: unknown): string =>
  createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 32)

/** @param events exactly 1 if the rule rings */
export function notificationOf({ id, ackWithinMs }: AlertRule, events: readonly AlertEvent[]): Notification {
  const [first] = events
  const facts = events.map(({ kind, alert }) => [kind, alertKey(alert), alert.level, alert.since])
  return {
    id: digest([id, facts]),
    ...notificationText(events),
    ...(ackWithinMs && first && { event: first }),
  }
}
