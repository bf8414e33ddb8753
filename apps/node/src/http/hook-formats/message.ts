/** Turns a webhook request into a message: 1. decode the body · 2. render its format · 3. apply the options · 4. validate. */
import { createHash } from 'node:crypto'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import { type MessagePost, messagePost } from '@holdfast/api/contract/messages'
import { alarmFieldsOf, alarmOptionNames, alarmOptionsIn, areValidAlarmOptions } from './alarm-options.ts'
import { decodeBody } from './body.ts'
import { alertGroup, grafanaLegacy, uptimeKuma } from './monitors.ts'
import { type Fields, fieldsIn, isFields, type Notification, priorityOf, textIn } from './notification.ts'
import { hasSlackFields, slackMessage } from './slack.ts'
import { levelOf, unknownJson } from './unknown-json.ts'

export interface HookRequest {
  channel: string
  query: URLSearchParams
  contentType: string | undefined
  bytes: Buffer
}

export interface HookMessage {
  post: MessagePost
  isTruncated: boolean
}

const optionNames = ['priority', 'id', 'reply', 'files'] as const
const truncationMark = '\n[truncated]'

/** @throws HoldfastError `bad-request`, `too-large` */
export async function hookMessage({ channel, query, contentType, bytes }: HookRequest): Promise<HookMessage> {
  const body = await decodeBody(bytes, contentType)
  const inQuery = Object.fromEntries(query)
  if (body.kind === 'text') {
    const text = body.text || (inQuery.text ?? '')
    if (Buffer.byteLength(text) > limits.bodyBytes)
      throw new HoldfastError('too-large', `The message text exceeds ${limits.bodyBytes} bytes.`)
    const alarm = alarmFieldsOf(alarmOptionsIn(inQuery))
    const options = {
      ...(alarm.ack && { priority: 'urgent' }),
      ...optionsOf(inQuery),
      ...(alarm.allClear && { priority: undefined }),
    }
    return { post: validated({ ...options, ...alarm, channel, text }), isTruncated: false }
  }
  const value = isFields(body.value) && 'text' in inQuery ? { text: inQuery.text, ...body.value } : body.value
  const notification = render(value, body.isSlack === true)
  const { level } = notification
  const inBody = bodyOptions(fieldsIn(value), bytes)
  const options = { ...optionsOf(inQuery), ...inBody }
  const alarm = alarmFieldsOf(alarmOptions(inQuery, fieldsIn(value)), notification)
  // The URL is the same for a monitor's alerts and its recoveries, so its priority applies only to the alerts.
  const isRecovery = level === 'resolved' || alarm.allClear
  const priority = isRecovery ? inBody.priority : (options.priority ?? (alarm.ack ? 'urgent' : level))
  const { text, isTruncated } = fitted(notification.text)
  return { post: validated({ ...options, ...alarm, priority, channel, text }), isTruncated }
}

function render(value: unknown, isSlack: boolean): Notification {
  if (!isFields(value)) return unknownJson(value)
  const slack = isSlack || hasSlackFields(value) ? slackMessage(value) : null
  if (slack !== null) return slack
  const monitor = alertGroup(value) ?? grafanaLegacy(value) ?? uptimeKuma(value)
  // A Microsoft Teams card keeps its title and facts outside `text`.
  if (value['@type'] === 'MessageCard') return unknownJson(value)
  if (typeof value.text === 'string' && (textIn(value.text) !== '' || isNative(value)))
    return {
      ...monitor,
      text: value.text,
      level: monitor?.level ?? (isNative(value) ? undefined : levelOf(value)),
    }
  if (typeof value.text === 'number') return { text: String(value.text) }
  return monitor ?? unknownJson(value)
}

/** Whether the body has only the fields of Holdfast's own format. A `key` without `ack` or `clear` belongs to another format. */
function isNative(body: Fields): boolean {
  const alarmNames: readonly string[] = 'ack' in body || 'clear' in body ? alarmOptionNames : []
  return Object.keys(body).every(
    (name) => Object.hasOwn(messagePost.shape, name) || alarmNames.includes(name),
  )
}

/** The options that are present, normalized but not validated. */
function optionsOf({ priority, id, reply, files }: Fields): Fields {
  // Mattermost nests the priority.
  const word = isFields(priority) ? priority.priority : priority
  const options = {
    priority: priorityOf(word) ?? word,
    id: typeof id === 'number' ? String(id) : id,
    reply: typeof reply === 'string' && /^\d+$/.test(reply) ? Number(reply) : reply,
    files,
  }
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value != null && value !== ''))
}

/** A mistake in Holdfast's own format is refused. Other formats may use the same names differently, so theirs is ignored. */
function bodyOptions(body: Fields, bytes: Buffer): Fields {
  // Without `text`, an `id` usually names a host or a check. As an idempotency key it would drop every later alarm.
  if (!('text' in body))
    return isFields(body.priority) || hasSlackFields(body) ? validOnly({ priority: body.priority }) : {}
  if (isNative(body)) return optionsOf(body)
  const options = validOnly(body)
  // A monitor sends a problem and its recovery under one event id, so only an identical body is a retry.
  return 'id' in options
    ? { ...options, id: createHash('sha256').update(bytes).digest('base64url') }
    : options
}

function validOnly(body: Fields): Fields {
  const options = optionsOf(body)
  const valid = optionNames.filter(
    (name) => name in options && messagePost.shape[name].safeParse(options[name]).success,
  )
  return Object.fromEntries(valid.map((name) => [name, options[name]]))
}

/** The body's options override the URL's. As in `bodyOptions`, invalid ones in another format are ignored. */
function alarmOptions(query: Fields, body: Fields): Fields {
  const inQuery = alarmOptionsIn(query)
  const all = { ...inQuery, ...alarmOptionsIn(body) }
  return 'text' in body && (isNative(body) || areValidAlarmOptions(all)) ? all : inQuery
}

/** Makes any text a valid message body. */
export function fitted(raw: string): { text: string; isTruncated: boolean } {
  const text = raw.toWellFormed().replaceAll('\0', '')
  if (Buffer.byteLength(text) <= limits.bodyBytes) return { text, isTruncated: false }
  const kept = Buffer.from(text).subarray(0, limits.bodyBytes - truncationMark.length)
  // Streaming omits a character that was cut in the middle.
  return { text: new TextDecoder().decode(kept, { stream: true }) + truncationMark, isTruncated: true }
}

/** @throws HoldfastError `bad-request` */
export function validated(value: Fields): MessagePost {
  if (value.text === '') throw new HoldfastError('bad-request', 'The request contains no text.')
  const parsed = messagePost.safeParse(value)
  if (parsed.success) return parsed.data
  const [issue] = parsed.error.issues
  throw new HoldfastError(
    'bad-request',
    [issue?.path.join('.'), issue?.message].filter(Boolean).join(': ').slice(0, 300),
  )
}
