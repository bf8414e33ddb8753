/** The checks of the replay test that need no node. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { repoRoot } from '../../source-files.ts'
import { releases } from '../release-build.ts'
import { faults, isAnnounced } from './compare.ts'
import { corrections } from './corrections.ts'
import { coverageOf } from './coverage.ts'
import { exclusions } from './exclusions.ts'
import { examplesOfPage, runsCommand } from './manual.ts'
import { normalise } from './normalise.ts'
import { readResults } from './recordings.ts'
import { scenariosOf } from './scenarios.ts'

describe.each(releases)('release $version', ({ version }) => {
  test('the recordings have exactly the steps of the scenarios', () => {
    const files = ['manual', ...scenariosOf(version).map(({ name }) => name)].map((name) => `${name}.yaml`)
    expect(readdirSync(join(import.meta.dirname, 'recorded', version)).toSorted()).toEqual(files.toSorted())
    for (const scenario of scenariosOf(version)) {
      const recorded = Object.entries(readResults(version, scenario.name))
      expect(
        recorded.map(([name, steps]) => ({ name, steps: steps.map(({ run }) => run) })),
        `Run: npm run release:replay -- ${scenario.name}`,
      ).toEqual(scenario.cases)
    }
  })

  test('each example of its manual is replayed or excluded', () => {
    const { replayed, missing } = coverageOf(version)
    expect(missing).toEqual([])
    expect(replayed).toBeGreaterThan(0)
  })
})

test('each exclusion applies to an example, and its test exists', () => {
  const used = releases.flatMap(({ version }) => coverageOf(version).excluded.map((each) => each.exclusion))
  expect(exclusions.filter((each) => !used.includes(each))).toEqual([])
  expect(exclusions.filter((each) => each.test && !existsSync(join(repoRoot, each.test)))).toEqual([])
})

test.each(corrections)('the correction of $case has a recording and a changelog entry', (correction) => {
  const changelog = readFileSync(join(repoRoot, 'CHANGELOG.md'), 'utf8')
  expect(correction.releases).not.toEqual([])
  expect(correction.now).not.toEqual({})
  for (const version of correction.releases) {
    expect(Object.keys(readResults(version, correction.scenario))).toContain(correction.case)
    expect(isAnnounced(changelog, correction.changelog, version), `after ${version}`).toBe(true)
  }
})

describe('the comparison', () => {
  test('accepts added fields, but no changed value, lost field or added row', () => {
    expect(faults([{ a: 1 }], [{ a: 1, b: 2 }], [])).toEqual([])
    expect(faults([{ a: 1 }], [{ a: '1' }], [])).toEqual(['0.a was 1, and is "1"'])
    expect(faults({ a: null }, {}, [])).toEqual(['a was null, and is "<absent>"'])
    expect(faults({ a: [1] }, { a: [1, 2] }, [])).toEqual(['a was [1], and is [1,2]'])
  })

  test('accepts only the value that a correction pins', () => {
    const pinned = [{ now: { a: 2 } }]
    expect(faults({ a: 1 }, { a: 2 }, pinned)).toEqual([])
    expect(faults({ a: 1 }, { a: 3 }, pinned)).toEqual(['a was 1, and is 3'])
    expect(faults({ a: 1 }, { a: 1 }, pinned)).toEqual(['a has a correction that no longer applies'])
  })

  test('finds a quotation only under "Breaking" or "Corrections" of a later version', () => {
    const found = (heading: string, release: string, quotation = 'The export has no byte order mark') =>
      isAnnounced(
        `## 0.4.0\n\n### ${heading}\n\n- **The export** has no\n  byte order mark.\n`,
        quotation,
        release,
      )
    expect(found('Breaking', '0.3.0')).toBe(true)
    expect(found('Corrections', '0.2.0')).toBe(true)
    expect(found('Fixed', '0.3.0')).toBe(false)
    expect(found('Breaking', '0.4.0')).toBe(false)
    expect(found('Breaking', '0.3.0', 'The')).toBe(false)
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
