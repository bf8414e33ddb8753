/** Turns a webhook request into a message: 1. decode the body · 2. render its format · 3. apply the options · 4. validate. */

import { createHash } from 'node:crypto'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import { type MessagePost, messagePost } from '@holdfast/api/contract/messages'
import { redactBody } from '../../platform/credentials/redact.ts'
import { Decoder, undecodedUrlNote } from '../../platform/decoder.ts'
import {
  alarmFieldsOf,
  alarmOptionNames,
  alarmOptionsIn,
  areValidAlarmOptions,
  faultOf,
  foreignAlarmOptions,
} from './alarm-options.ts'
import { type Body, decodeBody } from './body.ts'
import { isGotifyPriority } from './gotify.ts'
import type { HookFacts } from './hook-report.ts'
import { type Draft, lenientDrafts } from './lenient.ts'
import { type Fields, fieldsIn, formatOf, highest, isFields, priorityOf } from './notification.ts'
import { optionsOf, urlPriority, validOptionsIn } from './post-options.ts'
import { isNative, render } from './render.ts'
import { fieldsText } from './unknown-json.ts'

export interface HookRequest {
  channel: string
  query: URLSearchParams
  contentType: string | undefined
  bytes: Buffer
  /** The request has Gotify's path or header. */
  isGotify?: boolean
  /** The source's setting. */
  encoding?: string | undefined
}

export interface HookMessage {
  post: MessagePost
  isTruncated: boolean
  facts: HookFacts
  /** The message with fewer options, to try in order if the node refuses it. */
  fallbacks?: Finished[]
  /** The `id` in the body, where it may name a device rather than a message. `post.id` is then a hash of the request. */
  sourceId?: string
  /** The fields of a Gotify request, which its answer repeats. */
  gotify?: Fields
}

type Finished = Pick<HookMessage, 'post' | 'isTruncated'>

const truncationMark = '\n[truncated]'

/** @throws HoldfastError `bad-request`, `too-large` */
export async function hookMessage(request: HookRequest): Promise<HookMessage> {
  const decoder = new Decoder(request.encoding)
  const body = await decodeBody(decoder, request.bytes, request.contentType, request.isGotify)
  const inQuery = Object.fromEntries(request.query)
  if (['text', 'title', 'message'].some((name) => inQuery[name]?.includes('\ufffd')))
    decoder.note(undecodedUrlNote)
  const message = messageInDialect(request, body, inQuery)
  return { ...message, facts: { ...message.facts, ...decoder.remarks } }
}

function messageInDialect(request: HookRequest, body: Body, inQuery: Record<string, string>): HookMessage {
  if (!request.isGotify) return messageOf(request, body, inQuery)
  // Gotify also reads its fields from the URL.
  const { title, message, priority, ...options } = inQuery
  const isNumber = isGotifyPriority(priority)
  const inBody = body.kind === 'text' ? (body.text === '' ? {} : null) : body.value
  const withUrlFields = (json: unknown) => ({
    title,
    message,
    ...(isNumber && { priority }),
    ...fieldsIn(json),
  })
  const gotify = withUrlFields(inBody)
  if (!isFields(inBody) || 'text' in inBody || 'text' in inQuery || gotify.message === undefined)
    return messageOf(request, body, inQuery)
  const merged: Body =
    body.kind === 'lenient'
      ? { ...body, value: gotify }
      : {
          kind: 'json',
          value: gotify,
          literal: body.kind === 'json' && body.literal ? withUrlFields(body.literal) : undefined,
        }
  return { ...messageOf(request, merged, isNumber ? options : inQuery), gotify }
}

