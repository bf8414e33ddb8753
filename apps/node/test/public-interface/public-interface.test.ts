/** The public interface may only grow: docs/reference/compatibility.md. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, it } from 'vitest'
import { repoRoot } from '../source-files.ts'
import { exceptions } from './exceptions.ts'
import { format, type Item } from './item.ts'
import { advice, current, extract, judge, publicPart, readSnapshots } from './snapshot.ts'

/** A guard against hanging: the extractor loads every command and runs the type checker. */
const extractTimeoutMs = 300_000

const snapshots = readSnapshots()
let now: Item

beforeAll(async () => {
  now = await extract(repoRoot)
}, extractTimeoutMs)

it('nothing public was removed or narrowed', () => {
  expect(judge(now, snapshots, exceptions).breaks, advice).toEqual([])
})

it('every addition is recorded', () => {
  const linesOf = (root: Item) => new Set(format(root).split('\n'))
  const [actual, recorded] = [linesOf(publicPart(now, current)), linesOf(snapshots.get(current)!)]
  const changed = [...actual, ...recorded].filter((line) => actual.has(line) !== recorded.has(line))
  expect(changed, 'Run `npm run interface` and commit the result.').toEqual([])
})

it('every exception is needed', () => {
  expect(judge(now, snapshots, exceptions).unusedExceptions).toEqual([])
})

it('every release has a snapshot', () => {
  const missing = globSync('apps/node/test/*/releases.json', { cwd: repoRoot })
    .flatMap((path): { version: string }[] => JSON.parse(readFileSync(join(repoRoot, path), 'utf8')))
    .filter(({ version }) => !snapshots.has(version))
  expect(missing, 'Run `npm run interface -- release CHECKOUT`.').toEqual([])
})

it('the type of every --json output is known', () => {
  const lines = format(now.children.get('commands')!).split('\n')
  const unknown = lines
    .filter((line) => line.includes(' --json = '))
    .map((line) => line.split(' = ')[0])
    .filter((flag) => !lines.some((line) => line.startsWith(`${flag} output = `) && !/\bany\b/.test(line)))
  expect(unknown, 'Pass a typed value to printJson or printRows.').toEqual([])
})
