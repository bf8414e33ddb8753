import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Authority } from '../../../data/authority.ts'
import type { EdgeLog } from '../../../edge/edge-log.ts'
import { systemClock } from '../../../platform/clock.ts'
import { createLogger } from '../../../platform/logger.ts'
import { SiteFiles } from './site-files.ts'

test('regression: a failed start does not delete the queued files of a long outage', async () => {
  const path = mkdtempSync(join(tmpdir(), 'holdfast-site-files-'))
  onTestFinished(() => rmSync(path, { recursive: true }))
  const noRows = { pluck: () => noRows, get: () => undefined }
  const db = { prepare: () => noRows, exec: () => {} }
  const core = {
    folder: { path, nodeDb: db },
    db,
    clock: systemClock,
    logger: createLogger({ level: 'silent' }),
  }
  const site = new SiteFiles(
    { core: core as unknown as Authority, config: { fileCacheMb: 1 } },
    {} as EdgeLog,
  )
  const file = { id: 'f_1', size: 1, name: 'a', type: '', preview: null, digest: '', personId: 'p_1' }
  site.cache.index.add({ ...file, state: 'queued', usedAt: 0 })
  vi.spyOn(site.cache, 'recover').mockRejectedValue(new Error('I/O error'))
  await expect(site.start()).rejects.toThrow('I/O error')
  await site.stop()
  expect(site.cache.get(file.id)).toBeDefined()
})
