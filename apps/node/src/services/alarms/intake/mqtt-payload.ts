import { redactJson } from '../../../platform/credentials/redact.ts'
import { Decoder, isBinary } from '../../../platform/decoder.ts'
import { flattenDeepJson, invalidJsonNote, type Reviver, readJson } from '../../../platform/parse-json.ts'
import { formerNameOfMessage } from '../../../upgrade/alarm-keys.ts'
import type { Alarm } from './alarm.ts'
import { envelopeLengthIn } from './alarm-text.ts'
import { descending, labelPriority, priorityOf } from './severity-words.ts'

/** `TOPIC: TEXT`. The topic `pumps/3` is for the channel pumps. */
export function alarmOfMessage(
  topic: string,
  payload: Buffer,
  decoder = new Decoder(),
  charset?: string,
): Alarm {
  const decoded = redactJson(decodePayload(payload, decoder, charset))
  const { text, fields, ...report } = fromJson(decoded, decoder) ?? { text: decoded, priority: 'normal' }
  const whole = `${topic}: ${text.trim() || '(empty)'}`
  return {
    ...report,
    ...{ text: whole, envelopeLength: envelopeLengthIn(whole, `${topic}: `), topic, to: topic.split('/', 1) },
    fields: { topic, ...(fields ?? { payload: decoded.trim() }) },
    formerName: formerNameOfMessage(topic, report.key),
    ...decoder.remarks,
  }
}

/** Binary data is shown in hexadecimal. */
function decodePayload(payload: Buffer, decoder: Decoder, charset: string | undefined): string {
  const decoded = decoder.peek(payload, charset)
  let end = decoded.length
  while (decoded[end - 1] === '\0') end -= 1
  // C strings end with NUL and may be padded, but so may a binary number of 2 or 4 bytes.
  const length = end >= 4 || (end > 0 && end === decoded.length - 1) ? end : decoded.length
  return isBinary(decoded.slice(0, length))
    ? `0x${payload.toString('hex')}`
    : decoder.text(payload, charset).slice(0, length)
}

/** An object's `text`, `priority`, `id`, `key` and `clear` have the names of a webhook's fields. Fields other than the first 3 follow the text. */
function fromJson(
  source: string,
  decoder: Decoder,
): Pick<Alarm, 'text' | 'priority' | 'id' | 'fields' | 'key' | 'isClear'> | null {
  if (!source.trimStart().startsWith('{')) return null
  const value = readJson(source, keepDigits)
  if (value === undefined) {
    // A text such as "{Pump 3} hot" was never meant as JSON.
    if (/^\s*\{\s*(?:["']|\w+\s*:|$)/.test(source)) decoder.note(invalidJsonNote)
    return null
  }
  const { text, id, ...fields } = value as Record<string, unknown>
  const stated = [priorityOf(fields.priority), labelPriority(fields)]
  const common = {
    priority: descending.find((each) => stated.includes(each)) ?? 'normal',
    fields: Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, show(value)])),
    key: fields.key == null || fields.key === '' ? undefined : show(fields.key),
    isClear: /^(true|yes|1)$/i.test(show(fields.clear ?? '')),
  }
  if (typeof text !== 'string' || text.trim() === '') return { text: flattenDeepJson(source), ...common }
  const others = Object.entries(fields)
    .filter(([name, value]) => name !== 'priority' || show(value).toLowerCase() !== common.priority)
    .map(([name, value]) => `${name}=${show(value)}`)
  return {
    text: others.length === 0 ? text : `${text} (${others.join(', ')})`,
    ...common,
    id: id === undefined ? undefined : show(id),
  }
}

const show = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value))

/** A 64-bit counter does not fit a JavaScript number. */
const keepDigits: Reviver = (_name, value, context) =>
  typeof value === 'number' && context?.source !== undefined
    ? (JSON as JSON & { rawJSON(text: string): unknown }).rawJSON(context.source)
    : value
