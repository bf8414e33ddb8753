/**
 * Of 2 changes to one preference, the one that was made last wins, however long either has waited in a queue.
 *
 * A client states how long it has held a change, never the time of day. A change is therefore dated by a node's clock, and no later than
 * its arrival, so a device whose clock is wrong neither locks a preference nor loses its changes.
 */
import { timeOfId } from '@holdfast/api/client/message-id'
import type { PreferenceChange } from '@holdfast/api/contract/preferences'
import type { Operation } from '../operations/codec.ts'
import type { ChangeTime, ChangeTimes } from '../preferences.ts'

const orderLimits = {
  /** A change's time includes its transit to the node, which can differ by this much. */
  transitMs: 60_000,
  /** The most recently saved or removed messages whose times are kept, for one user and channel. */
  messages: 32,
} as const

const fields = ['notify', 'favourite', 'unreadFrom', 'saved'] as const

function isEarlier([at, idTime]: ChangeTime, [lastAt, lastIdTime]: ChangeTime): boolean {
  // Within the transit time, the IDs keep the changes of one device in order.
  const followsById = idTime !== undefined && lastIdTime !== undefined && idTime >= lastIdTime
  return at < lastAt && !(followsById && lastAt - at < orderLimits.transitMs)
}

/**
 * Drops the fields of a change that a later change has replaced.
 * @param now the time of the batch
 */
export function inOrderMade(
  change: PreferenceChange,
  { clientId, writtenAt, data }: Operation,
  before: ChangeTimes | undefined,
  now: number,
): { change: PreferenceChange; times: ChangeTimes } {
  const at = Math.min(writtenAt ?? now, now) - Math.max(0, Number(data?.ageMs) || 0)
  const idTime = timeOfId(clientId)
  // A time in the future stems from a clock that has been corrected since.
  const times = new Map(Object.entries(before ?? {}).filter(([, [lastAt]]) => lastAt <= now))
  const kept = { ...change }
  for (const field of fields) {
    if (change[field] === undefined) continue
    const key = field === 'saved' ? `saved ${change.seq}` : field
    const last = times.get(key)
    const made: ChangeTime = idTime === null ? [at] : [at, idTime]
    if (last !== undefined && isEarlier(made, last)) delete kept[field]
    else {
      times.delete(key)
      times.set(key, made)
    }
  }
  const ofMessages = [...times.keys()].filter((key) => key.startsWith('saved '))
  for (const key of ofMessages.slice(0, -orderLimits.messages)) times.delete(key)
  return { change: kept, times: Object.fromEntries(times) }
}
