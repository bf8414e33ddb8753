import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { configSchema } from '../config/config.ts'
import { openDataFolder } from '../data/data-folder.ts'
import { makeHost } from '../data/host.ts'
import { systemClock } from '../platform/clock.ts'
import { createLogger } from '../platform/logger.ts'
import { single } from './single.ts'

const design = join(import.meta.dirname, 'DESIGN.md')

test('DESIGN.md lists the listeners of each effect in dispatch order', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'holdfast-roles-'))
  try {
    const folder = await openDataFolder({
      dataDir,
      facility: 'Test',
      nodeName: 'node1',
      publicNames: [],
      clock: systemClock,
    })
    const { role } = single({
      host: makeHost(folder, createLogger({ level: 'error' })),
      config: configSchema.parse({ dataDir }),
      listeningSockets: [],
      restart: () => {},
    })
    const rows = Object.entries(role.parts.whoHears()).map(
      ([kind, parts]) => `| ${kind} | ${parts.join(', ')} |`,
    )
    await role.stop()
    const written = readFileSync(design, 'utf8')
    expect(rows.length).toBeGreaterThan(5)
    expect(rows.filter((row) => !written.includes(row))).toEqual([])
  } finally {
    rmSync(dataDir, { recursive: true, force: true })
  }
})