function messageOf(
  { channel, bytes, isGotify }: HookRequest,
  body: Body,
  inQuery: Record<string, string>,
): HookMessage {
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
    // A form without the field `text` arrives here, as does JSON that is not declared as such.
    const shown = body.text === '' ? text : redactBody(text)
    const draft = { ...options, ...alarm, channel, text: shown }
    const message = shown === text ? { post: validated(draft), isTruncated: false } : finished(draft)
    const decoded = fitted(fieldsText(body.form ?? [])).text
    return { ...message, facts: { ...faultOf(alarmOptionsIn(inQuery)), ...(decoded && { decoded }) } }
  }
  const withUrlText = (json: unknown) =>
    isFields(json) && 'text' in inQuery ? { text: inQuery.text, ...json } : json
  const value = withUrlText(body.value)
  const {
    text: rendered,
    omitted = [],
    ...notification
  } = render(value, { ...(body.kind === 'lenient' && body), isGotify })
  if (body.kind === 'lenient') {
    const facts = { ...notification, ...faultOf(alarmOptions(inQuery, fieldsIn(value)), notification) }
    const [draft, ...fallbacks] = lenientDrafts({ ...body, value, isGotify }, inQuery, channel)
    return { ...finished(draft), facts, fallbacks: fallbacks.map(finished), ...sourceOf(fieldsIn(value)) }
  }
  const { level } = notification
  const inBody = bodyOptions(fieldsIn(value), bytes)
  const options = { ...optionsOf(inQuery), ...inBody }
  const alarmOptionsUsed = alarmOptions(inQuery, fieldsIn(value))
  const alarm = alarmFieldsOf(alarmOptionsUsed, notification)
  // The URL is the same for a monitor's alerts and its recoveries, so its priority applies only to the alerts.
  const isRecovery = level === 'resolved' || alarm.allClear
  const floor = isNative(fieldsIn(value)) ? undefined : priorityOf(urlPriority(inQuery, alarm))
  const asked = floor ? highest([floor, priorityOf(inBody.priority)]) : options.priority
  const priority = isRecovery ? inBody.priority : (asked ?? (alarm.ack ? 'urgent' : level))
  // Only the text uses the literal numbers: as a key, an ID or a status, 1.0 equals 1.
  const literal = body.literal === undefined ? undefined : withUrlText(body.literal)
  const text = literal === undefined ? rendered : render(literal, { isGotify }).text
  const message = finished({ ...options, ...alarm, ...formatOf(notification), priority, channel, text })
  const followsLevel = notification.parts && { followsLevel: asked === undefined && !alarm.ack }
  const facts = { ...notification, ...faultOf(alarmOptionsUsed, notification), ...followsLevel }
  if (isNative(fieldsIn(value))) return { ...message, facts }
  const shown = fieldsIn(literal ?? value)
  const isApplied = (name: string) =>
    (name !== 'id' && name in inBody) ||
    (alarmOptionNames.some((each) => each === name) && alarmOptionsUsed[name] === fieldsIn(value)[name])
  const details = fieldsText(omitted.filter((name) => !isApplied(name)).map((name) => [name, shown[name]]))
  return { ...message, facts: { ...facts, details: fitted(details).text }, ...sourceOf(fieldsIn(value)) }
}

function sourceOf(body: Fields): Pick<HookMessage, 'sourceId'> {
  const { id } = validOptionsIn(body)
  return typeof id === 'string' ? { sourceId: id } : {}
}

function finished(draft: Draft): Finished {
  const { text, isTruncated } = fitted(draft.text)
  return { post: validated({ ...draft, text }), isTruncated }
}

/** A mistake in Holdfast's own format is refused. Other formats may use the same names differently, so theirs is ignored. */
function bodyOptions(body: Fields, bytes: Buffer): Fields {
  if ('text' in body && isNative(body)) return optionsOf(body)
  const options = validOptionsIn(body)
  // A monitor sends a problem and its recovery under one event id, so only an identical body is a retry.
  return 'id' in options
    ? { ...options, id: createHash('sha256').update(bytes).digest('base64url') }
    : options
}

/** The body's options override the URL's. As in `bodyOptions`, invalid or weaker ones in another format are ignored. */
function alarmOptions(query: Fields, body: Fields): Fields {
  const inQuery = alarmOptionsIn(query)
  const all = { ...inQuery, ...(isNative(body) ? alarmOptionsIn(body) : foreignAlarmOptions(body, query)) }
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
