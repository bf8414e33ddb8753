/** The options with which a webhook or an ntfy request opens and closes an alarm. */
import { createHash } from 'node:crypto'
import type { AckRequest } from '@holdfast/api/contract/alarm-state'
import { parseDeadline } from '@holdfast/api/contract/duration'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import type { MessagePost } from '@holdfast/api/contract/messages'
import { ackRequestSchema } from '@holdfast/api/contract/operations'
import { defaultDeadlineMs } from '@holdfast/api/contract/source-rules'
import { type Fields, isFields, type Notification, textIn } from './notification.ts'

export const alarmOptionNames = [
  'ack',
  'ackFrom',
  'rollCall',
  'eachRole',
  'onShift',
  'key',
  'occurrence',
  'clear',
] as const

export type AlarmFields = Pick<MessagePost, 'ack' | 'alarmKey' | 'occurrence' | 'allClear'>

/** The options that are present. The field names of `messages.post` are aliases. */
export function alarmOptionsIn({
  ack,
  ackFrom,
  rollCall,
  eachRole,
  onShift,
  occurrence,
  alarmKey,
  key = alarmKey,
  allClear,
  clear = allClear,
}: Fields): Fields {
  const options = Object.entries({ ack, ackFrom, rollCall, eachRole, onShift, key, occurrence, clear })
  return Object.fromEntries(options.filter(([, value]) => value != null && value !== '' && value !== false))
}

/**
 * `key` counts only beside `ack` or `clear`, because some senders put a credential in a parameter of that name.
 * @throws HoldfastError `bad-request`
 */
export function alarmFieldsOf(options: Fields, source: Omit<Notification, 'text'> = {}): AlarmFields {
  const ack = options.ack === undefined ? undefined : ackOf(options)
  const isClear = options.clear !== undefined && flagOf(options.clear)
  if (ack === undefined && !isClear) return {}
  const { key, occurrence } = faultOf(options, source)
  if (isClear && !key) throw refusal('clear: An all-clear needs the key of its alarm, such as key=pump-3.')
  if (isClear || source.level === 'resolved') return key ? { alarmKey: key, allClear: true } : {}
  return { ...(key && { alarmKey: key }), ack, ...(occurrence && { occurrence }) }
}

/** The request's options override its format's. */
export function faultOf(
  options: Fields,
  source: Omit<Notification, 'text'> = {},
): Pick<Notification, 'key' | 'occurrence'> {
  const [key, occurrence] = [
    textIn(options.key) || source.key,
    textIn(options.occurrence) || source.occurrence,
  ]
  return { ...(key && { key: shortKey(key) }), ...(occurrence && { occurrence: shortKey(occurrence) }) }
}

/**
 * The options in a body of another format than Holdfast's own. Its sender may mean something else by these names, so an option that would
 * weaken the URL's alarm is left out.
 */
export function foreignAlarmOptions(body: Fields, query: Fields): Fields {
  const { occurrence, rollCall, eachRole, onShift, ...options } = alarmOptionsIn(body)
  const inQuery = alarmOptionsIn(query)
  const floor = validAck(inQuery)
  const weakens = ([name, value]: [string, unknown]) => {
    const ack = validAck({ ...inQuery, [name]: value })
    return floor && ack && (ack.withinMs > floor.withinMs || (floor.from === 'all' && ack.from === 'any'))
  }
  return Object.fromEntries(Object.entries(options).filter((option) => !weakens(option)))
}

function validAck(options: Fields): AckRequest | undefined {
  try {
    return ackOf(options)
  } catch {
    return undefined
  }
}

/** Whether `alarmFieldsOf` accepts the values. */
export function areValidAlarmOptions(options: Fields): boolean {
  try {
    alarmFieldsOf(options)
    return true
  } catch {
    return false
  }
}

/** The options without those that `alarmFieldsOf` refuses. An invalid deadline still asks for acknowledgement, with the default one. */
export function usableAlarmOptions(options: Fields): Fields {
  const { ack, ackFrom, clear, ...others } = options
  const asked = [{ ack, ackFrom }, { ack }, { ack: defaultDeadline, ackFrom }, { ack: defaultDeadline }]
  const usable = { ...others, ...(asksToRing(ack) && asked.find((each) => validAck({ ...others, ...each }))) }
  return alarmOptionsIn(areValidAlarmOptions({ ...usable, clear }) ? { ...usable, clear } : usable)
}

const defaultDeadline = `${defaultDeadlineMs / 1000}s`

export const asksToRing = (ack: unknown): boolean => isFields(ack) || !/^(false|no|0|)$/i.test(textIn(ack))

function ackOf({ ack, ackFrom = 'any', rollCall, eachRole, onShift }: Fields): AckRequest {
  const terms: Fields = isFields(ack) ? ack : { withinMs: parseDeadline(textIn(ack)) }
  const flags = Object.entries({ rollCall, eachRole, onShift })
    .filter(([name, value]) => isTrue(value) || terms[name] === true)
    .map(([name]) => [name, true])
  const request = {
    from: ackFrom,
    ...terms,
    ...(flags.length > 0 && { from: 'all' }),
    ...Object.fromEntries(flags),
  }
  const parsed = ackRequestSchema.safeParse(request)
  if (parsed.success) return parsed.data
  const isFrom = parsed.error.issues[0]?.path[0] === 'from'
  throw refusal(isFrom ? 'ackFrom: Use any or all.' : 'ack: Use a deadline such as 10m.')
}

const isTrue = (value: unknown): boolean => /^(true|yes|1)$/i.test(textIn(value))

function flagOf(value: unknown): boolean {
  if (isTrue(value)) return true
  if (/^(false|no|0)$/i.test(textIn(value))) return false
  throw refusal('clear: Use true or false.')
}

/** A group key contains its route and labels, and can have any length. */
const shortKey = (key: string): string =>
  key.length <= limits.alarmKeyLength ? key : createHash('sha256').update(key).digest('base64url')

const refusal = (message: string) => new HoldfastError('bad-request', message)
