/** The table `preference`: one JSON value for each user and channel, and one for each user's account. */

import type { AccountLanguages, QuietHours } from '@holdfast/api/contract/preferences'
import { prepared } from '@holdfast/db'
import type Database from 'better-sqlite3'

/** The `channelId` of the row with the preferences that concern no single channel. */
export const accountScope = ''

export interface AccountPreferences extends AccountLanguages {
  quietHours?: QuietHours
}

export const preferenceSql = 'SELECT value FROM preference WHERE personId = ? AND channelId = ?'

export function accountLanguages(db: Database.Database, personId: string): AccountLanguages {
  const row = prepared(db, preferenceSql).get(personId, accountScope) as { value: string } | undefined
  const { language, browserLanguage }: AccountPreferences = JSON.parse(row?.value ?? '{}')
  return { ...(language && { language }), ...(browserLanguage && { browserLanguage }) }
}
