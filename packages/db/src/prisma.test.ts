import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { rowTypes } from '../scripts/row-types.ts'
import { temporaryFolder } from './folder-fixture.ts'
import { migrate } from './migrate.ts'
import { openDatabase } from './open.ts'

const packageFolder = join(import.meta.dirname, '..')
const schemas = ['cluster', 'node', 'outbox']

function prismaScript(...args: string[]) {
  const run = spawnSync(process.execPath, [join(packageFolder, 'scripts', 'prisma.mjs'), ...args], {
    encoding: 'utf8',
  })
  return { status: run.status, output: run.stdout + run.stderr }
}

/** Every database gets the schema of node.db, because the script replays all migrations on each run. */
function smallSchemas() {
  const dataFolder = temporaryFolder()
  for (const schema of schemas)
    cpSync(join(packageFolder, 'node'), join(dataFolder.path, schema), { recursive: true })
  return dataFolder
}

describe('prisma.mjs', () => {
  it('finds no difference between the schemas and their migrations', () => {
    expect(prismaScript('drift')).toMatchObject({ status: 0 })
  })

  it('finds a difference, and writes the migration that ends it', () => {
    using dataFolder = smallSchemas()
    const schemaFile = join(dataFolder.path, 'node', 'schema.prisma')
    cpSync(schemaFile, `${schemaFile}.old`)
    writeFileSync(schemaFile, '\nmodel Extra {\n  id Int @id\n}\n', { flag: 'a' })
    const folder = `--folder=${dataFolder.path}`
    const drift = prismaScript('drift', folder)
    expect(drift.status).toBe(1)
    expect(drift.output).toContain('node/schema.prisma and its migrations differ')
    expect(prismaScript('migration', 'node', 'extra', folder)).toMatchObject({ status: 0 })
    expect(prismaScript('drift', folder)).toMatchObject({ status: 0 })
    mkdirSync(join(dataFolder.path, 'db'))
    const db = openDatabase(join(dataFolder.path, 'db', 'node.db'), { role: 'writer' })
    expect(migrate(db, join(dataFolder.path, 'node', 'migrations')).at(-1)).toMatch(/^\d{4}_extra$/)
    expect(db.prepare('SELECT count(*) FROM Extra').pluck().get()).toBe(0)
    db.close()
  })

  it('finds stale row types, and regenerates them', () => {
    using dataFolder = smallSchemas()
    const file = join(dataFolder.path, 'cluster', 'rows.generated.ts')
    const current = readFileSync(file, 'utf8')
    writeFileSync(file, current.replace(' | null', ''))
    expect(prismaScript('drift', `--folder=${dataFolder.path}`)).toEqual({
      status: 1,
      output: expect.stringContaining('cluster/rows.generated.ts is out of date'),
    })
    expect(prismaScript('migration', `--folder=${dataFolder.path}`)).toMatchObject({ status: 0 })
    expect(readFileSync(file, 'utf8')).toBe(current)
  })

  it.each(schemas)('generates a type for every column of the migrated %s.db', (schema) => {
    using dataFolder = temporaryFolder()
    const db = openDatabase(join(dataFolder.path, 'test.db'), { role: 'writer' })
    migrate(db, join(packageFolder, schema, 'migrations'))
    const sql = `SELECT t.name || '.' || c.name || ': '
        || CASE c.type WHEN 'TEXT' THEN 'string' WHEN 'BLOB' THEN 'Buffer' ELSE 'number' END
        || iif(c."notnull" OR c.pk, '', ' | null')
      FROM sqlite_schema t, pragma_table_info(t.name) c WHERE t.name NOT IN ('_prisma_migrations', 'sqlite_sequence')`
    const migrated = db.prepare(sql).pluck().all()
    db.close()
    const types = readFileSync(join(packageFolder, schema, 'rows.generated.ts'), 'utf8')
    const generated = [...types.matchAll(/(\w+): \{\s+(.*?)\s+\}/gs)].flatMap(([, table, columns = '']) =>
      columns.split(/\n +/).map((column) => `${table}.${column}`),
    )
    expect(generated.toSorted()).toEqual(migrated.toSorted())
  })

  it('uses mapped column names, and rejects an unsupported type', () => {
    expect(rowTypes('model A {\n  b Int? @map("c")\n}')).toContain('c: number | null')
    expect(() => rowTypes('model A {\n  at DateTime\n}')).toThrow('A.at has the unsupported type DateTime')
  })

  it('says how it is used', () => {
    const { status, output } = prismaScript('nonsense')
    expect(status).toBe(2)
    expect(output).toContain('usage: prisma.mjs drift | migration [cluster|node|outbox NAME]')
  })
})
