/** Turns an ntfy publish request into a message. The format is that of https://docs.ntfy.sh/publish/. */
import { isUtf8 } from 'node:buffer'
import { randomBytes } from 'node:crypto'
import type { IncomingHttpHeaders } from 'node:http'
import { type ErrorCode, HoldfastError } from '@holdfast/api/contract/errors'
import type { MessagePost } from '@holdfast/api/contract/messages'
import { parseJson } from '../../platform/parse-json.ts'
import { alarmFieldsOf, alarmOptionsIn } from './alarm-options.ts'
import { fitted, validated } from './message.ts'
import { type Fields, fieldsIn, isFields, joined, textIn } from './notification.ts'

export interface PublishRequest {
  /** Null: the body is JSON and names the topic. */
  topic: string | null
  query: URLSearchParams
  headers: IncomingHttpHeaders
  bytes: Buffer
}

export interface Publication {
  post: MessagePost
  /** The fields of ntfy's answer that repeat the request. */
  echo: Fields
}

/** A refusal for which ntfy has an error code of its own. */
export class PublishError extends HoldfastError {
  readonly ntfyCode: number

  constructor(ntfyCode: number, message: string, code: ErrorCode = 'bad-request') {
    super(code, message)
    this.ntfyCode = ntfyCode
  }
}

/** Each parameter's other names. Every name is also read as a header, with or without `X-`. */
const aliases = {
  message: ['m'],
  title: ['t'],
  priority: ['prio', 'p'],
  tags: ['tag', 'ta'],
  click: [],
  attach: ['a'],
  filename: ['file', 'f'],
  markdown: ['md'],
  delay: ['at', 'in'],
  ack: [],
  ackFrom: ['ack-from'],
  key: [],
  clear: [],
} as const

const priorityNumbers = new Map(Object.entries({ min: 1, low: 2, default: 3, high: 4, max: 5, urgent: 5 }))

/** @throws HoldfastError `bad-request` */
export function ntfyPublication(request: PublishRequest): Publication {
  const parameters = parametersOf(request)
  const fields = {
    ...parameters,
    ...(request.topic === null ? jsonBody(request.bytes) : textBody(request, parameters)),
  }
  const topic = request.topic ?? textIn(fields.topic)
  if (!/^[-\w]{1,64}$/.test(topic))
    throw new PublishError(
      40009,
      'The topic must be the name or ID of a channel: 1 to 64 letters, digits, - or _.',
    )
  if (textIn(fields.delay) !== '')
    throw new PublishError(40000, 'Scheduled delivery is not supported. Remove the delay.')
  const [title, click, attach] = [textIn(fields.title), textIn(fields.click), textIn(fields.attach)]
  const message = textIn(fields.message) || 'triggered'
  const tags = (Array.isArray(fields.tags) ? fields.tags : textIn(fields.tags).split(','))
    .map(textIn)
    .filter(Boolean)
  const number = priorityNumberOf(fields.priority)
  const isMarkdown =
    /^(1|yes|true)$/i.test(textIn(fields.markdown)) ||
    /^text\/markdown\b/i.test(request.headers['content-type'] ?? '')
  const alarm = alarmFieldsOf(alarmOptionsIn(fields))
  const lines = [title, message, tags.length > 0 ? `Tags: ${tags.join(', ')}` : '', click, attach]
  const post = validated({
    ...alarm,
    channel: topic,
    // The length of ntfy's IDs.
    id: randomBytes(6).toString('hex'),
    text: fitted(joined(lines, isMarkdown ? '\n\n' : '\n')).text,
    priority: priorityFor(number ?? (alarm.ack ? 5 : 3)),
    ...(isMarkdown && { format: 'markdown' }),
  })
  const echo = {
    topic,
    ...(title && { title }),
    message,
    ...(number && { priority: number }),
    ...(tags.length > 0 && { tags }),
    ...(click && { click }),
    ...(isMarkdown && { content_type: 'text/markdown' }),
  }
  return { post, echo }
}

const priorityFor = (number: number) => (number === 5 ? 'urgent' : number === 4 ? 'high' : 'normal')

function priorityNumberOf(value: unknown): number | undefined {
  const word = textIn(value).toLowerCase()
  if (word === '' || value === 0) return undefined
  const number = /^[1-5]$/.test(word) ? Number(word) : priorityNumbers.get(word)
  if (number !== undefined) return number
  throw new PublishError(40007, 'The priority must be 1 to 5, or min, low, default, high, max or urgent.')
}

/** A header takes precedence over the query. */
function parametersOf({ headers, query }: PublishRequest): Fields {
  const found = Object.entries(aliases).map(([name, others]) => {
    const names = [name, ...others].flatMap((each) => [`x-${each}`, each])
    const inHeaders = names.map((each) => headerText(headers[each.toLowerCase()]))
    // Browsers and proxies send a Priority header of their own (RFC 9218).
    const own = inHeaders.filter((value) => name !== 'priority' || !/^(u=\d|i$)/.test(value))
    return [name, [...own, ...names.map((each) => query.get(each))].find(Boolean)]
  })
  const fields: Fields = Object.fromEntries(found)
  return { ...fields, message: textIn(fields.message).replaceAll('\\n', '\n') }
}

/** Node reads headers as Latin-1. Senders use raw UTF-8 or encoded words (RFC 2047). */
function headerText(value: string | string[] | undefined): string {
  const decode = (latin1: string) => {
    const bytes = Buffer.from(latin1, 'latin1')
    return isUtf8(bytes) ? bytes.toString() : latin1
  }
  const word = /=\?(?:utf-8|iso-8859-1)\?([bq])\?([^?\s]*)\?=(?:\s+(?==\?))?/gi
  const unquote = (text: string) =>
    text
      .replaceAll('_', ' ')
      .replace(/=([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)))
  return decode(
    textIn(value).replace(word, (_, encoding: string, text: string) =>
      encoding.toLowerCase() === 'b' ? Buffer.from(text, 'base64').toString('latin1') : unquote(text),
    ),
  )
}

function textBody({ bytes }: PublishRequest, { filename, attach }: Fields): Fields {
  if (!isUtf8(bytes) || (filename && !attach))
    throw new PublishError(
      40014,
      'File uploads are not supported on this route. Send the message as UTF-8 text.',
    )
  const message = bytes.toString().trim()
  return message === '' ? {} : { message }
}

function jsonBody(bytes: Buffer): Fields {
  const value = parseJson(bytes.toString())
  if (isFields(value)) return value
  throw new PublishError(
    40024,
    'The body must be a JSON object, such as {"topic": "alarms", "message": "…"}.',
  )
}

/** The topic in a JSON body, if it has one. */
export const topicIn = (bytes: Buffer): unknown => fieldsIn(parseJson(bytes.toString())).topic
