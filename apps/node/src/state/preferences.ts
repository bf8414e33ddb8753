/** The table `preference`: one JSON value for each user and channel, and one for each user's account. */

import type { AccountLanguages, ChannelPreferences, QuietHours } from '@holdfast/api/contract/preferences'
import { prepared } from '@holdfast/db'
import type Database from 'better-sqlite3'

/** The `channelId` of the row with the preferences that concern no single channel. */
export const accountScope = ''

export interface AccountPreferences extends AccountLanguages {
  quietHours?: QuietHours
}

/** When a change was made: by a node's clock, and by the clock of its device if its ID says so. */
export type ChangeTime = [at: number, idTime?: number]
/** By preference; see apply/preference-order.ts. */
export type ChangeTimes = Record<string, ChangeTime>

/** A channel's row. Clients do not get its times. */
export interface StoredPreferences extends ChannelPreferences {
  changedAt?: ChangeTimes
}

export const preferenceSql = 'SELECT value FROM preference WHERE personId = ? AND channelId = ?'

export function accountLanguages(db: Database.Database, personId: string): AccountLanguages {
  const row = prepared(db, preferenceSql).get(personId, accountScope) as { value: string } | undefined
  const { language, browserLanguage }: AccountPreferences = JSON.parse(row?.value ?? '{}')
  return { ...(language && { language }), ...(browserLanguage && { browserLanguage }) }
}
