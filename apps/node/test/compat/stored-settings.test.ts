import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { clusterMigrations, migrate, openDatabase } from '@holdfast/db'
import { expect, test } from 'vitest'
import { storedDirectory } from '../../src/state/machine-fixture.ts'
import { declarationOf, type SettingKey } from '../../src/state/settings/table.ts'
import { formerSettings } from '../../src/upgrade/source-settings.ts'
import { upgradeState } from '../../src/upgrade/upgrade.ts'
import { unpackFixture } from './fixture.ts'
import releases from './releases.json' with { type: 'json' }

const retired = ['scrubbed-people', 'pasts']

test.each(releases)(
  'every setting of $version is declared, valid and read unchanged, or moved to its source',
  async ({ version }) => {
    using fixture = await unpackFixture(version)
    const { core, edge } = fixture.paths
    for (const folder of existsSync(edge) ? [core, edge] : [core]) {
      using stack = new DisposableStack()
      const db = stack.adopt(openDatabase(join(folder, 'cluster.db'), { role: 'writer' }), (db) => db.close())
      migrate(db, clusterMigrations)
      const former = new Map(db.prepare<[], [string, string]>('SELECT key, value FROM setting').raw().all())
      upgradeState(db)
      const directory = storedDirectory(db)
      const { settings } = directory
      const rows = db.prepare<[], { key: SettingKey; value: string }>('SELECT key, value FROM setting').all()
      expect(rows.map(({ key }) => key)).toContain('policy')
      for (const { key, value } of rows) {
        expect(declarationOf(key), key).toBeDefined()
        expect(settings.isInvalid(key), key).toBe(false)
        expect(JSON.stringify(settings.get(key)), key).toBe(value)
      }
      for (const { id, can } of directory.programs()) {
        const source = directory.sources.get(id)
        expect(source.isLog, id).toBe(can?.includes('device') || undefined)
        for (const [key, value] of formerSettings(id, source)) {
          if (former.has(key)) expect(value, key).toEqual(JSON.parse(former.get(key) ?? ''))
          former.delete(key)
        }
      }
      expect(
        former
          .keys()
          .filter((key) => declarationOf(key) === undefined && !retired.includes(key))
          .toArray(),
      ).toEqual([])
    }
  },
)
