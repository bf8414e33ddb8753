import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { openDatabase } from '@holdfast/db'
import { afterEach, beforeEach, expect, test } from 'vitest'
import type { Authority } from '../../../data/authority.ts'
import { TestLog } from '../../../log/log-fixture.ts'
import { startJobs } from '../../../platform/jobs/jobs-fixture.ts'
import { randomToken } from '../../../platform/random.ts'
import { systemActor } from '../../../state/commands.ts'
import { makeEdgeKey } from '../../../trust/edge-key.ts'
import {
  createTrust,
  followAuthority,
  forgetFormerTrust,
  keptAuthorities,
  prepareAuthority,
} from '../../../trust/files.ts'
import { FactorKey } from '../../identity/factors/factor-key.ts'
import { FileCache } from '../site/file-cache.ts'
import { FileKeys, newKey } from './file-keys.ts'
import type { FileStore } from './file-store.ts'
import { type KeyPair, needsPreviousCa, readFileKeys, secretOf, storedKeysSql } from './stored-keys.ts'

const authority = { facility: 'Northgate', publicNames: ['northgate.internal'], nowMs: Date.now() }
const names = { nodeName: 'a', hostnames: ['localhost'], ipAddresses: [] }

let path = ''
beforeEach(() => {
  path = mkdtempSync(join(tmpdir(), 'holdfast-file-keys-'))
})
afterEach(() => rmSync(path, { recursive: true, force: true }))

const hasPlainKey = (database: string): boolean =>
  [database, `${database}-wal`].some(
    (file) => existsSync(file) && readFileSync(file).includes('AGE-SECRET-KEY'),
  )

async function keysOf({ db, directory, proposer }: TestLog): Promise<FileKeys> {
  await createTrust(path, { ...names, ...authority })
  const core = { db, directory, proposer, folder: { path } } as Authority
  return new FileKeys({ core, store: {} as FileStore, recoveryRecipient: () => null })
}

test('regression: the database alone does not reveal a new key, which outlasts the CA', async () => {
  await using log = await TestLog.start({ isSetUp: true })
  const { db, directory, proposer } = log
  const [recipient] = await (await keysOf(log)).orNew()
  const keys = readFileKeys(db, path)
  expect(keys).toMatchObject([{ recipient, secret: expect.stringMatching(/^AGE-SECRET-KEY-/) }])
  expect(hasPlainKey(log.databaseFile)).toBe(false)

  await followAuthority(path, await prepareAuthority(path, authority))
  expect([readFileKeys(db, path), needsPreviousCa(db, path)]).toEqual([keys, true])
  const authorities = () => keptAuthorities(path)
  await new FactorKey({ directory, proposer, authorities, random: randomToken }).follow()
  expect(needsPreviousCa(db, path)).toBe(false)
  forgetFormerTrust(path)
  expect(readFileKeys(db, path)).toEqual(keys)

  const other = join(path, 'other')
  await createTrust(other, { ...names, ...authority })
  expect(() => readFileKeys(db, other)).toThrow('does not decrypt')
})

test('a key of the previous release is encrypted, and leaves the database and its write-ahead log', async () => {
  await using log = await TestLog.start({ isSetUp: true })
  const [keys, plain] = [await keysOf(log), await newKey()]
  const { clock } = startJobs(log.log)
  const purge = () => clock.advance(10_000)
  await purge()
  await log.proposer.propose('file.key', systemActor, plain)
  expect(hasPlainKey(log.databaseFile)).toBe(true)
  await keys.sealStored()
  await purge()
  expect(hasPlainKey(log.databaseFile)).toBe(false)
  expect(readFileKeys(log.db, path)).toMatchObject([plain])
})

test.each(['new', 'stored'] as const)(
  "an edge node encrypts its cache's %s key with its own key",
  async (age) => {
    await using log = await TestLog.start({ isSetUp: true })
    await makeEdgeKey(path)
    const folder = join(path, 'file-cache')
    const cache = new FileCache({
      folder,
      dataFolder: path,
      maxBytes: 0,
      clock: log.clock,
      logger: log.logger,
    })
    if (age === 'stored') {
      cache.index.addKey(await newKey())
      cache.sealStoredKey()
    } else await cache.recipients()
    const database = join(folder, 'index.db')
    expect(hasPlainKey(database)).toBe(false)
    const db = openDatabase(database, { role: 'reader' })
    const stored = db.prepare<[], KeyPair>(storedKeysSql).all()
    const secrets = stored.map((key) => secretOf(key, db, { kind: 'edge', dataFolder: path }))
    db.close()
    cache.index.close()
    expect(secrets).toEqual([expect.stringMatching(/^AGE-SECRET-KEY-/)])
  },
)
