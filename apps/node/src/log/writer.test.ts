import { mkdtempSync, renameSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { clusterMigrations, migrate, openDatabase } from '@holdfast/db'
import { expect, onTestFinished, test, vi } from 'vitest'
import { startJobs } from '../platform/jobs/jobs-fixture.ts'
import { encodeBatch } from '../state/commands.ts'
import { Writer } from './writer.ts'
import type { FromWriter } from './writer-protocol.ts'

async function startWriter() {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-writer-'))
  const databaseFile = join(folder, 'cluster.db')
  const db = openDatabase(databaseFile, { role: 'writer', synchronous: 'NORMAL' })
  migrate(db, clusterMigrations)
  const replies: FromWriter[] = []
  const writer = new Writer(
    { databaseFile, synchronous: 'NORMAL', nodeId: 'n_1' },
    (reply) => replies.push(reply),
    vi.fn(),
  )
  onTestFinished(async () => {
    await writer.close()
    db.close()
    rmSync(folder, { recursive: true })
  })
  await writer.start()
  return { writer, replies, walFile: `${databaseFile}-wal` }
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

test('a flush reports only the batches before it, and ends before the writer closes', async () => {
  const { writer, replies } = await startWriter()
  const append = (no: number) => {
    const value = new TextEncoder().encode(encodeBatch('n_1', no, 1000, [], 1))
    writer.post({ t: 'entries', watch: 1, entries: [{ key: 'n_1', version: no, revision: no * 10, value }] })
  }
  writer.post({ t: 'adopt', generation: 'g', revision: 0, survivor: false })
  append(1)
  const flushed = writer.maintain('flush')
  append(2)
  await Promise.all([flushed, writer.close()])
  expect(replies).toContainEqual(expect.objectContaining({ t: 'applied', revision: 20 }))
  expect(replies).toContainEqual({ t: 'flushed', index: 1, revision: 10 })
})

test('a purge that follows a failing flush gets its own result', async () => {
  const { writer, walFile } = await startWriter()
  renameSync(walFile, `${walFile}.moved`)
  const results = await Promise.allSettled([writer.maintain('flush'), writer.maintain('purge')])
  renameSync(`${walFile}.moved`, walFile)
  expect(results.map(({ status }) => status)).toEqual(['rejected', 'fulfilled'])
})

test('failed maintenance in the writer thread reaches its caller', async () => {
  const { writer, walFile } = await startWriter()
  renameSync(walFile, `${walFile}.moved`)
  await expect(writer.maintain('flush')).rejects.toThrow('ENOENT')
  renameSync(`${walFile}.moved`, walFile)
  await writer.maintain('flush')
})
