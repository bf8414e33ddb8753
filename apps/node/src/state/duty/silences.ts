/** The rules of maintenance silences. The state machine runs them on a channel's setting, and a site on its queue. */
import { silenceLimits } from '@holdfast/api/contract/duty-limits'
import { priorities } from '@holdfast/api/contract/names'
import type { OperationFrame } from '@holdfast/api/contract/operations'
import { subkeySeparator } from '../alarms/alarm.ts'
import type { PersonRecord } from '../directory.ts'
import type { Operation } from '../operations/codec.ts'
import type { Setting } from '../settings/table.ts'

export type Silence = Setting<'alarms.silences.'>[number]
export type SilenceFields = Pick<
  Extract<OperationFrame, { t: 'silence' }>,
  'source' | 'key' | 'forMs' | 'reason'
>

/** An ended silence is kept this long, so that its faults are reopened even after a downtime. */
export const endedSilenceMs = 3 * 86_400_000
/** The deadline of an urgent message that a silence turns into an alarm. */
const deferredAck = { withinMs: 15 * 60_000, from: 'any' } as const

export const matches = (
  { source, key }: Silence,
  senderId: string,
  alarmKey: string | null | undefined,
): boolean =>
  (source === null || source === senderId) &&
  (key === null || alarmKey === key || alarmKey?.startsWith(key + subkeySeparator) === true)

/** Applies `silence` or `endSilence`. @returns the same list if nothing changes */
export function afterSilenceOperation(
  silences: Silence[],
  { name, clientId, data }: Operation,
  by: string,
  at: number,
): Silence[] {
  if (name === 'endSilence') {
    const ends = ({ id, until }: Silence) => id === data?.silence && until > at
    return silences.some(ends)
      ? silences.map((each) => (ends(each) ? { ...each, until: at } : each))
      : silences
  }
  const { source = null, key = null, forMs, reason } = data as SilenceFields
  const active = silences.filter(({ until }) => until > at)
  const ended = silences.filter(({ until }) => until <= at && until > at - endedSilenceMs)
  const replaced = active.find((each) => each.source === source && each.key === key && each.at <= at)
  return [
    ...ended.slice(-silenceLimits.perChannel),
    ...active.filter((each) => each !== replaced),
    { id: clientId, source, key, reason: reason.trim(), by, at: replaced?.at ?? at, until: at + forMs },
  ]
}

/** Ordinary chat is not looked up. */
export const maySilence = ({ name, data }: Operation, sender: PersonRecord): boolean =>
  name === 'send' && (sender.kind !== 'person' || data?.alarmKey !== undefined)

/** Marks a message that is sent during a silence. A program's urgent fault becomes an alarm, or it could not ring at the end. */
export function withSilence(
  operation: Operation,
  sender: PersonRecord,
  silences: readonly Silence[],
  at: number,
): Operation {
  const { data, priority } = operation
  const key = data?.alarmKey as string | undefined
  if (!silences.some((each) => each.at <= at && at < each.until && matches(each, sender.id, key)))
    return operation
  const isFault =
    sender.can !== null && key !== undefined && !data?.allClear && priorities[priority] === 'urgent'
  return { ...operation, data: { ...(isFault && { ack: deferredAck }), ...data, silenced: true } }
}
