/** Turns an ntfy publish request into a message. The format is that of https://docs.ntfy.sh/publish/. */

import { isUtf8 } from 'node:buffer'
import { randomBytes } from 'node:crypto'
import type { IncomingHttpHeaders } from 'node:http'
import { type ErrorCode, HoldfastError } from '@holdfast/api/contract/errors'
import type { MessagePost } from '@holdfast/api/contract/messages'
import type { Priority } from '@holdfast/api/contract/names'
import { charsetOf, Decoder, isBinary, tooLargeNote, undecodedUrlNote } from '../../platform/decoder.ts'
import { decodeHeader } from '../../platform/encoded-words.ts'
import { invalidJsonNote } from '../../platform/parse-json.ts'
import type { SourceTraits } from '../../services/alarms/intake/source-traits.ts'
import { alarmFieldsOf, alarmOptionsIn, asksToRing, faultOf, usableAlarmOptions } from './alarm-options.ts'
import { hookJson, literalJson } from './body.ts'
import type { HookFacts } from './hook-report.ts'
import { fitted, validated } from './message.ts'
import { type Fields, isFields, joined, labelled, textIn } from './notification.ts'
import { hasAckField, isInvalidRequest, rawTextOf, refusalNote } from './unreadable.ts'

export interface PublishRequest extends Partial<SourceTraits> {
  /** Null: the body is JSON and names the topic. */
  topic: string | null
  query: URLSearchParams
  headers: IncomingHttpHeaders
  bytes: Buffer
  /** The body was too large, and `bytes` is its start. */
  isCut?: boolean | undefined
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
  eachRole: ['each-role'],
  onShift: ['on-shift'],
  key: [],
  occurrence: [],
  clear: [],
} as const

const priorityNumbers = new Map(Object.entries({ min: 1, low: 2, default: 3, high: 4, max: 5, urgent: 5 }))

