/** Preferences are private, so they have no audit events. */
import type { LanguageInput } from '@holdfast/api/contract/auth'
import { limits } from '@holdfast/api/contract/limits'
import { msg } from '@holdfast/api/contract/node-text'
import { type PreferenceChange, type QuietHours, withChange } from '@holdfast/api/contract/preferences'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import { admitRewrite, type Participant } from '../conversation.ts'
import { coreSupports } from '../feature-gates.ts'
import { messageKey } from '../keys.ts'
import type { Operation } from '../operations/codec.ts'
import { liveMessage, noSuchMessage, type TargetRow, targetSql } from '../operations/target.ts'
import { type AccountPreferences, accountScope, type StoredPreferences } from '../preferences.ts'
import { idSql } from '../record-key.ts'
import type { Stored } from './entries.ts'
import { inOrderMade } from './preference-order.ts'
import { readPreferences, writePreferences } from './preference-rows.ts'
import { withThreadReadUpTo } from './unread-threads.ts'

export function applyPreference(applying: Applying, operation: Operation, by: Participant): Stored {
  const { channel, person } = by
  const stored = readPreferences<StoredPreferences>(applying, person.id, channel.id)
  const { changedAt, ...before } = stored
  const seq = operation.target ?? 0
  const asked: PreferenceChange = { ...operation.data, seq }
  const { change, times } = coreSupports(applying.directory, 'preferenceOrder')
    ? inOrderMade(asked, operation, changedAt, applying.at)
    : { change: asked, times: {} }
  if (change.saved === true && !before.saved?.includes(seq)) admitSaving(applying, seq, by)
  if (Number(change.unreadFrom) > channel.head) throw noSuchMessage(Number(change.unreadFrom))
  const after: StoredPreferences = {
    ...withThreadReadUpTo(applying, by, withChange(before, change), change.threadRead ?? 0),
    ...(Object.keys(times).length > 0 && { changedAt: times }),
  }
  if (JSON.stringify(after) !== JSON.stringify(stored))
    writePreferences(applying, person.id, channel.id, after)
  return { seq }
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
  const before = readPreferences<AccountPreferences>(applying, personId, accountScope)
  writePreferences(applying, personId, accountScope, { ...before, ...change })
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

export const preferenceHandlers = {
  'preference.setQuietHours': { apply: setQuietHours, by: 'person' },
  'preference.setLanguage': { apply: setLanguage, by: 'person' },
} satisfies Handlers
