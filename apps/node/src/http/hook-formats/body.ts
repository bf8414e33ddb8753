/** Decodes a webhook's body by its media type and charset: JSON, a form, a multipart form or plain text. */
import { isUtf8 } from 'node:buffer'
import { MIMEType } from 'node:util'
import { decodeText } from '@holdfast/api/client/text-file'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { parseJson } from '../../platform/parse-json.ts'
import { type Fields, isFields } from './notification.ts'

export type Body =
  | { kind: 'text'; text: string }
  /** `isSlack`: the JSON came in the form field `payload`, which only Slack's format uses. */
  | { kind: 'json'; value: unknown; isSlack?: boolean }

/** @throws HoldfastError `bad-request` for invalid JSON */
export async function decodeBody(bytes: Buffer, contentType = ''): Promise<Body> {
  const type = contentType.replace(/;.*/s, '').trim().toLowerCase()
  const charset = charsetOf(contentType)
  const text = decoded(bytes, charset)
  const mustBeJson = type.startsWith('application/json')
  if (mustBeJson || type === 'text/json' || type.endsWith('+json')) {
    const value = lenientJson(text)
    if (value !== undefined) return { kind: 'json', value }
    if (mustBeJson && text.trim() !== '')
      throw new HoldfastError(
        'bad-request',
        'The body is not valid JSON. Correct it, or send it as text/plain.',
      )
  }
  // Commands such as echo append a line break.
  const line = text.replace(/\r?\n$/, '')
  let form: Body | null = null
  if (type === 'application/x-www-form-urlencoded') form = urlEncodedForm(line, charset)
  if (type === 'multipart/form-data') form = await multipartForm(bytes, text, contentType)
  return form ?? { kind: 'text', text: line }
}

/** The standard name of the declared charset; undefined if it is absent or unknown. */
function charsetOf(contentType: string): string | undefined {
  try {
    const label = new MIMEType(contentType).params.get('charset')
    return label === null ? undefined : new TextDecoder(label).encoding
  } catch {
    return undefined
  }
}

/** Valid UTF-8 overrides the declared charset, because many HTTP libraries declare ISO-8859-1 for every body. */
function decoded(bytes: Buffer, charset: string | undefined): string {
  // UTF-16 and ISO-2022-JP can consist of ASCII bytes alone.
  if (isUtf8(bytes) && !bytes.includes(0) && charset !== 'iso-2022-jp') return new TextDecoder().decode(bytes)
  // The label "utf-16" does not give the byte order.
  if (charset === undefined || charset === 'utf-8' || (bytes[0] === 0xfe && bytes[1] === 0xff))
    return decodeText(bytes).text
  return new TextDecoder(charset).decode(bytes)
}

/** Also accepts raw line breaks and tabs in strings (shell scripts), trailing commas (templates), NaN and Infinity (Python). */
function lenientJson(text: string): unknown {
  const value = exactJson(text)
  if (value !== undefined) return value
  let isInString = false
  const escaped = text.replace(/\\.|["\n\r\t]|NaN|-?Infinity|,(?=\s*[\]}])/g, (token) => {
    if (token === '"') isInString = !isInString
    if (isInString) return token < ' ' ? JSON.stringify(token).slice(1, -1) : token
    if (token === ',') return ''
    return /NaN|Infinity/.test(token) ? `"${token}"` : token
  })
  return exactJson(escaped)
}

/** Integers above 2^53 become strings, because rounding would merge different ids. */
function exactJson(text: string): unknown {
  if (!/[:,[]\s*-?\d{16}/.test(text)) return parseJson(text)
  try {
    return JSON.parse(text, (_, value: unknown, context?: { source?: string }) =>
      Number.isInteger(value) && !Number.isSafeInteger(value) ? context?.source : value,
    )
  } catch {
    return undefined
  }
}

/** `curl -d` declares every body as a form, so only one with the field `payload` or `text` counts as such. */
function urlEncodedForm(text: string, charset: string | undefined): Body | null {
  const unencoded = text.startsWith('payload=') ? jsonField({ payload: text.slice('payload='.length) }) : null
  if (unencoded !== null) return unencoded
  const pairs = text.split(/&(?=[\w.%-]+=)/).map((pair) => /^([\w.%-]+)=(.*)$/s.exec(pair))
  const isForm = /^(text|payload)=/.test(text) || !/\s/.test(text)
  if (!isForm || pairs.includes(null)) return null
  const fields: Fields = Object.fromEntries(
    pairs.map((pair) => [pair?.[1], formValue(pair?.[2] ?? '', charset)]),
  )
  return jsonField({ payload: fields.payload }) ?? ('text' in fields ? { kind: 'json', value: fields } : null)
}

/** A value with white space was not encoded, so its `+` and `%` are literal. */
function formValue(value: string, charset: string | undefined): string {
  if (/\s/.test(value)) return value
  const latin1 = Buffer.from(value.replaceAll('+', ' '))
    .toString('latin1')
    .replace(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)))
  return decoded(Buffer.from(latin1, 'latin1'), charset)
}

async function multipartForm(bytes: Buffer, text: string, contentType: string): Promise<Body | null> {
  const parse = async (body: Uint8Array<ArrayBuffer> | string) => [
    ...(await new Response(body, { headers: { 'content-type': contentType } }).formData()),
  ]
  try {
    let parts = await parse(new Uint8Array(bytes))
    // The parser reads every field as UTF-8.
    if (parts.some(([, value]) => typeof value === 'string' && value.includes('\ufffd')))
      parts = await parse(text)
    const fields: Fields = Object.fromEntries(parts.filter(([, value]) => typeof value === 'string'))
    const files = parts.flatMap(([, value]) => (typeof value === 'string' ? [] : [value.name]))
    if (files.length > 0) {
      const name = 'text' in fields ? 'text' : 'message'
      fields[name] = `${fields[name] ?? ''}\n[Files not stored: ${files.join(', ')}]`.trim()
    }
    return jsonField(fields) ?? { kind: 'json', value: fields }
  } catch {
    return null
  }
}

/** Slack's senders put their JSON in the field `payload`, and Uptime Kuma puts it in `data`. */
function jsonField(fields: Fields): Body | null {
  for (const name of ['payload', 'data']) {
    const text = fields[name]
    const value = typeof text === 'string' ? lenientJson(text) : undefined
    if (isFields(value) || Array.isArray(value)) return { kind: 'json', value, isSlack: name === 'payload' }
  }
  return null
}
