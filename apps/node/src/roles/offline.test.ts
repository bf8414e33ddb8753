import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { openDataFolder } from '../data/data-folder.ts'
import { systemClock } from '../platform/clock.ts'
import { createLogger } from '../platform/logger.ts'
import { SetupService } from '../services/identity/auth/setup.ts'
import { parseRecoveryKey } from '../services/operations/backup/recovery-key.ts'
import { initNode } from './init-node.ts'
import { workOffline } from './offline.ts'

test('a set-up is complete only once the node serves its new CA certificate', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'holdfast-set-up-'))
  onTestFinished(() => rmSync(dataDir, { recursive: true }))
  const names = { facility: 'Mill', nodeName: 'node1', publicNames: [] }
  const folder = await openDataFolder({ dataDir, ...names, clock: systemClock })
  await workOffline(folder, { logger: createLogger({ level: 'silent' }) }, async (core) => {
    const seen: object[] = []
    const look = async () => seen.push({ setUp: setup.setUp, isComplete: setup.isComplete })
    const setup = new SetupService({ ...core, version: '0.5.0', onSetUp: look })
    {
      using _ = setup.reserve()
      await setup.create({ ...names, owner: 'olga', displayName: 'Olga', password: 'correct-horse-battery' })
    }
    await look()
    expect(seen).toEqual([
      { setUp: true, isComplete: false },
      { setUp: true, isComplete: true },
    ])
  })
})

test.each([
  ['creates a backup key, and stores only its public half', undefined],
  ['creates no backup key that nobody would receive', {}],
])('init %s', async (_name, backupKeys) => {
  const dataDir = mkdtempSync(join(tmpdir(), 'holdfast-set-up-'))
  onTestFinished(() => rmSync(dataDir, { recursive: true }))
  const names = { facility: 'Mill', nodeName: 'node1', admin: 'olga', adminPassword: 'correct-horse-battery' }
  const kit = await initNode({ dataDir, ...names, backupKeys })
  const stored = readdirSync(dataDir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && entry.name !== 'ballast')
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'latin1'))
    .join()
  expect(stored.includes('AGE-SECRET-KEY')).toBe(false)
  if (backupKeys) expect([kit.secretBackupKey, /age1\w{58}/.test(stored)]).toEqual([null, false])
  else expect(stored.includes((await parseRecoveryKey(JSON.stringify(kit))).recipient)).toBe(true)
})
