/** The checks of the replay test that need no node. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { repoRoot } from '../../source-files.ts'
import { releases } from '../release-build.ts'
import { faults, forbiddenBreaks, objection } from './compare.ts'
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

const changelog = readFileSync(join(repoRoot, 'CHANGELOG.md'), 'utf8')

test('no release after 0.4.0 has a breaking change', () => {
  expect(forbiddenBreaks(changelog)).toEqual([])
  const sections = ['0.10.0', '0.5.0 (unreleased)', '0.4.0'].map(
    (each) => `## ${each}\n\n### Breaking\n\n- A\n`,
  )
  expect(forbiddenBreaks(sections.join('\n'))).toEqual(['0.10.0', '0.5.0'])
})

test.each(corrections)('the change of $case is an earlier break or a justified correction', (correction) => {
  expect(correction.releases).not.toEqual([])
  expect(correction.now).not.toEqual({})
  for (const version of correction.releases) {
    const results = readResults(version, correction.scenario)
    expect(Object.keys(results)).toContain(correction.case)
    expect(objection(changelog, correction, version, results[correction.case]), `after ${version}`).toBeNull()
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

  const unlisted = 'the changelog does not list it'
  const passage = { page: 'export.md', says: 'An export has the whole text' }
  test.each([
    ['0.4.0', 'Breaking', '0.3.0', {}, null],
    ['0.4.0', 'Breaking', '0.4.0', {}, unlisted],
    ['0.4.0', 'Breaking', '0.3.0', { changelog: 'The' }, unlisted],
    ['0.5.0', 'Breaking', '0.4.0', { evidence: passage }, unlisted],
    ['0.5.0', 'Fixed', '0.4.0', { evidence: passage }, unlisted],
    ['0.5.0', 'Corrections', '0.4.0', {}, 'a correction needs evidence that the earlier result was wrong'],
    ['0.5.0', 'Corrections', '0.4.0', { evidence: passage }, null],
    ['0.5.0', 'Corrections', '0.4.0', { evidence: { lostAt: '0.text' } }, null],
    ['0.5.0', 'Corrections', '0.4.0', { evidence: { lostAt: '0.unit' } }, '0.unit shows no lost data'],
  ])(
    'judges an entry of %s under "%s" for a result of %s, with %j',
    (version, heading, release, more, why) => {
      const text = `## ${version}\n\n### ${heading}\n\n- **The export** keeps\n  every sign.\n`
      const now = { '0.text': 'Dose >5 mg', '0.unit': 'grams' }
      const change = { changelog: 'The export keeps every sign', now, ...more }
      expect(objection(text, change, release, [{ text: 'Dose 5 mg', unit: 'mg' }])).toBe(why)
    },
  )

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
