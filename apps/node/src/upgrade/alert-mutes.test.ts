import { clusterMigrations, migrate } from '@holdfast/db'
import Database from 'better-sqlite3'
import { expect, test } from 'vitest'
import { readSetting } from '../state/settings/settings.ts'
import { rekeyAlertMutes } from './alert-mutes.ts'

test('the mutes of facility-wide alerts lose their node, once', () => {
  const db = new Database(':memory:')
  migrate(db, clusterMigrations)
  const mutes = {
    'hall disk': 1,
    'hall token-expiry:ups': 3,
    'pier token-expiry:ups': 2,
    'hall device-session-ending:d_1': 9,
    'device-session-ending:d_1': 4,
  }
  db.prepare("INSERT INTO setting (key, value, updatedAt) VALUES ('alerts.mutes', ?, 0)").run(
    JSON.stringify(mutes),
  )
  rekeyAlertMutes(db)
  expect(readSetting(db, 'alerts.mutes')).toEqual({
    'hall disk': 1,
    'token-expiry:ups': 3,
    'device-session-ending:d_1': 4,
  })
  const converted = db.serialize()
  rekeyAlertMutes(db)
  expect(db.serialize().equals(converted)).toBe(true)
})
