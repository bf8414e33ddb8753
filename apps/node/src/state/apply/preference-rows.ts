/** The state machine's access to the table `preference`. */
import type { Applying } from '../applying.ts'
import { preferenceSql } from '../preferences.ts'

export const readPreferences = <Value>(applying: Applying, personId: string, channelId: string): Value =>
  JSON.parse(applying.get<{ value: string }>(preferenceSql, personId, channelId)?.value ?? '{}')

/** A row stays when it is empty again: a deletion would be sent to every edge node, not only to those of the user. */
export function writePreferences(
  applying: Applying,
  personId: string,
  channelId: string,
  value: object,
): void {
  const sql = 'INSERT OR REPLACE INTO preference (personId, channelId, value) VALUES (?, ?, ?)'
  applying.run(sql, personId, channelId, JSON.stringify(value))
  applying.changed('preference', `${personId} ${channelId}`)
}
