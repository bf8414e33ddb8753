/** The table `preference`: one JSON value for each user and channel, and one for each user's account. */
import type { QuietHours } from '@holdfast/api/contract/preferences'

/** The `channelId` of the row with the preferences that concern no single channel. */
export const accountScope = ''

export interface AccountPreferences {
  quietHours?: QuietHours
}

export const preferenceSql = 'SELECT value FROM preference WHERE personId = ? AND channelId = ?'
