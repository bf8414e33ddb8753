import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { UploadRecords } from './upload-records.ts'

const folder = mkdtempSync(join(tmpdir(), 'holdfast-uploads-'))
afterAll(() => rmSync(folder, { recursive: true }))

test('an upload is known after a restart, and half a record of one goes', async () => {
  const upload = { id: 'f_1', personId: 'p_1', size: 5, name: 'a.txt', type: 'text/plain', expiresAt: 1 }
  await new UploadRecords(folder).add(upload)
  writeFileSync(join(folder, 'f_2.json'), '{"id":"f_2","pers')
  const uploads = new UploadRecords(folder)
  await uploads.load()
  expect(uploads.all()).toEqual([upload])
  expect(readdirSync(folder)).toEqual(['f_1.json'])
})
