/** A node rebuilds a damaged search index and removed audit files, and commands report a lost row. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { openDatabase } from '@holdfast/db'
import { describe, expect, test } from 'vitest'
import { eventually, ownerName } from '../harness.ts'
import { type Scenario, testOutage } from '../outage.ts'
import { sharedNode } from '../shared-facility.ts'
import { terminal } from '../terminal.ts'

const shared = sharedNode()

const rebuildsIndex = (damage: (file: string) => void): Scenario =>
  async function* (node) {
    const { messages } = node.owner.api
    const channel = await node.newChannel([])
    await messages.post.mutate({ channel, text: 'where are the keys' })
    const found = async () => (await messages.search.query({ text: 'keys', channel })).hits.length > 0
    await eventually('the message is indexed', found)
    yield 'down'
    damage(join(node.dataDir, 'search.db'))
    yield 'up'
    await eventually('the message is indexed again', found)
  }

/** Overwrites the root pages of the index's tables, the schema left whole. */
function damageTables(file: string): void {
  const db = openDatabase(file, { role: 'writer' })
  const pages = db
    .prepare("SELECT rootpage FROM sqlite_schema WHERE type = 'table' AND rootpage > 1")
    .pluck()
    .all() as number[]
  const pageBytes = db.pragma('page_size', { simple: true }) as number
  db.pragma('journal_mode = DELETE')
  db.close()
  const bytes = readFileSync(file)
  for (const page of pages) bytes.fill(0xee, (page - 1) * pageBytes, page * pageBytes)
  writeFileSync(file, bytes)
}

describe('files are replaced or removed', () => {
  testOutage(shared, 'SIGTERM', {
    'regression: an index that is no database is rebuilt': rebuildsIndex((file) =>
      writeFileSync(file, 'this is no database\n'.repeat(500)),
    ),

    async *'regression: removed audit files are written again, and an event reports it'(node) {
      await node.newPerson()
      yield 'down'
      rmSync(join(node.dataDir, 'audit'), { recursive: true })
      yield 'up'
      const { audit } = node.owner.api
      const found = await eventually(
        'the event',
        async () => (await audit.search.query({ action: 'audit.restored' })).rows[0],
      )
      expect(found.detail).toMatchObject({ fromSeq: 1 })
      expect((await audit.verify.mutate()).ok).toBe(true)
    },
  })
})

describe('pages of a file are overwritten', () => {
  testOutage(shared, 'SIGTERM', {
    'regression: an index with damaged tables is rebuilt': rebuildsIndex(damageTables),
  })
})

test('tail --no-follow and export name a missing entry and exit 1', async () => {
  const { node } = shared
  const { result: holdfast } = await terminal(node, ownerName, '--no-device')
  await holdfast('channel', 'create', 'ops', '--kind', 'open')
  await holdfast('send', 'ops', 'first')
  const seq = (await holdfast('send', 'ops', 'lost')).out.trim()
  await holdfast('send', 'ops', 'last')
  const db = openDatabase(join(node.dataDir, 'cluster.db'), { role: 'writer' })
  db.exec("DELETE FROM message WHERE body = 'lost'")
  db.close()

  const failed = { code: 1, err: expect.stringContaining(`Entry ${seq} of ops is missing`) }
  expect(await holdfast('tail', 'ops', '--no-follow')).toMatchObject({
    ...failed,
    out: expect.stringContaining('first'),
  })
  expect(await holdfast('tail', 'ops', '--no-follow', '--since', seq)).toMatchObject({
    code: 0,
    out: expect.stringContaining('last'),
  })
  expect(await holdfast('export', '--channel', 'ops')).toMatchObject({
    ...failed,
    out: expect.stringMatching(/first.*last/s),
  })
})
