/** Turns an ntfy publish request into a message. The format is that of https://docs.ntfy.sh/publish/. */

import { isUtf8 } from 'node:buffer'
import { randomBytes } from 'node:crypto'
import type { IncomingHttpHeaders } from 'node:http'
import { decodeText } from '@holdfast/api/client/text-file'
import { type ErrorCode, HoldfastError } from '@holdfast/api/contract/errors'
import type { MessagePost } from '@holdfast/api/contract/messages'
import type { Priority } from '@holdfast/api/contract/names'
import { flattenDeepJson, parseJson } from '../../platform/parse-json.ts'
import { decodeLegacyText } from '../../services/alarms/intake/legacy-text.ts'
import { alarmFieldsOf, alarmOptionsIn, faultOf } from './alarm-options.ts'
import { literalJson } from './body.ts'
import type { HookFacts } from './hook-report.ts'
import { fitted, validated } from './message.ts'
import { type Fields, isFields, joined, labelled, textIn } from './notification.ts'

export interface PublishRequest {
  /** Null: the body is JSON and names the topic. */
  topic: string | null
  query: URLSearchParams
  headers: IncomingHttpHeaders
  /** Null: the body was too large to keep. */
  bytes: Buffer | null
}

export interface Publication {
  post: MessagePost
  facts: HookFacts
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
  rollCall: ['roll-call'],
  key: [],
  occurrence: [],
  clear: [],
} as const

const priorityNumbers = new Map(Object.entries({ min: 1, low: 2, default: 3, high: 4, max: 5, urgent: 5 }))

/** @throws HoldfastError `bad-request` */
export function ntfyPublication(request: PublishRequest): Publication {
  const parameters = parametersOf(request)
  const { fileNote = '', body } =
    request.topic === null ? { body: jsonBody(request.bytes) } : textBody(request, parameters)
  const fields = { ...parameters, ...body }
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
  const lines = [title, message, fileNote, tags.length > 0 ? `Tags: ${tags.join(', ')}` : '', click, attach]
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
  const facts: HookFacts = {
    ...faultOf(alarmOptionsIn(fields)),
    fields: { title, message },
    level: priorityFor(number ?? 3),
  }
  return { post, facts, echo }
}

/** Whether the headers or the URL have a text, or declare the body a file. */
export function hasTextBesideBody(request: Pick<PublishRequest, 'headers' | 'query'>): boolean {
  const { message, title, filename } = parametersOf(request)
  return Boolean(message || title || filename)
}

const priorityFor = (number: number): Priority => (number === 5 ? 'urgent' : number === 4 ? 'high' : 'normal')

function priorityNumberOf(value: unknown): number | undefined {
  const word = textIn(value).toLowerCase()
  if (word === '' || value === 0) return undefined
  const number = /^[1-5]$/.test(word) ? Number(word) : priorityNumbers.get(word)
  if (number !== undefined) return number
  throw new PublishError(40007, 'The priority must be 1 to 5, or min, low, default, high, max or urgent.')
}

/** A header takes precedence over the query. */
function parametersOf({ headers, query }: Pick<PublishRequest, 'headers' | 'query'>): Fields {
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
  const decode = (latin1: string) => decodeLegacyText(Buffer.from(latin1, 'latin1'))
  const word = /=\?(?:utf-8|iso-8859-1|windows-1252)\?([bq])\?([^?\s]*)\?=(?:\s+(?==\?))?/gi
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

/** UTF-8, UTF-16 with a byte order mark, or Windows-1252. */
const decoded = (bytes: Buffer): string =>
  /^(fffe|feff|efbb)/.test(bytes.toString('hex', 0, 2)) ? decodeText(bytes).text : decodeLegacyText(bytes)

/** The body is the message or a file. A file is not stored, but must not keep the alarm out. */
function textBody(
  { bytes }: PublishRequest,
  { filename, attach }: Fields,
): { body: Fields; fileNote?: string } {
  const message = bytes === null ? '' : decoded(bytes).trim()
  const controls = bytes === null || isUtf8(bytes) ? 0 : (message.match(/[^\P{Cc}\s]/gu)?.length ?? 0)
  const isBinary = bytes === null || controls > Math.max(1, message.length / 50)
  if (isBinary || (filename && !attach))
    return { body: {}, fileNote: `[${labelled('File not stored', textIn(filename))}]` }
  return { body: message === '' ? {} : { message } }
}

const fieldNames = new Map(['topic', ...Object.keys(aliases)].map((name) => [name.toLowerCase(), name]))

/** Like ntfy's, the field names are case-insensitive. */
function jsonOf(bytes: Buffer, parse: (text: string) => unknown = parseJson): Fields | undefined {
  const value = parse(flattenDeepJson(decoded(bytes)))
  if (!isFields(value)) return undefined
  const renamed = Object.entries(value).map(([name, each]) => [
    fieldNames.get(name.toLowerCase()) ?? name,
    each,
  ])
  return { ...Object.fromEntries(renamed), ...value }
}

function jsonBody(bytes: Buffer | null): Fields {
  const value = bytes && jsonOf(bytes)
  if (bytes && isFields(value)) {
    const numeric = ['title', 'message'].filter((name) => typeof value[name] === 'number')
    for (const name of numeric) value[name] = jsonOf(bytes, literalJson)?.[name] ?? value[name]
    return value
  }
  throw new PublishError(
    40024,
    'The body must be a JSON object, such as {"topic": "alarms", "message": "…"}.',
  )
}

/** The topic in a JSON body, if it has one. */
export const topicIn = (bytes: Buffer): unknown => jsonOf(bytes)?.topic
