import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { appRouter } from '../router/router.ts'
import { publicApi, publicProcedures } from './public-api.ts'

const root = join(import.meta.dirname, '../../../..')
const procedures = new Set(Object.keys(appRouter._def.procedures))

test('every public procedure has a route', () => {
  expect([...publicProcedures].filter((path) => !procedures.has(path))).toEqual([])
})

test.each(['packages/api/src/sdk', 'examples'])('%s calls only public procedures', (folder) => {
  const named = readdirSync(join(root, folder))
    .filter((name) => /(?<!\.test)\.(ts|js|py|sh|html)$/.test(name))
    .flatMap((name) => [...readFileSync(join(root, folder, name), 'utf8').matchAll(/['"/](\w+\.\w+)['"`]/g)])
    .map(([, path = '']) => path)
    .filter((path) => procedures.has(path))
  expect(named.length).toBeGreaterThan(0)
  expect(named.filter((path) => !publicProcedures.has(path))).toEqual([])
})

test('the reference lists exactly the public procedures', () => {
  const code = (name: string) => `\`${name}\``
  const rows = Object.entries(publicApi).map(
    ([area, names]) => `| ${code(area)} | ${names.map(code).join(', ')} |`,
  )
  expect(readFileSync(join(root, 'docs/reference/api.md'), 'utf8').match(/^\| `.*/gm)).toEqual(rows)
})
