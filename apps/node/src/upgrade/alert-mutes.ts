/** Up to 0.4.0, several facility-wide alerts were muted under the key `NODE CODE`. Their key is now the code alone. */
import { isFacilityAlert } from '@holdfast/api/contract/alerts'
import type Database from 'better-sqlite3'
import { readSetting } from '../state/settings/settings.ts'

export function rekeyAlertMutes(db: Database.Database): void {
  const stored = readSetting(db, 'alerts.mutes')
  const mutes = new Map(Object.entries(stored))
  let hasChanged = false
  for (const [key, until] of Object.entries(stored)) {
    const code = key.slice(key.lastIndexOf(' ') + 1)
    if (code === key || !isFacilityAlert(code)) continue
    mutes.delete(key)
    // A mute under today's key was set later, and replaces the others.
    mutes.set(code, stored[code] ?? Math.max(until, mutes.get(code) ?? 0))
    hasChanged = true
  }
  if (!hasChanged) return
  const value = JSON.stringify(Object.fromEntries(mutes))
  db.prepare("UPDATE setting SET value = ? WHERE key = 'alerts.mutes'").run(value)
}
