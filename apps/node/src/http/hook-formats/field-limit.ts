/** Each field of a webhook's body is examined several times on the main thread, and a body of 1 MB can have 200,000 of them. */
import { messagePost } from '@holdfast/api/contract/messages'
import { alarmOptionNames } from './alarm-options.ts'
import { isFields } from './notification.ts'
import { headlines } from './unknown-json.ts'

/** More than a message has room for: the shortest line, `a: 1`, takes 5 bytes. */
const maxFields = 7000

const meaningfulNames = new Set([
  ...Object.keys(messagePost.shape),
  ...alarmOptionNames,
  ...headlines,
  ...['payload', 'data', 'severity', 'level', 'status'],
])

/** The first `maxFields` fields. Of the later ones, those that decide the message's text or options stay, each with its last value. */
export function limitFields<Field>(fields: Field[], nameOf: (field: Field) => string): Field[] {
  if (fields.length <= maxFields) return fields
  const later = new Map<string, Field>()
  for (const field of fields.slice(maxFields)) {
    const name = nameOf(field)
    if (meaningfulNames.has(name) || meaningfulNames.has(name.toLowerCase()))
      later.set(name.toLowerCase(), field)
  }
  return [...fields.slice(0, maxFields), ...later.values()]
}

/** Applies `limitFields` to the top level of parsed JSON. */
export function limitJsonFields(value: unknown): unknown {
  if (!isFields(value)) return value
  const names = Object.keys(value)
  const kept = limitFields(names, (name) => name)
  return kept === names ? value : Object.fromEntries(kept.map((name) => [name, value[name]]))
}
