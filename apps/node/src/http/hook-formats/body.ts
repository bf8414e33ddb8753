/** Decodes a webhook's body by its media type and charset: JSON, a form, a multipart form or plain text. */

import { isUtf8 } from 'node:buffer'
import { MIMEType } from 'node:util'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import { secrecyOf } from '../../platform/credentials/field-names.ts'
import { redactTrailingFields } from '../../platform/credentials/redact.ts'
import { charsetOf, type Decoder } from '../../platform/decoder.ts'
import { invalidJsonNote, type Reviver, readJson } from '../../platform/parse-json.ts'
import { limitFields, limitJsonFields } from './field-limit.ts'
import { type Fields, isFields } from './notification.ts'

export type Field = readonly [name: string, value: unknown]

interface Parsed {
  value: unknown
  /** The JSON came in the form field `payload`, which only Slack's format uses. */
  isSlack?: boolean
  /** For display: the values of a URL-encoded form, with their plus signs. */
  literal?: Fields
  /** Form fields outside `value`: those beside a JSON field, and the earlier values of a repeated name. */
  others?: Field[]
  /** Of a multipart form. */
  boundary?: string | null
}

/** A form, or JSON of another media type than `application/json`. `text` is the unparsed body. */
export type LenientBody = Parsed & { kind: 'lenient'; text: string }

/** `literal` is `value` for display, with the digits of its numbers as they were sent. It is absent if they cannot differ. */
type JsonBody = { kind: 'json'; value: unknown; literal?: unknown }

/** `form`: the decoded fields of a form without the field `text`. */
type TextBody = { kind: 'text'; text: string; form?: Field[] | undefined }

export type Body = TextBody | JsonBody | LenientBody

type Decode = (bytes: Buffer) => string

/** A fraction, an exponent, a long integer or -0. */
const inexactNumber = /\d[.e][-+\d]|\d{16}|-0\b/i