/** @throws HoldfastError `bad-request` */
export function ntfyPublication(request: PublishRequest): Publication {
  const decoder = new Decoder(request.encoding)
  const parameters = parametersOf(request, decoder)
  const contentType = request.headers['content-type']
  const rings = () =>
    request.rings ||
    asksToRing(parameters.ack) ||
    (request.topic === null && hasAckField({ ...request, contentType }))
  /** A source that rings gets a note in place of a refusal. */
  function tolerant<T>(read: () => T, instead: () => T): T {
    try {
      return read()
    } catch (error) {
      if (!isInvalidRequest(error) || !rings()) throw error
      decoder.note(
        error instanceof PublishError && error.ntfyCode === 40024 ? invalidJsonNote : refusalNote(error),
      )
      return instead()
    }
  }
  const rawBody = () => ({
    topic: topicIn(request.bytes),
    message: rawTextOf({ ...request, contentType }),
    ...(hasAckField({ ...request, contentType }) && { ack: parameters.ack ?? 'default' }),
  })
  const { fileNote = '', body } =
    request.topic === null
      ? { body: tolerant(() => jsonBody(decoder.text(request.bytes, charsetOf(contentType))), rawBody) }
      : textBody(request, parameters, decoder)
  const fields: Fields = { ...parameters, ...body }
  const topic = request.topic ?? textIn(fields.topic)
  if (!/^[-\w]{1,64}$/.test(topic))
    throw new PublishError(
      40009,
      'The topic must be the name or ID of a channel: 1 to 64 letters, digits, - or _.',
    )
  tolerant(
    () => demandNoDelay(fields),
    () => undefined,
  )
  const [title, click, attach] = [textIn(fields.title), textIn(fields.click), textIn(fields.attach)]
  const message = textIn(fields.message) || 'triggered'
  const tags = (Array.isArray(fields.tags) ? fields.tags : textIn(fields.tags).split(','))
    .map(textIn)
    .filter(Boolean)
  const number = tolerant(
    () => priorityNumberOf(fields.priority),
    () => undefined,
  )
  const isMarkdown =
    /^(1|yes|true)$/i.test(textIn(fields.markdown)) ||
    /^text\/markdown\b/i.test(request.headers['content-type'] ?? '')
  const options = alarmOptionsIn(fields)
  const alarm = tolerant(
    () => alarmFieldsOf(options),
    () => alarmFieldsOf(usableAlarmOptions(options)),
  )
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
    ...faultOf(options),
    ...decoder.remarks,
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

export const asksForAck = (request: Pick<PublishRequest, 'headers' | 'query'>): boolean =>
  asksToRing(parametersOf(request).ack)

function demandNoDelay({ delay }: Fields): void {
  if (textIn(delay) !== '')
    throw new PublishError(40000, 'Scheduled delivery is not supported. Remove the delay.')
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
function parametersOf(
  { headers, query }: Pick<PublishRequest, 'headers' | 'query'>,
  decoder = new Decoder(),
): Fields {
  const found = Object.entries(aliases).map(([name, others]) => {
    const names = [name, ...others].flatMap((each) => [`x-${each}`, each])
    const inHeaders = names.map((each) => headerText(headers[each.toLowerCase()], decoder))
    // Browsers and proxies send a Priority header of their own (RFC 9218).
    const own = inHeaders.filter((value) => name !== 'priority' || !/^(u=\d|i$)/.test(value))
    return [name, [...own, ...names.map((each) => query.get(each))].find(Boolean)]
  })
  if (query.values().some((value) => value.includes('\ufffd'))) decoder.note(undecodedUrlNote)
  const fields: Fields = Object.fromEntries(found)
  return { ...fields, message: textIn(fields.message).replaceAll('\\n', '\n') }
}

/** Node gives 1 character for each byte of a header. Senders use raw text or encoded words (RFC 2047). */
function headerText(value: string | string[] | undefined, decoder: Decoder): string {
  if (typeof value !== 'string') return ''
  return decodeHeader(Buffer.from(value, 'latin1'), decoder).trim()
}

/** The body is the message or a file. A file is not stored, but must not keep the alarm out. */
function textBody(
  request: PublishRequest,
  { filename, attach }: Fields,
  decoder: Decoder,
): { body: Fields; fileNote?: string } {
  const { bytes, isCut, headers } = request
  const charset = charsetOf(headers['content-type'])
  const peeked = decoder.peek(bytes, charset)
  const isFile = (isCut && hasTextBesideBody(request)) || (!isUtf8(bytes) && isBinary(peeked))
  if (isFile || (filename && !attach))
    return { body: {}, fileNote: `[${labelled('File not stored', textIn(filename))}]` }
  const message = (isCut ? peeked : decoder.text(bytes, charset)).trim()
  if (isCut) decoder.note(tooLargeNote)
  return { body: message === '' ? {} : { message } }
}

const fieldNames = new Map(['topic', ...Object.keys(aliases)].map((name) => [name.toLowerCase(), name]))

/** Like ntfy's, the field names are case-insensitive. */
function jsonOf(text: string, parse = hookJson): Fields | undefined {
  const value = parse(text)
  if (!isFields(value)) return undefined
  const renamed = Object.entries(value).map(([name, each]) => [
    fieldNames.get(name.toLowerCase()) ?? name,
    each,
  ])
  return { ...Object.fromEntries(renamed), ...value }
}

function jsonBody(text: string): Fields {
  const value = jsonOf(text)
  if (isFields(value)) {
    const numeric = ['title', 'message'].filter((name) => typeof value[name] === 'number')
    for (const name of numeric) value[name] = jsonOf(text, literalJson)?.[name] ?? value[name]
    return value
  }
  throw new PublishError(
    40024,
    'The body must be a JSON object, such as {"topic": "alarms", "message": "…"}.',
  )
}

/** The topic in a JSON body, even if the rest is invalid. */
export function topicIn(bytes: Buffer): unknown {
  const text = new Decoder().text(bytes)
  return jsonOf(text)?.topic ?? /"topic"\s*:\s*"([-\w]{1,64})"/i.exec(text)?.[1]
}
