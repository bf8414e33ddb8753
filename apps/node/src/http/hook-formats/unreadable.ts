/** A source that rings also rings what it cannot read, because nobody reads the error that its equipment gets. */
import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import { redactBody } from '../../platform/credentials/redact.ts'
import { charsetOf, Decoder, isBinary } from '../../platform/decoder.ts'
import { invalidJsonNote } from '../../platform/parse-json.ts'
import { alarmOptionsIn, asksToRing, usableAlarmOptions } from './alarm-options.ts'
import { hookJson } from './body.ts'
import { fitted, type HookMessage, type HookRequest, hookMessage } from './message.ts'
import { fieldsIn, textIn } from './notification.ts'
import { validOptionsIn } from './post-options.ts'

export const isInvalidRequest = (error: unknown): error is HoldfastError =>
  error instanceof HoldfastError && (error.code === 'bad-request' || error.code === 'too-large')

export const refusalNote = ({ text, message }: HoldfastError): NodeText =>
  msg`The request could not be read in full. ${text ?? message.replace(/\.?$/, '.')}`

type RawRequest = Pick<HookRequest, 'bytes' | 'contentType' | 'encoding'>

const textOf = ({ bytes, contentType, encoding }: RawRequest): string =>
  new Decoder(encoding).peek(bytes, charsetOf(contentType)).replaceAll('\0', '')

/** The start of a body, as it was sent. */
export function rawTextOf(request: RawRequest): string {
  const text = textOf({ ...request, bytes: request.bytes.subarray(0, 4 * limits.bodyBytes) })
  return isBinary(text) ? '(binary data)' : fitted(redactBody(text.trim())).text || '(empty)'
}

/** The body may be invalid JSON, so it is only searched. */
export const hasAckField = (request: RawRequest): boolean =>
  /"ack"\s*:(?!\s*(?:false|null|0|""|"(?:false|no|0)")\s*(?:[,}]|$))/.test(textOf(request))

/** Reads as much as possible of a request that was refused, by the rules for forms, under which no field refuses a message. */
export async function unreadableMessage(request: HookRequest, refusal: HoldfastError): Promise<HookMessage> {
  const inQuery = Object.fromEntries(request.query)
  const isJson = request.contentType?.startsWith('application/json') === true
  const asked = alarmOptionsIn(inQuery)
  if (!asksToRing(asked.ack) && hasAckField(request)) asked.ack = deadlineIn(request)
  const { reply, files, ...options } = validOptionsIn({ ...inQuery, text: '' })
  const { text, title, message } = inQuery
  const kept = Object.entries({ text, title, message, ...options, ...usableAlarmOptions(asked) })
  const query = new URLSearchParams(
    kept.flatMap(([name, value]): [string, string][] => (value ? [[name, textIn(value)]] : [])),
  )
  const contentType = isJson ? request.contentType?.replace('application/', 'text/') : request.contentType
  const read = isBinary(textOf(request))
    ? await rawMessage({ ...request, query })
    : await hookMessage({ ...request, query, contentType }).catch((error: unknown) =>
        isInvalidRequest(error) ? rawMessage({ ...request, query }) : Promise.reject(error),
      )
  const { notes = [] } = read.facts
  return {
    ...read,
    facts: {
      ...read.facts,
      notes:
        refusal.code === 'bad-request' && notes.includes(invalidJsonNote)
          ? notes
          : [...notes, refusalNote(refusal)],
      isUnreadable: true,
    },
  }
}

async function rawMessage(request: HookRequest): Promise<HookMessage> {
  const bytes = Buffer.from(rawTextOf(request))
  const message = await hookMessage({ ...request, contentType: 'text/plain; charset=utf-8', bytes })
  const decoder = new Decoder(request.encoding)
  if (!isBinary(textOf(request))) decoder.text(request.bytes, charsetOf(request.contentType))
  return { ...message, facts: { ...message.facts, notes: decoder.remarks.notes ?? [] } }
}

const deadlineIn = (request: RawRequest): string =>
  textIn(fieldsIn(hookJson(textOf(request))).ack) || 'default'
