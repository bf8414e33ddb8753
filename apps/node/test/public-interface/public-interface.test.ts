/** This version has the whole public interface of the latest release. See README.md. */
import { beforeAll, expect, it } from 'vitest'
import { isInChangelog } from '../compat/changelog.ts'
import { latestRelease } from '../compat/release-build.ts'
import { repoRoot } from '../source-files.ts'
import { breaks } from './breaks.ts'
import { findBreaks } from './compare.ts'
import { format, type Item } from './item.ts'
import { extract, readSnapshot } from './snapshot.ts'

/** A guard against hanging: the extractor loads every command and runs the type checker. */
const extractTimeoutMs = 300_000

const snapshot = readSnapshot()
let now: Item
let found: string[]

beforeAll(async () => {
  now = await extract(repoRoot)
  found = findBreaks(snapshot.content, now)
}, extractTimeoutMs)

it('the snapshot is that of the latest release', () => {
  expect(snapshot.version, 'Run `npm run interface`.').toBe(latestRelease.version)
})

it('nothing public was removed or narrowed', () => {
  const unlisted = found.filter((sentence) => !breaks.some(({ pattern }) => pattern.test(sentence)))
  expect(unlisted, 'Keep the old name or behaviour, or list the change in breaks.ts.').toEqual([])
})

it('each listed break exists, and quotes its step in the changelog', () => {
  expect(breaks.filter(({ pattern }) => !found.some((sentence) => pattern.test(sentence)))).toEqual([])
  expect(breaks.filter(({ changelog }) => !isInChangelog(changelog))).toEqual([])
})

it('the type of every --json output is known', () => {
  const lines = format(now.children.get('commands')!).split('\n')
  const unknown = lines
    .filter((line) => line.includes(' --json = '))
    .map((line) => line.split(' = ')[0])
    .filter((flag) => !lines.some((line) => line.startsWith(`${flag} output = `) && !/\bany\b/.test(line)))
  expect(unknown, 'Pass a typed value to printJson or printRows.').toEqual([])
})
