/** The rule for whether an entry notifies a user. It is pure, so that clients and nodes decide alike. */

import type { MessageData } from './message-data.ts'
import type { Priority } from './names.ts'
import type { NotifyLevel, QuietHours } from './preferences.ts'
import { isChange, type OperationKind } from './protocol.ts'
import { isTimeZone, wallClockMs } from './time-zone.ts'

export interface Recipient {
  personId: string
  /** The user's level for the entry's channel; default: `all`. */
  level?: NotifyLevel | undefined
  /** Whether the channel is a one-to-one conversation, where every message counts as a mention. */
  isDirect: boolean
  /** Of an edit: whether it adds the mention (`addsMention`). */
  isMentioned: boolean
  quietHours?: QuietHours | null | undefined
}

/** @param now ms since 1970 */
export function notifies(
  entry: {
    kind: OperationKind
    from: string
    priority?: Priority | undefined
    deleted?: true
    data?: Pick<MessageData, 'ack' | 'imported' | 'mentions' | 'repeats' | 'silenced' | 'thread'> | undefined
  },
  { personId, level = 'all', isDirect, isMentioned, quietHours }: Recipient,
  now: number,
): boolean {
  if (
    entry.kind === 'edit' ? !isMentioned : isChange(entry.kind) || entry.data?.repeats || entry.data?.silenced
  )
    return false
  if (entry.deleted || entry.data?.imported || entry.from === personId) return false
  if (entry.priority === 'urgent' || entry.data?.ack !== undefined) return true
  const thread = entry.data?.thread
  const isAddressed = isDirect || isMentioned || thread?.participants.includes(personId) === true
  if (level === 'none' || (!isAddressed && (level === 'mentions' || thread !== undefined))) return false
  // The author addresses a role, and cannot know its holder's quiet hours.
  if (entry.data?.mentions?.holders?.includes(personId)) return true
  return !quietHours || !isQuiet(quietHours, now)
}

/** Compares wall-clock times, so the period follows daylight saving time. In an unknown time zone it is never quiet. */
export function isQuiet({ from, to, timeZone }: QuietHours, now: number): boolean {
  if (!isTimeZone(timeZone)) return false
  const time = new Date(wallClockMs(now, timeZone)).toISOString().slice(11, 16)
  return from <= to ? from <= time && time < to : from <= time || time < to
}