/** @throws HoldfastError `bad-request` for invalid JSON */
export async function decodeBody(
  decoder: Decoder,
  bytes: Buffer,
  contentType = '',
  isGotify = false,
): Promise<Body> {
  const type = contentType.replace(/;.*/s, '').trim().toLowerCase()
  const charset = charsetOf(contentType)
  const decode: Decode = (part) => decoder.text(part, charset)
  const isMultipart = type === 'multipart/form-data'
  // The files of a multipart form need not be text.
  const text = isMultipart ? decoder.peek(bytes, charset) : decode(bytes)
  // Case-sensitive: the manual promises that any other spelling is accepted with any body.
  if (contentType.startsWith('application/json') && text.trim() !== '') {
    const value = hookJson(text)
    if (value !== undefined)
      return {
        kind: 'json',
        value,
        literal: inexactNumber.test(text) ? literalJson(text) : undefined,
      }
    throw new HoldfastError(
      'bad-request',
      'The body is not valid JSON. Correct it, or send it as text/plain.',
    )
  }
  // Commands such as echo append a line break.
  const line = text.replace(/\r?\n$/, '')
  let parsed: Parsed | null = null
  if (/^application\/json|^text\/json$|\+json$/.test(type)) parsed = { value: literalJson(text) }
  if (parsed && parsed.value === undefined && /^\s*[{[]/.test(text)) decoder.note(invalidJsonNote)
  const isForm = type === 'application/x-www-form-urlencoded'
  if (isForm) parsed = urlEncodedForm(line, decode, isGotify)
  if (isMultipart) parsed = await multipartForm(decoder, bytes, contentType)
  if (isMultipart && parsed === null) decode(bytes)
  return parsed?.value === undefined
    ? { kind: 'text', text: line, form: isForm ? textlessForm(line) : undefined }
    : { kind: 'lenient', text: line, ...parsed }
}

/** Undefined: the text is not JSON. */
export const hookJson = (text: string): unknown =>
  limitJsonFields(readJson(text, /[:,[]\s*-?\d{16}/.test(text) ? exactInteger : undefined))

/** Integers above 2^53 become strings, because rounding would merge different ids. */
const exactInteger: Reviver = (_name, value, context) =>
  Number.isInteger(value) && !Number.isSafeInteger(value) ? context?.source : value

/** Numbers that would be shown with other digits, such as `1.10`, become strings. Numeric options stay numbers. */
export function literalJson(text: string): unknown {
  // A reviver is slow, and a larger body does not fit into a message in any case.
  if (text.length > limits.bodyBytes) return hookJson(text)
  return limitJsonFields(
    readJson(text, (name, value, context) =>
      typeof value === 'number' &&
      String(value) !== context?.source &&
      name !== 'withinMs' &&
      name !== 'reply'
        ? context?.source
        : value,
    ),
  )
}

const fieldName = String.raw`[\p{L}\d_.%+[\]-]+`
const fieldSeparator = new RegExp(`&(?=${fieldName}=)`, 'u')
const encodedSpace = /(?!^\+\.?\d)\+/g
const fieldPattern = new RegExp(`^(${fieldName})=(.*)$`, 'su')

/** Names and undecoded values; null if the text is not a form. */
function pairsOf(text: string): [name: string, value: string][] | null {
  const pairs = limitFields(text.split(fieldSeparator), (pair) => pair.slice(0, pair.indexOf('=')))
  const matches = pairs.map((pair) => fieldPattern.exec(pair))
  if (matches.includes(null)) return null
  return matches.map((match) => [literalValue(match?.[1] ?? ''), redactTrailingFields(match?.[2] ?? '')])
}

/** Such as PRTG's. A single `name=value` may be prose. Each value gets 1 line, so that it cannot pose as another field. */
function textlessForm(text: string): Field[] | undefined {
  const pairs = text.length <= limits.bodyBytes ? pairsOf(text) : null
  if (pairs === null || pairs.length < 2) return undefined
  const spaced = (value: string) => (/\s/.test(value) ? value : value.replace(encodedSpace, '%20'))
  return pairs.map(([name, value]) => [name, literalValue(spaced(value)).replaceAll(/[\r\n]+/g, ' ')])
}

/** `curl -d` declares every body as a form, so only one with the field `payload` or `text`, or Gotify's `message`, counts as such. */
function urlEncodedForm(text: string, decode: Decode, isGotify: boolean): Parsed | null {
  const unencoded = text.startsWith('payload=') ? jsonIn(text.slice('payload='.length)) : undefined
  if (unencoded !== undefined) return { value: unencoded, isSlack: true }
  const isForm =
    /^(text|payload)=/.test(text) || (isGotify && /^(title|message|priority)=/.test(text)) || !/\s/.test(text)
  const pairs = isForm ? pairsOf(text) : null
  if (pairs === null) return null
  const fields = pairs.map(([name, value]): Field => [name, formValue(value, decode)])
  const literal = pairs.map(([name, value]): Field => [name, literalValue(value)])
  const hasText = fields.some(([name]) => name === 'text' || (isGotify && name === 'message'))
  return jsonField('payload', fields, literal) ?? (hasText ? plainFields(fields, literal) : null)
}

/** A value with white space was not encoded, so its `+` and `%` are literal. So is the sign of a leading number. */
function formValue(value: string, decode: Decode): string {
  if (/\s/.test(value)) return value
  // In many encodings, the second byte of a letter may be an unescaped ASCII character.
  return value
    .replace(encodedSpace, ' ')
    .replace(/%[\da-f]{2}\p{ASCII}*/giu, (escaped) => decode(bytesOfEscapes(escaped)))
}

const bytesOfEscapes = (escaped: string): Buffer =>
  Buffer.from(
    escaped.replace(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16))),
    'latin1',
  )

/** Devices often send values unencoded, as in `L1+L2` or `5%AC`, so only escapes of printable UTF-8 are decoded. */
function literalValue(value: string): string {
  if (/\s/.test(value)) return value
  return value.replace(/(?:%(?:[2-9a-f][\da-f]|0[9ad]))+/gi, (escapes) => {
    const bytes = Buffer.from(escapes.replaceAll('%', ''), 'hex')
    return isUtf8(bytes) ? bytes.toString() : escapes
  })
}

async function multipartForm(decoder: Decoder, bytes: Buffer, contentType: string): Promise<Parsed | null> {
  const parse = async (body: Uint8Array<ArrayBuffer> | string) => [
    ...(await new Response(body, { headers: { 'content-type': contentType } }).formData()),
  ]
  try {
    const parts = await parse(new Uint8Array(bytes))
    // The parser reads every field as UTF-8. With 1 character for each byte, it leaves the decoding to the caller.
    const undecoded = await parse(bytes.toString('latin1'))
    const fields = parts.flatMap(([name, value], index): Field[] =>
      typeof value === 'string'
        ? [[name, decoder.text(Buffer.from(String(undecoded[index]?.[1]), 'latin1'), charsetOf(contentType))]]
        : [],
    )
    // A file is shown under its own name, which would hide that its field is a credential.
    const files = parts.flatMap(([name, value]) =>
      typeof value === 'string' ? [] : [secrecyOf(name) === 'none' ? value : new File([value], name)],
    )
    const form = jsonField('payload', fields) ?? jsonField('data', fields) ?? plainFields(fields)
    const shown = await fileFields(decoder, files, bytes.length <= limits.bodyBytes)
    const boundary = new MIMEType(contentType).params.get('boundary')
    return { ...form, boundary, others: [...(form.others ?? []), ...shown] }
  } catch {
    return null
  }
}

/** The contents of text files, if they fit into the message, and the names of the other files. */
async function fileFields(decoder: Decoder, files: readonly File[], doFit: boolean): Promise<Field[]> {
  const fields: Field[] = []
  const omitted: string[] = []
  for (const file of files) {
    const content = doFit ? Buffer.from(await file.arrayBuffer()) : Buffer.alloc(0)
    if (content.length === 0 || content.includes(0)) omitted.push(file.name)
    else fields.push([file.name, decoder.text(content, charsetOf(file.type))])
  }
  return omitted.length === 0 ? fields : [...fields, ['', `[Files not stored: ${omitted.join(', ')}]`]]
}

/** Of a repeated name, the last value counts. */
function plainFields(fields: Field[], literal = fields): Parsed {
  const lastIndex = new Map(fields.map(([name], index) => [name, index]))
  return {
    value: Object.fromEntries(fields),
    literal: Object.fromEntries(literal),
    others: literal.filter(([name], index) => lastIndex.get(name) !== index),
  }
}

/** Slack's senders put their JSON in the field `payload`, and Uptime Kuma puts it in `data`. */
function jsonField(name: 'payload' | 'data', fields: Field[], literal = fields): Parsed | null {
  const index = fields.findLastIndex(([each]) => each === name)
  const value = jsonIn(fields[index]?.[1])
  return value === undefined
    ? null
    : { value, isSlack: name === 'payload', others: literal.toSpliced(index, 1) }
}

function jsonIn(text: unknown): object | undefined {
  const value = typeof text === 'string' ? literalJson(text) : undefined
  return isFields(value) || Array.isArray(value) ? value : undefined
}
