import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { repoRoot, sourceFiles } from './source-files.ts'

const selection = await import(join(repoRoot, 'scripts/lib/selection.mjs'))
const { settle, vitestSums } = await import(join(repoRoot, 'scripts/tests/reports.ts'))

const filesOf = (groups): string[] => groups.flatMap(({ files = [] }) => files)
const paths = sourceFiles().map(({ path }) => path)

test('the full tier has every test file but those of packages, releases and Kubernetes, and CI omits only VMs and the listed files', () => {
  const all = paths
    .filter((path) => /(?<!\.packages|\.release|\.kubernetes)\.(test|spec)\.tsx?$/.test(path))
    .toSorted()
  expect(filesOf(selection.full()).toSorted()).toEqual(all)
  const inCi = filesOf(selection.ci())
  expect(inCi).toEqual(expect.arrayContaining(filesOf(selection.quick())))
  const omitted = all.filter((path) => !inCi.includes(path) && !path.endsWith('.vm.test.ts'))
  expect(omitted).toEqual(selection.fullOnly.toSorted())
})

test('no file of the quick run uses a helper that needs root', () => {
  const needRoot = /\/test\/(volume|lab\/lab)\.ts$|\/lan-fixture\.ts$/
  const quick = filesOf(selection.quick())
  const found = sourceFiles().filter(
    ({ path, imports }) => quick.includes(path) && imports.some((each) => needRoot.test(each.path ?? '')),
  )
  expect(found.map(({ path }) => path)).toEqual([])
})

test('a test or file that did not run is reported, unless it belongs to a later tier', () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-tiers-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const config = { test: { globals: true, tags: [{ name: 'full' }] } }
  writeFileSync(join(folder, 'vitest.config.mjs'), `export default ${JSON.stringify(config)}`)
  writeFileSync(
    join(folder, 'a.test.js'),
    `test('runs', () => {})
    test.runIf(false)('needs a program', () => {})
    describe('slow', { tags: 'full' }, () => { test('variation', () => {}) })`,
  )
  const vitest = join(repoRoot, 'node_modules/vitest/vitest.mjs')
  const args = ['run', '--tagsFilter=!full', '--reporter=json', '--outputFile=report.json']
  execFileSync(process.execPath, [vitest, ...args], { cwd: folder })
  const report = JSON.parse(readFileSync(join(folder, 'report.json'), 'utf8'))
  const files = [relative(repoRoot, join(folder, 'a.test.js')), 'absent.test.ts']
  const sumOf = (omitsFull: boolean) => settle(0, files, vitestSums(report, omitsFull))
  expect(sumOf(true)).toMatchObject({
    passed: 1,
    skipped: 2,
    failures: [expect.stringMatching(/needs a program\nFAILED absent.test.ts\n +Did not run/)],
  })
  expect(sumOf(false).skipped).toBe(3)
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
