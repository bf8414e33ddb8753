/** Backup tests with a real log, real backups and the real restore thread. */
import { randomBytes } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { recoveryKeyText } from '@holdfast/api/contract/recovery-key-text'
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest'
import { proposerOf, TestLog } from '../../../log/log-fixture.ts'
import { createLogger } from '../../../platform/logger.ts'
import { prepareInThread } from '../../../roles/restore/run-restore.ts'
import { isBeingTested } from '../../../state/apply/backup.ts'
import { filesFolder } from './backup-files.ts'
import { hashesIn, TestFacility } from './backup-fixture.ts'
import { BackupTests, type BackupTestsOptions } from './backup-tests.ts'
import { KeptBackups } from './kept-backups.ts'
import { newRecoveryKey, type RecoveryKey } from './recovery-key.ts'
import { testStatus } from './test-history.ts'

let facility: TestFacility
let log: TestLog
let previousKey: RecoveryKey
let day = 0
const logged: unknown[] = []

beforeAll(async () => {
  facility = await TestFacility.make()
  log = await TestLog.start({ isSetUp: true })
  previousKey = await newRecoveryKey()
  await facility.addFile(randomBytes(5000))
  for (const { recipient, signingKey } of [previousKey, facility.key])
    await log.control('backup.key', {
      version: log.directory.settings.version('backup'),
      recipient,
      signingKey,
    })
})

afterEach(() => {
  expect(existsSync(workFolder())).toBe(false)
  const written = JSON.stringify([logged, log.db.prepare('SELECT * FROM audit_event, setting').all()])
  expect(written).not.toMatch(/AGE-SECRET-KEY-1\w/i)
})

afterAll(async () => {
  await log[Symbol.asyncDispose]()
  await facility[Symbol.asyncDispose]()
})

const workFolder = () => join(facility.dataDir, 'backup-test')
const backUp = async () => (await facility.create({ createdAt: Date.UTC(2026, 2, ++day) })).file
const status = () => testStatus(log.db, log.directory)
const failedTest = () => status().failedTest
const actions = () =>
  log.db.prepare("SELECT action FROM audit_event WHERE action LIKE 'backup.%' ORDER BY seq").pluck().all()

function service({
  restore = prepareInThread as BackupTestsOptions['restore'],
  clusterFile = join(facility.dataDir, 'cluster.db'),
} = {}) {
  const { db, directory, proposer, clock } = log
  const keep = (...line: unknown[]) => void logged.push(line)
  const logger = Object.assign(createLogger({ level: 'silent' }), { info: keep, warn: keep, error: keep })
  const folder = { path: facility.dataDir, clusterFile, identity: { nodeId: 'n1' } }
  const tests = new BackupTests(
    {
      ...{ db, directory, proposer, clock, logger, restore },
      log: { index: Number.MAX_SAFE_INTEGER },
      folder: folder as BackupTestsOptions['folder'],
      liveQueries: { changed: () => {} },
    },
    new KeptBackups({ folder: facility.backups, nodeId: 'n1', proposer, logger }),
  )
  const begin = (file: string, key = facility.key.secret) =>
    tests.begin({ file, key }, proposerOf('backup.testStarted'))
  const finished = () => vi.waitUntil(() => tests.running === null, { timeout: 120_000 })
  return { tests, begin, finished, run: (file: string) => begin(file).then(finished) }
}

test('a test restores the backup with the text of the key file, changes no backup and is audited', async () => {
  const file = await backUp()
  const before = hashesIn(facility.backups)
  const { begin, finished } = service()
  await begin(file, recoveryKeyText(facility.key, 'Mill', 0))
  expect(isBeingTested(log.directory, file)).toBe(true)
  await expect(begin(file)).rejects.toMatchObject({ code: 'conflict' })
  await finished()
  expect(failedTest()).toBeNull()
  expect(Object.values(log.directory.settings.get('backup-proofs'))).toMatchObject([{ file }])
  expect(actions().slice(-2)).toEqual(['backup.test-started', 'backup.proven'])
  expect(isBeingTested(log.directory, file)).toBe(false)
  expect(hashesIn(facility.backups)).toEqual(before)
})

test('a wrong key is refused before the test starts, with its cause and without the key', async () => {
  const file = await backUp()
  const { secret } = facility.key
  const before = actions()
  for (const [key, cause] of [
    [(await newRecoveryKey()).secret, 'does not belong to this facility'],
    [previousKey.secret, 'was replaced before the backup was created'],
    [secret.slice(0, -1) + (secret.endsWith('Q') ? 'P' : 'Q'), 'mistyped'],
  ] as const) {
    const error = await service()
      .begin(file, key)
      .catch((refusal: Error) => refusal)
    expect(error).toMatchObject({ code: 'wrong-key', message: expect.stringContaining(cause) })
    logged.push(error, String(error))
  }
  expect(actions()).toEqual(before)
})

test('a damaged backup and a missing attached file fail, until a later test succeeds', async () => {
  const [damaged, incomplete, sound] = [await backUp(), await backUp(), await backUp()]
  const bytes = readFileSync(join(facility.backups, damaged))
  bytes[bytes.length >> 1] = (bytes[bytes.length >> 1] ?? 0) ^ 1
  writeFileSync(join(facility.backups, damaged), bytes)
  rmSync(filesFolder(join(facility.backups, incomplete)), { recursive: true })
  const { run } = service()
  await run(damaged)
  expect(failedTest()).toMatchObject({ file: damaged, fault: 'damaged' })
  await run(incomplete)
  expect(failedTest()).toMatchObject({ file: incomplete, fault: 'files-missing', lostFiles: 1 })
  await run(sound)
  expect(failedTest()).toBeNull()
})

test('too little disk space is found by the estimate, or else by the restore before it writes', async () => {
  const file = await backUp()
  const sparseBytes = 2 ** 43
  const clusterFile = join(facility.path, 'sparse.db')
  writeFileSync(clusterFile, '')
  truncateSync(clusterFile, sparseBytes)
  await expect(service({ clusterFile }).begin(file)).rejects.toMatchObject({ code: 'disk-full' })
  await service({
    restore: (request, running) => prepareInThread({ ...request, reserveBytes: sparseBytes }, running),
  }).run(file)
  expect(status()).toMatchObject({ failedTest: null, incompleteTest: { file, fault: 'disk-full' } })
})

test('after a restart, the decrypted copy is deleted and the test is recorded as interrupted', async () => {
  const file = await backUp()
  const stopped = service()
  await stopped.begin(file)
  await stopped.tests.stop()
  // A crash leaves the folder behind.
  mkdirSync(workFolder())
  const { tests } = service()
  tests.start()
  await tests.recordLeftover()
  expect(status()).toMatchObject({ failedTest: null, incompleteTest: { file, fault: 'interrupted' } })
  expect(isBeingTested(log.directory, file)).toBe(false)
})

test('a result that the log refuses is recorded later, and once', async () => {
  const { tests, begin, finished } = service()
  await begin(await backUp())
  log.held = 'The node is read-only.'
  await finished()
  log.held = null
  await tests.recordLeftover()
  await tests.recordLeftover()
  expect(actions().slice(-2)).toEqual(['backup.test-started', 'backup.proven'])
})
