import { execFileSync } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { repoRoot, sourceFiles } from './source-files.ts'

const selection = await import(join(repoRoot, 'scripts/lib/selection.mjs'))
const { areas } = await import(join(repoRoot, 'scripts/lib/areas.mjs'))

const filesOf = (groups): string[] => groups.flatMap(({ files = [] }) => files)
const slowTestsOf = (...changed: string[]) => filesOf(selection.slowTestsOf(changed).groups)
const paths = sourceFiles().map(({ path }) => path)

test('the full run has every test file but those of packages and releases, and so have the quick run and the rest together', () => {
  const all = paths.filter((path) => /(?<!\.packages|\.release)\.(test|spec)\.tsx?$/.test(path)).toSorted()
  expect(filesOf(selection.full()).toSorted()).toEqual(all)
  expect([...new Set(filesOf([...selection.quick(), ...selection.rest()]))].toSorted()).toEqual(all)
})

test('a file of the quick run that tries fewer cases there runs again with the rest', () => {
  const rest = filesOf(selection.rest())
  expect(rest).toContain('apps/node/test/chaos/kill.integration.test.ts')
  expect(rest).toContain('apps/node/src/state/simulation.test.ts')
  expect(rest).not.toContain('apps/node/test/integration/api.integration.test.ts')
})

test('no file of the quick run uses a helper that needs root', () => {
  const needRoot = /\/test\/(volume|lab\/lab)\.ts$|\/lan-fixture\.ts$/
  const quick = filesOf(selection.quick())
  const found = sourceFiles().filter(
    ({ path, imports }) => quick.includes(path) && imports.some((each) => needRoot.test(each.path ?? '')),
  )
  expect(found.map(({ path }) => path)).toEqual([])
})

test('a change selects the slow tests of its area and no others', () => {
  const edge = slowTestsOf('apps/node/src/edge/edge-log.ts')
  expect(edge).toContain('apps/node/test/integration/edge-faults.integration.test.ts')
  expect(edge).toContain('apps/admin/e2e/edges.spec.ts')
  expect(edge.filter((path) => /backup|audit|\.vm\./.test(path))).toEqual([])
  expect(slowTestsOf('apps/admin/e2e/people.spec.ts')).toEqual(['apps/admin/e2e/people.spec.ts'])
  expect(slowTestsOf('README.md', 'docs/operating/edge.md')).toEqual([])
})

test('regression: a deleted file, and a program that no test imports, select the tests of their area', () => {
  expect(slowTestsOf('packages/db/cluster/migrations/deleted/migration.sql')).toContain(
    'apps/node/test/chaos/start-faults.integration.test.ts',
  )
  expect(slowTestsOf('apps/node/test/deleted.integration.test.ts')).toEqual([])
  expect(slowTestsOf('apps/node/test/lab/site-client.ts')).toContain(
    'apps/node/test/lab/narrow-site.integration.test.ts',
  )
  expect(slowTestsOf('apps/node/test/clamd.ts')).toContain('apps/admin/e2e/stored-files.spec.ts')
})

test('every service and every feature of the UI belongs to an area, and every area has tests', () => {
  const folders = ['apps/node/src/services', 'apps/admin/features'].flatMap((parent) =>
    readdirSync(join(repoRoot, parent)).map((name) => `${parent}/${name}/any.ts`),
  )
  expect(folders.filter((path) => !areas.some(({ sources }) => sources.test(path)))).toEqual([])
  const slow = filesOf(selection.rest())
  expect(areas.filter(({ tests }) => !slow.some((path) => tests.test(path)))).toEqual([])
})

test('the command lists the files that a name selects, and refuses an unknown flag', () => {
  const script = (...args: string[]) =>
    execFileSync(process.execPath, ['scripts/test.mjs', ...args], { cwd: repoRoot, stdio: 'pipe' }).toString()
  expect(script('--list', 'test/selection').split(/\s+/)).toEqual([
    'unit',
    'apps/node/test/selection.test.ts',
    '',
  ])
  expect(() => script('--chnaged')).toThrow(/Unknown option '--chnaged'/)
})
