import Database from 'better-sqlite3'
import { expect, test } from 'vitest'
import { defaultPolicy } from './facility-settings.ts'
import { admitComing, admitFile, admitUpload, type Sum } from './file-rules.ts'

const gb = 1024 ** 3

test('regression: unfinished uploads count for the quota of their person, but one of them hinders no second try', () => {
  const admit = (personFilesGb: number, storedGb: number, comingGb: number) => () =>
    admitComing(
      { ...defaultPolicy, personFilesGb },
      { comingBytes: comingGb * gb, personNo: 1 },
      () => storedGb * gb,
    )
  expect(admit(10, 0, 20)).not.toThrow()
  expect(admit(10, 1, 20)).toThrow('finish or cancel an upload')
  expect(admit(0, 100, 100)).not.toThrow()
})

test('regression: very small files fill the quota of their person too', () => {
  const db = new Database(':memory:')
  db.exec(
    'CREATE TABLE file_sum (personNo, files, bytes); INSERT INTO file_sum VALUES (1, 65536, 65536), (2, 65000, 65000)',
  )
  const sum: Sum = (sql, ...args) =>
    db
      .prepare(sql)
      .pluck()
      .get(...args) as number
  const rules = { ...defaultPolicy, personFilesGb: 1 }
  const file = { name: 'a.txt', size: 1, personNo: 1 }
  expect(() => admitUpload(rules, file, sum)).toThrow('each file counts 16 KB extra')
  expect(() => admitUpload(rules, { ...file, personNo: 2 }, sum)).not.toThrow()
  expect(() => admitUpload({ ...rules, personFilesGb: 0 }, file, sum)).not.toThrow()
  // What the log decides is as in every version.
  expect(() => admitFile(rules, file, sum)).not.toThrow()
  db.close()
})
