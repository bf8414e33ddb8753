/** The table `preference`: one JSON value for each user and channel, and one for each user's account. */

import type { AccountLanguages, QuietHours } from '@holdfast/api/contract/preferences'
import type Database from 'better-sqlite3'

/** The `channelId` of the row with the preferences that concern no single channel. */
export const accountScope = ''

export interface AccountPreferences extends AccountLanguages {
  quietHours?: QuietHours
}

export const preferenceSql = 'SELECT value FROM preference WHERE personId = ? AND channelId = ?'

const statements = new WeakMap<Database.Database, Database.Statement<[string, string], { value: string }>>()

export function accountLanguages(db: Database.Database, personId: string): AccountLanguages {
  if (!statements.has(db)) statements.set(db, db.prepare(preferenceSql))
  const row = statements.get(db)?.get(personId, accountScope)
  const { language, browserLanguage }: AccountPreferences = JSON.parse(row?.value ?? '{}')
  return { ...(language && { language }), ...(browserLanguage && { browserLanguage }) }
}
