/**
 * Forms, and JSON of another media type than `application/json`. Their senders are often devices with their own meaning of
 * `id`, `priority` or `ack`, so no field may refuse or suppress the message: a field that is not applied is shown.
 */
import { createHash } from 'node:crypto'
import { limits } from '@holdfast/api/contract/limits'
import { redactBody } from '../../platform/credentials/redact.ts'
import { alarmFieldsOf, alarmOptionsIn, areValidAlarmOptions, foreignAlarmOptions } from './alarm-options.ts'
import type { Field, LenientBody } from './body.ts'
import {
  type Fields,
  fieldsIn,
  formatOf,
  highest,
  joined,
  type Notification,
  priorityOf,
  textIn,
} from './notification.ts'
import { optionsOf, urlPriority, validOptionsIn } from './post-options.ts'
import { type Dialect, render } from './render.ts'
import { fieldsText } from './unknown-json.ts'

export type Draft = Fields & { text: string }

/** Each is validated together with those before it, and overrides its alias. */
const alarmNames = ['alarmKey', 'key', 'ack', 'ackFrom', 'allClear', 'clear']

/** Options that can be well-formed and still be refused by the node, in the order in which they are given up. */
const refusable = [['reply', 'files'], alarmNames]

/** The message, then its fallbacks with fewer options. @throws HoldfastError `bad-request` for an invalid option in the URL */
export function lenientDrafts(
  body: LenientBody & Dialect,
  query: Fields,
  channel: string,
): [Draft, ...Draft[]] {
  const fields = fieldsIn(body.value)
  const rendered = render(body.value, body)
  const inQuery = optionsOf(query)

  function draft(ignored: readonly string[]): Draft {
    const offered = Object.fromEntries(Object.entries(fields).filter(([name]) => !ignored.includes(name)))
    const inBody = validOptionsIn(offered)
    const { alarm, applied } = alarmOf(query, 'text' in offered ? offered : {}, rendered)
    const isRecovery = alarm.allClear || rendered.level === 'resolved'
    const floor = isRecovery ? undefined : urlPriority(query, alarm)
    const implied = isRecovery ? undefined : alarm.ack ? 'urgent' : rendered.level
    const priority = highest([priorityOf(floor), priorityOf(inBody.priority)]) ?? floor ?? implied
    applied.push(...Object.keys(inBody).filter((name) => name !== 'priority' || inBody.priority === priority))
    const unused = (rendered.omitted ?? [])
      .map((name): Field => [name, (body.literal ?? fields)[name]])
      // An `id` may name the device. In `key=7&FIRE`, the word is part of the option's value.
      .filter(([name, value]) => !applied.includes(name) || name === 'id' || textIn(value).includes('&'))
    const text = joined([rendered.text, fieldsText([...unused, ...(body.others ?? [])])])
    const id = 'id' in inBody && { id: digestOf([channel, inQuery, alarmOptionsIn(query), contentOf(body)]) }
    return {
      ...inQuery,
      ...inBody,
      ...id,
      ...alarm,
      ...formatOf(rendered),
      priority,
      channel,
      text: wholeText(text, body.text),
    }
  }

  const first = draft([])
  const fallbacks = refusable.flatMap((names, index) => {
    const ignored = refusable.slice(0, index + 1).flat()
    // An all-clear in the URL may need the body's key.
    const isPossible = names !== alarmNames || areValidAlarmOptions(alarmOptionsIn(query))
    return isPossible && names.some((name) => name in fields)
      ? [{ ...draft(ignored), priority: first.priority }]
      : []
  })
  return [first, ...fallbacks]
}

/** The URL's alarm options, overridden by each of the body's that is valid and no weaker. `applied` names the body's fields that count. */
function alarmOf(query: Fields, body: Fields, source: Notification) {
  let options = alarmOptionsIn(query)
  const all = { ...options, ...foreignAlarmOptions(body, query) }
  if (areValidAlarmOptions(all)) options = all
  const valid: string[] = []
  for (const name of alarmNames) {
    const field = { [name]: body[name] }
    const option = foreignAlarmOptions(field, query)
    const isWeaker = Object.keys(option).length < Object.keys(alarmOptionsIn(field)).length
    const next = { ...options, ...option }
    if (isWeaker || !areValidAlarmOptions(next)) continue
    options = next
    valid.push(name)
  }
  const alarm = alarmFieldsOf(options, source)
  return { alarm, applied: alarm.ack || alarm.allClear ? valid : [] }
}

/** Without the boundary of a multipart form, which changes with each retry. */
const contentOf = ({ text, boundary }: LenientBody): string =>
  boundary ? text.replaceAll(`--${boundary}`, '--') : text

const digestOf = (value: unknown): string =>
  createHash('sha256').update(JSON.stringify(value)).digest('base64url')

/** The unparsed body replaces a rendering that is empty, or that is too long where the body is not. */
function wholeText(text: string, unparsed: string): string {
  const fits = (each: string) => Buffer.byteLength(each) <= limits.bodyBytes
  const isEmpty = text.replaceAll('\0', '') === ''
  if (!isEmpty && (fits(text) || !fits(unparsed))) return text
  return redactBody(unparsed)
}
