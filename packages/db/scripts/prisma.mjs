#!/usr/bin/env node
/**
 * Keeps migrations and row types in step with the schemas:
 *   drift                     fails when either differs from its schema
 *   migration DATABASE NAME   writes the row types and the missing migration; review its SQL
 *   migration                 writes only the row types, for example after a merge
 * `--folder=DIR` takes DIR/DATABASE/{schema.prisma,migrations} instead of this package's.
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { rowTypes } from './row-types.ts'
import { missingMigration } from './schema-engine.mjs'

const schemas = ['cluster', 'node', 'outbox']

const typesFile = (folder, schema) => join(folder, schema, 'rows.generated.ts')
const typesOf = (folder, schema) => rowTypes(readFileSync(join(folder, schema, 'schema.prisma'), 'utf8'))
const writeTypes = (folder, schema) => writeFileSync(typesFile(folder, schema), typesOf(folder, schema))

async function drift(folder) {
  for (const schema of schemas) {
    if ((await missingMigration(join(folder, schema))) !== null)
      throw new Error(
        `${schema}/schema.prisma and its migrations differ: run 'npm run migration -- ${schema} NAME'`,
      )
    if (readFileSync(typesFile(folder, schema), 'utf8') !== typesOf(folder, schema))
      throw new Error(`${schema}/rows.generated.ts is out of date: run 'npm run migration'`)
  }
}

async function writeMigration(folder, schema, name) {
  const sql = await missingMigration(join(folder, schema))
  if (sql === null)
    throw new Error(`${schema}/schema.prisma and its migrations are the same: there is nothing to write`)
  writeTypes(folder, schema)
  const migrations = join(folder, schema, 'migrations')
  const numbers = readdirSync(migrations).map((entry) => Number.parseInt(entry, 10) || 0)
  const number = String(Math.max(0, ...numbers) + 1).padStart(4, '0')
  const file = join(migrations, `${number}_${name}`, 'migration.sql')
  mkdirSync(join(file, '..'))
  writeFileSync(file, sql)
  console.log(`${file} written: read it before it is committed`)
}

const { values, positionals } = parseArgs({
  options: { folder: { type: 'string', default: join(import.meta.dirname, '..') } },
  allowPositionals: true,
})
const [command, schema, name] = positionals
try {
  if (command === 'drift') await drift(values.folder)
  else if (command === 'migration' && !schema) for (const each of schemas) writeTypes(values.folder, each)
  else if (command === 'migration' && schemas.includes(schema) && /^[a-z0-9_]+$/.test(name ?? ''))
    await writeMigration(values.folder, schema, name)
  else {
    console.error('usage: prisma.mjs drift | migration [cluster|node|outbox NAME]')
    process.exitCode = 2
  }
} catch (error) {
  console.error(error.message)
  process.exitCode = 1
}
