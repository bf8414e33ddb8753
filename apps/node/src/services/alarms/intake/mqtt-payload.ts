import { isUtf8 } from 'node:buffer'
import { priorities } from '@holdfast/api/contract/names'
import { redactJson } from '../../../platform/credentials/redact.ts'
import { flattenDeepJson } from '../../../platform/parse-json.ts'
import { formerNameOfMessage } from '../../../upgrade/alarm-keys.ts'
import type { Alarm } from './alarm.ts'
import { envelopeLengthIn } from './alarm-text.ts'

/** `TOPIC: TEXT`. The topic `pumps/3` is for the channel pumps. */
export function alarmOfMessage(topic: string, payload: Buffer): Alarm {
  const decoded = redactJson(decodePayload(payload))
  const { text, fields, ...report } = fromJson(decoded) ?? { text: decoded, priority: 'normal' }
  const whole = `${topic}: ${text.trim() || '(empty)'}`
  return {
    ...report,
    ...{ text: whole, envelopeLength: envelopeLengthIn(whole, `${topic}: `), topic, to: topic.split('/', 1) },
    fields: { topic, ...(fields ?? { payload: decoded.trim() }) },
    formerName: formerNameOfMessage(topic, report.key),
  }
}

/** UTF-8, UTF-16 with a byte order mark, or Windows-1252. Binary data is shown in hexadecimal. */
function decodePayload(payload: Buffer): string {
  const encoding = encodingOf(payload)
  const decoded = new TextDecoder(encoding).decode(payload)
  let end = decoded.length
  while (decoded[end - 1] === '\0') end -= 1
  // C strings end with NUL and may be padded, but so may a binary number of 2 or 4 bytes.
  const text = end >= 4 || (end > 0 && end === decoded.length - 1) ? decoded.slice(0, end) : decoded
  const controls = text.length - text.replaceAll(/[^\P{Cc}\t\r\n]/gu, '').length
  const nonAscii = encoding === 'windows-1252' ? payload.filter((byte) => byte > 127).length : 0
  const isBinary = controls > text.length / 10 || nonAscii > payload.length / 2
  return isBinary ? `0x${payload.toString('hex')}` : text
}

function encodingOf(payload: Buffer): string {
  if (isUtf8(payload)) return 'utf-8'
  const mark = payload.length > 2 && payload.length % 2 === 0 ? payload.readUInt16BE() : 0
  if (mark === 0xfffe) return 'utf-16le'
  return mark === 0xfeff ? 'utf-16be' : 'windows-1252'
}

/** An object's `text`, `priority`, `id`, `key` and `clear` have the names of a webhook's fields. Fields other than the first 3 follow the text. */
function fromJson(
  source: string,
): Pick<Alarm, 'text' | 'priority' | 'id' | 'fields' | 'key' | 'isClear'> | null {
  if (!source.trimStart().startsWith('{')) return null
  const json = flattenDeepJson(source)
  try {
    const { text, id, ...fields } = JSON.parse(json, keepDigits) as Record<string, unknown>
    const priority = priorities.find((each) => each === show(fields.priority ?? '').toLowerCase())
    const common = {
      priority: priority ?? 'normal',
      fields: Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, show(value)])),
      key: fields.key == null || fields.key === '' ? undefined : show(fields.key),
      isClear: /^(true|yes|1)$/i.test(show(fields.clear ?? '')),
    }
    if (typeof text !== 'string' || text.trim() === '') return { text: json, ...common }
    const others = Object.entries(fields)
      .filter(([name]) => name !== 'priority' || priority === undefined)
      .map(([name, value]) => `${name}=${show(value)}`)
    return {
      text: others.length === 0 ? text : `${text} (${others.join(', ')})`,
      ...common,
      id: id === undefined ? undefined : show(id),
    }
  } catch {
    return null
  }
}

const show = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value))

/** A 64-bit counter does not fit a JavaScript number. */
const keepDigits = (_name: string, value: unknown, context?: { source?: string }): unknown =>
  typeof value === 'number' && context?.source !== undefined
    ? (JSON as JSON & { rawJSON(text: string): unknown }).rawJSON(context.source)
    : value
