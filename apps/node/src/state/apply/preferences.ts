/** Preferences are private, so they have no audit events. */
import type { LanguageInput } from '@holdfast/api/contract/auth'
import { limits } from '@holdfast/api/contract/limits'
import { msg } from '@holdfast/api/contract/node-text'
import { type ChannelPreferences, type QuietHours, withChange } from '@holdfast/api/contract/preferences'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import { admitRewrite, type Participant } from '../conversation.ts'
import { messageKey } from '../keys.ts'
import type { Operation } from '../operations/codec.ts'
import { liveMessage, noSuchMessage, type TargetRow, targetSql } from '../operations/target.ts'
import { type AccountPreferences, accountScope, preferenceSql } from '../preferences.ts'
import { idSql } from '../record-key.ts'
import type { Stored } from './entries.ts'

export function applyPreference(applying: Applying, { target, data }: Operation, by: Participant): Stored {
  const { channel, person } = by
  const before = read<ChannelPreferences>(applying, person.id, channel.id)
  const seq = target ?? 0
  if (data?.saved === true && !before.saved?.includes(seq)) admitSaving(applying, seq, by)
  if (Number(data?.unreadFrom) > channel.head) throw noSuchMessage(Number(data?.unreadFrom))
  const after = withChange(before, { ...data, seq })
  if (JSON.stringify(after) !== JSON.stringify(before)) write(applying, person.id, channel.id, after)
  return { seq }
}

export function markThreadUnread(
  applying: Applying,
  personId: string,
  { channelId, root, seq, isMention }: { channelId: string; root: number; seq: number; isMention: boolean },
): void {
  const { unreadThreads = [], ...rest } = read<ChannelPreferences>(applying, personId, channelId)
  const known = unreadThreads.find((thread) => thread.root === root) ?? { root, first: seq, last: seq }
  // An edit marks an earlier reply.
  const marked = {
    ...known,
    first: Math.min(known.first, seq),
    last: Math.max(known.last, seq),
    ...(isMention && { mention: seq }),
  }
  const threads = [...unreadThreads.filter((thread) => thread.root !== root), marked]
  write(applying, personId, channelId, { ...rest, unreadThreads: threads.slice(-limits.unreadThreads) })
}

/**
 * Takes a reply out of a user's unread threads.
 * @param remaining the sequences of the thread's other thread-only replies from `first` to `last`, in order
 */
export function unmarkThreadReply(
  applying: Applying,
  personId: string,
  { channelId, root, seq }: { channelId: string; root: number; seq: number },
  remaining: (first: number, last: number) => number[],
): void {
  const { unreadThreads = [], ...rest } = read<ChannelPreferences>(applying, personId, channelId)
  const known = unreadThreads.find((thread) => thread.root === root)
  if (known === undefined || ![known.first, known.last, known.mention].includes(seq)) return
  const unread = remaining(known.first, known.last)
  const [first, last] = [unread[0], unread.at(-1)]
  const threads = unreadThreads.flatMap((thread) => {
    if (thread !== known) return thread
    if (first === undefined || last === undefined) return []
    return { root, first, last, ...(known.mention && known.mention !== seq && { mention: known.mention }) }
  })
  write(applying, personId, channelId, { ...rest, ...(threads.length > 0 && { unreadThreads: threads }) })
}

function admitSaving(applying: Applying, seq: number, by: Participant): void {
  admitRewrite(seq, by)
  liveMessage(applying.get<TargetRow>(targetSql, messageKey(by.channel.no, seq)), seq)
  const sql = "SELECT total(json_array_length(value, '$.saved')) AS saved FROM preference WHERE personId = ?"
  if ((applying.get<{ saved: number }>(sql, by.person.id)?.saved ?? 0) >= limits.savedMessages)
    refuse('too-many', msg`You can save up to ${limits.savedMessages} messages. Remove one first.`)
}

/** An undefined field of `change` is removed. */
function changeAccount(applying: Applying, personId: string, change: object): void {
  if (applying.directory.people.get(personId)?.status !== 'active')
    refuse('session-ended', msg`This account is not active.`)
  const before = read<AccountPreferences>(applying, personId, accountScope)
  write(applying, personId, accountScope, { ...before, ...change })
}

const setQuietHours: Handler<{ quietHours: QuietHours | null }> = (applying, { quietHours }, actor) =>
  changeAccount(applying, actor.id, { quietHours: quietHours ?? undefined })

const setLanguage: Handler<LanguageInput> = (applying, { language, browserLanguage }, actor) =>
  changeAccount(applying, actor.id, {
    ...(language !== undefined && { language: language ?? undefined }),
    ...(browserLanguage && { browserLanguage }),
  })

/** Removes a user's preferences for one channel, or all of them. */
export function dropPreferences(applying: Applying, personId: string, channelId?: string): void {
  const sql = `DELETE FROM preference WHERE personId = ? AND channelId = coalesce(?, channelId) RETURNING ${idSql('preference')} AS id`
  for (const { id } of applying.all<{ id: string }>(sql, personId, channelId ?? null))
    applying.changed('preference', id)
}

const read = <Value>(applying: Applying, personId: string, channelId: string): Value =>
  JSON.parse(applying.get<{ value: string }>(preferenceSql, personId, channelId)?.value ?? '{}')

/** A row stays when it is empty again: a deletion would be sent to every edge node, not only to those of the user. */
function write(applying: Applying, personId: string, channelId: string, value: object): void {
  const sql = 'INSERT OR REPLACE INTO preference (personId, channelId, value) VALUES (?, ?, ?)'
  applying.run(sql, personId, channelId, JSON.stringify(value))
  applying.changed('preference', `${personId} ${channelId}`)
}

export const preferenceHandlers = {
  'preference.setQuietHours': { apply: setQuietHours, by: 'person' },
  'preference.setLanguage': { apply: setLanguage, by: 'person' },
} satisfies Handlers
