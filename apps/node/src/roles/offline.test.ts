import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { openDataFolder } from '../data/data-folder.ts'
import { systemClock } from '../platform/clock.ts'
import { createLogger } from '../platform/logger.ts'
import { SetupService } from '../services/identity/auth/setup.ts'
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
