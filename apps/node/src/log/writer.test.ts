import { mkdtempSync, renameSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { clusterMigrations, migrate, openDatabase } from '@holdfast/db'
import { expect, onTestFinished, test, vi } from 'vitest'
import { startJobs } from '../platform/jobs/jobs-fixture.ts'
import { Writer } from './writer.ts'

async function startWriter() {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-writer-'))
  const databaseFile = join(folder, 'cluster.db')
  const db = openDatabase(databaseFile, { role: 'writer', synchronous: 'NORMAL' })
  migrate(db, clusterMigrations)
  const writer = new Writer({ databaseFile, synchronous: 'NORMAL', nodeId: 'n_1' }, vi.fn(), vi.fn())
  onTestFinished(async () => {
    await writer.close()
    db.close()
    rmSync(folder, { recursive: true })
  })
  await writer.start()
  return { writer, walFile: `${databaseFile}-wal` }
}

test('the purge job empties the write-ahead log, except while the database is copied', async () => {
  const { writer, walFile } = await startWriter()
  const { clock } = startJobs({ jobs: [writer.purgeJob] })
  writer.post({ t: 'hold-checkpoints', held: true })
  await clock.advance(10_000)
  expect(statSync(walFile).size).toBeGreaterThan(0)
  writer.post({ t: 'hold-checkpoints', held: false })
  await expect.poll(() => clock.advance(10_000).then(() => statSync(walFile).size)).toBe(0)
})

test('failed maintenance in the writer thread reaches its caller', async () => {
  const { writer, walFile } = await startWriter()
  renameSync(walFile, `${walFile}.moved`)
  await expect(writer.maintain('flush')).rejects.toThrow('ENOENT')
  renameSync(`${walFile}.moved`, walFile)
  await writer.maintain('flush')
})
