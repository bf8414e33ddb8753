/** The options with which a webhook or an ntfy request opens and closes an alarm: `ack`, `ackFrom`, `key` and `clear`. */
import { createHash } from 'node:crypto'
import type { AckRequest } from '@holdfast/api/contract/alarm-state'
import { parseDeadline } from '@holdfast/api/contract/deadline'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import type { MessagePost } from '@holdfast/api/contract/messages'
import { ackRequestSchema } from '@holdfast/api/contract/operations'
import { type Fields, isFields, type Notification, textIn } from './notification.ts'

export const alarmOptionNames = ['ack', 'ackFrom', 'key', 'clear'] as const

export type AlarmFields = Pick<MessagePost, 'ack' | 'alarmKey' | 'allClear'>

/** The options that are present. The field names of `messages.post` are aliases. */
export function alarmOptionsIn({
  ack,
  ackFrom,
  alarmKey,
  key = alarmKey,
  allClear,
  clear = allClear,
}: Fields): Fields {
  const options = Object.entries({ ack, ackFrom, key, clear })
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
  const key = textIn(options.key) || source.key
  if (isClear && !key) throw refusal('clear: An all-clear needs the key of its alarm, such as key=pump-3.')
  const keyed = key ? { alarmKey: shortKey(key) } : {}
  if (isClear || source.level === 'resolved') return key ? { ...keyed, allClear: true } : {}
  return source.isInformational ? {} : { ...keyed, ack }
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

function ackOf({ ack, ackFrom = 'any' }: Fields): AckRequest {
  const request = isFields(ack)
    ? { from: ackFrom, ...ack }
    : { from: ackFrom, withinMs: parseDeadline(textIn(ack)) }
  const parsed = ackRequestSchema.safeParse(request)
  if (parsed.success) return parsed.data
  const isFrom = parsed.error.issues[0]?.path[0] === 'from'
  throw refusal(isFrom ? 'ackFrom: Use any or all.' : 'ack: Use a deadline such as 10m.')
}

function flagOf(value: unknown): boolean {
  if (/^(true|yes|1)$/i.test(textIn(value))) return true
  if (/^(false|no|0)$/i.test(textIn(value))) return false
  throw refusal('clear: Use true or false.')
}

/** A group key contains its route and labels, and can have any length. */
const shortKey = (key: string): string =>
  key.length <= limits.alarmKeyLength ? key : createHash('sha256').update(key).digest('base64url')

const refusal = (message: string) => new HoldfastError('bad-request', message)
