/** Recognizes the format of a webhook's JSON or form, and renders it as text. */
import { messagePost } from '@holdfast/api/contract/messages'
import { alarmOptionNames } from './alarm-options.ts'
import { gotifyMessage } from './gotify.ts'
import { alertGroup, grafanaLegacy, uptimeKuma } from './monitors.ts'
import { type Fields, isFields, labelPriority, listIn, type Notification, textIn } from './notification.ts'
import { hasSlackFields, loneText, slackFields, slackMessage } from './slack.ts'
import { unknownJson } from './unknown-json.ts'

export interface Rendered extends Notification {
  /** Top-level fields that are neither in the text nor part of the sender's format. */
  omitted?: string[]
}

/** The format that the request itself indicates. */
export interface Dialect {
  isSlack?: boolean | undefined
  isGotify?: boolean | undefined
}

export function render(value: unknown, { isSlack = false, isGotify = false }: Dialect = {}): Rendered {
  if (!isFields(value)) return unknownJson(value)
  const omitted = Object.keys(value).filter((name) => name !== 'text')
  const slack = isSlack || hasSlackFields(value) ? slackMessage(value) : null
  if (slack !== null) {
    // A device may have its own `username` or `channel`.
    const isKnownFormat = isSlack || [value.attachments, value.blocks].flatMap(listIn).some(isFields)
    const known = isKnownFormat ? [...slackFields, 'channel'] : []
    return { ...slack, omitted: omitted.filter((name) => !known.includes(name)) }
  }
  const monitor = alertGroup(value) ?? grafanaLegacy(value) ?? uptimeKuma(value)
  // A Microsoft Teams card keeps its title and facts outside `text`.
  if (value['@type'] === 'MessageCard') return unknownJson(value)
  if (typeof value.text === 'string' && (textIn(value.text) !== '' || isNative(value)))
    return {
      ...(monitor ?? { omitted }),
      text: loneText(value.text),
      level: monitor?.level ?? (isNative(value) ? undefined : labelPriority(value)),
    }
  if (typeof value.text === 'number') return { text: String(value.text), omitted }
  return monitor ?? gotifyMessage(value, isGotify) ?? unknownJson(value)
}

/** Whether the body has only the fields of Holdfast's own format. A `key` without `ack` or `clear` belongs to another format. */
export function isNative(body: Fields): boolean {
  const alarmNames: readonly string[] = 'ack' in body || 'clear' in body ? alarmOptionNames : []
  return Object.keys(body).every(
    (name) => Object.hasOwn(messagePost.shape, name) || alarmNames.includes(name),
  )
}
