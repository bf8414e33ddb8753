/** The checks of the replay test that need no node. */
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { repoRoot } from '../../source-files.ts'
import { isInChangelog } from '../changelog.ts'
import { breaks } from './breaks.ts'
import { faults } from './compare.ts'
import { coverage } from './coverage.ts'
import { exclusions } from './exclusions.ts'
import { examplesOfPage, runsCommand } from './manual.ts'
import { normalise } from './normalise.ts'
import { readResults } from './recordings.ts'
import { scenarios } from './scenarios.ts'

test('the recordings have exactly the steps of the scenarios', () => {
  const files = ['manual', ...scenarios.map(({ name }) => name)].map((name) => `${name}.yaml`)
  expect(readdirSync(join(import.meta.dirname, 'recorded')).toSorted()).toEqual(files.toSorted())
  for (const scenario of scenarios) {
    const recorded = Object.entries(readResults(scenario.name))
    expect(
      recorded.map(([name, steps]) => ({ name, steps: steps.map(({ run }) => run) })),
      `Run: npm run release:replay -- ${scenario.name}`,
    ).toEqual(scenario.cases)
  }
})

test('each example of the manual is replayed or excluded, and each exclusion has an example and its test', () => {
  const { replayed, excluded, missing } = coverage()
  expect(missing).toEqual([])
  expect(replayed).toBeGreaterThan(0)
  expect(exclusions.filter((each) => !excluded.some(({ exclusion }) => exclusion === each))).toEqual([])
  expect(exclusions.filter((each) => each.test && !existsSync(join(repoRoot, each.test)))).toEqual([])
})

test('each break names a case, and quotes its step in the changelog', () => {
  for (const { scenario, case: name, changelog } of breaks) {
    expect(Object.keys(readResults(scenario))).toContain(name)
    expect(isInChangelog(changelog), changelog).toBe(true)
  }
})

describe('the comparison', () => {
  test('accepts added fields, but no changed value, lost field or added row', () => {
    expect(faults([{ a: 1 }], [{ a: 1, b: 2 }], [])).toEqual([])
    expect(faults([{ a: 1 }], [{ a: '1' }], [])).toEqual(['0.a was 1, and is "1"'])
    expect(faults({ a: null }, {}, [])).toEqual(['a was null, and is "<absent>"'])
    expect(faults({ a: [1] }, { a: [1, 2] }, [])).toEqual(['a was [1], and is [1,2]'])
  })

  test('accepts only the value that a break pins', () => {
    const pinned = [{ now: { a: 2 } }]
    expect(faults({ a: 1 }, { a: 2 }, pinned)).toEqual([])
    expect(faults({ a: 1 }, { a: 3 }, pinned)).toEqual(['a was 1, and is 3'])
    expect(faults({ a: 1 }, { a: 1 }, pinned)).toEqual(['a has a break that no longer applies'])
  })

  test('ignores ids and secrets, and keeps texts and lifetimes', () => {
    const startMs = Date.UTC(2027, 0, 1)
    const line = {
      id: 'p_0mwtg4mix5fwox1qkt8b',
      password: 'x',
      body: 'Fire',
      expiresAt: Date.UTC(2027, 0, 31),
    }
    const { a } = normalise({ a: [{ run: '', exit: 0, output: [line] }] }, { startMs, version: '0.1.0' })
    expect(a?.[0]?.output).toEqual([
      { id: '<p_id>', password: '<string>', body: 'Fire', expiresAt: '<now+30d>' },
    ])
  })
})

describe('examples', () => {
  test('are the commands of shell blocks, and other blocks as files', () => {
    const page = '1. Run:\n  ```sh\n  # note\n  a \\\n    --b  # why\n  c\n  ```\n```json client\n{}\n```\n'
    expect(examplesOfPage('docs/x.md', page)).toMatchObject([
      { text: 'a --b' },
      { text: 'c' },
      { kind: 'json client', file: 'manual/x-2.json', text: '{}\n' },
    ])
  })

  test('are not replayed by a step with other options', () => {
    expect(runsCommand('holdfast device revoke $ID --json', 'holdfast device revoke ID')).toBe(true)
    expect(runsCommand('holdfast device revoke $ID --end-sessions', 'holdfast device revoke ID')).toBe(false)
  })
})
