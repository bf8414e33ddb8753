import Database from 'better-sqlite3'
import { expect, onTestFinished, test } from 'vitest'
import { fillReplicaFileUses } from './replica-file-uses.ts'

test('an empty table gets the files and previews that have not expired, once', () => {
  const db = new Database(':memory:')
  onTestFinished(() => void db.close())
  db.exec(
    'CREATE TABLE message (key INTEGER PRIMARY KEY, files TEXT); CREATE TABLE file_use (key INTEGER, fileId TEXT)',
  )
  const insert = db.prepare('INSERT INTO message VALUES (?, ?)')
  insert.run(1, null)
  insert.run(
    2,
    JSON.stringify([
      { id: 'f_a', preview: 'f_b' },
      { id: 'f_c', expired: true },
    ]),
  )
  fillReplicaFileUses(db)
  fillReplicaFileUses(db)
  expect(db.prepare('SELECT key, fileId FROM file_use ORDER BY fileId').raw().all()).toEqual([
    [2, 'f_a'],
    [2, 'f_b'],
  ])
})
