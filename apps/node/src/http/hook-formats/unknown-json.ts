/** JSON of no known format, as one `path: value` line per value, with credentials redacted. Only a source's rules give its states a meaning. */
import { limits } from '@holdfast/api/contract/limits'
import {
  pairNameKeys,
  type Secrecy,
  secrecyOf,
  secrecyOfPair,
} from '../../platform/credentials/field-names.ts'
import { redactValue } from '../../platform/credentials/redact.ts'
import {
  fieldsIn,
  highest,
  isFields,
  labelled,
  labelPriority,
  type Notification,
  textIn,
} from './notification.ts'

/** Top-level fields that are shown first and without their names. */
export const headlines = ['title', 'subject', 'summary', 'text', 'message', 'msg', 'content', 'body']

export function unknownJson(value: unknown): Notification {
  const items: unknown[] = Array.isArray(value) ? value : [value]
  const named = headlines
    .map((name) => [name, fieldsIn(value)[name]])
    .filter(([, text]) => typeof text === 'string')
  return {
    text: limitedText(itemLines(items)),
    level: highest(items.map((item) => labelPriority(fieldsIn(item)))),
    fields: Object.fromEntries(named),
  }
}

/** One `name: value` line per value. Names may repeat. */
export function fieldsText(fields: readonly (readonly [string, unknown])[]): string {
  function* all(): Generator<string> {
    for (const [name, value] of fields) yield* lines('', { [name]: value })
  }
  return limitedText(all())
}

function limitedText(all: Iterable<string>): string {
  let text = ''
  // Paths repeat on every line, so the text can be far larger than the body.
  for (const line of all) {
    text += `${line}\n`
    if (text.length > 2 * limits.bodyBytes) break
  }
  return text.trim()
}

function* itemLines(items: readonly unknown[]): Generator<string> {
  for (const item of items) {
    if (!isFields(item)) {
      yield* lines('', item)
      continue
    }
    const leading = headlines.filter((name) => typeof item[name] === 'string')
    yield* leading.map((name) => textIn(item[name])).filter(Boolean)
    yield* lines('', Object.fromEntries(Object.entries(item).filter(([key]) => !leading.includes(key))))
    if (Object.keys(item).length > 0) yield ''
  }
}

/** `flattenDeepJson` has limited the depth. */
function* lines(path: string, value: unknown, secrecy: Secrecy = 'none'): Generator<string> {
  const shown = (each: unknown) => redactValue(secrecy, String(each ?? ''))
  if (typeof value !== 'object' || value === null) {
    if (textIn(value) !== '') yield labelled(path, shown(textIn(value)))
  } else if (!Array.isArray(value))
    for (const key of Object.keys(value))
      yield* lines(path === '' ? key : `${path}.${key}`, fieldsIn(value)[key], secrecyIn(value, key, secrecy))
  else if (value.every((each) => typeof each !== 'object')) {
    const list = value.map(shown).join(', ').trim()
    if (list !== '') yield labelled(path, list)
  } else for (const [index, child] of value.entries()) yield* lines(`${path}[${index}]`, child, secrecy)
}

function secrecyIn(object: object, key: string, parent: Secrecy): Secrecy {
  const name = key === 'value' && pairNameKeys.map((each) => textIn(fieldsIn(object)[each])).find(Boolean)
  return name ? secrecyOfPair(name, parent) : secrecyOf(key, parent)
}
