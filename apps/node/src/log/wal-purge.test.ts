import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { openDatabase } from '@holdfast/db'
import { expect, test } from 'vitest'
import { tempFolder } from '../../test/terminal.ts'
import { purgeWal, textTables } from './wal-purge.ts'

test('a changed login name leaves the write-ahead log, and an unchanged one causes no purge', () => {
  const file = join(tempFolder(), 'cluster.db')
  const db = openDatabase(file, { role: 'writer' })
  db.exec("CREATE TABLE person (name TEXT, lastSeenAt INTEGER); INSERT INTO person VALUES ('kaja', 0)")
  const purge = purgeWal(db, { person: textTables.person })
  const hasNameAfter = (sql: string) => {
    db.exec(sql)
    purge()
    return readFileSync(`${file}-wal`, 'latin1').includes('kaja')
  }
  purge()
  expect(hasNameAfter("UPDATE person SET name = 'kaja', lastSeenAt = 1")).toBe(true)
  expect(hasNameAfter("UPDATE person SET name = 'erased-1'")).toBe(false)
  db.close()
})
