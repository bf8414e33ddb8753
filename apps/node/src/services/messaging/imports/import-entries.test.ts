import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { idOf, TestMachine } from '../../../state/machine-fixture.ts'
import { importChannels } from './import-channels.ts'
import { EntryImport } from './import-entries.ts'
import { importPeople } from './import-people.ts'
import { ImportReport } from './import-report.ts'
import { baselineOf, type ImportRun, type ImportWriter } from './import-run.ts'
import { plant, read, scratchFolder } from './mattermost/staging-fixture.ts'

test('the import does not succeed while a stored attachment lacks its copies', async () => {
  using machine = new TestMachine().setUp()
  const folder = scratchFolder()
  const builder = plant().post('ops', 'bob', 'plan', { attachments: [{ path: 'plan.txt' }] })
  const zip = await builder.file('plan.txt', 'the plan').writeZip(join(folder, 'export.zip'))
  const { staged } = await read(readFileSync(zip))
  const { db } = machine
  const { directory } = machine.machine
  const id = idOf('f', 1)
  const writer: ImportWriter = {
    propose: async (name, payload) => (machine.control(name, payload) as { value: unknown }).value,
    storeFile: async ({ name, bytes }) => ({ id, name, size: bytes, digest: 'ab', type: 'text/plain' }),
    replicate: (files) => Promise.reject(new Error(`no copy of ${files.map((file) => file.id)}`)),
  }
  using report = new ImportReport(join(folder, 'report.db'))
  const run: ImportRun = {
    ...{ id: 'n_1.i_1', source: '', matchPeople: false, staged, directory, db, report, writer },
    ...{ now: 0, baseline: baselineOf(directory), pause: async () => {}, onProgress: () => {} },
  }
  const people = await importPeople(run)
  const entries = new EntryImport(run, people, await importChannels(run, people))
  await expect(entries.run()).rejects.toThrow(`no copy of ${id}`)
  expect(db.prepare('SELECT id FROM file').pluck().all()).toEqual([id])
})
