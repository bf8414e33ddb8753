/** Checks the passages that corrections cite against each release's manual, which it reads from git history. */
import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { repoRoot } from '../../source-files.ts'
import { releases } from '../release-build.ts'
import { quotes } from './compare.ts'
import { corrections } from './corrections.ts'

const citations = corrections.flatMap(({ evidence, releases: versions }) =>
  evidence !== undefined && 'page' in evidence ? versions.map((version) => ({ version, ...evidence })) : [],
)

test.each(citations)('the manual of $version says $says', ({ version, page, says }) => {
  const commit = releases.find((each) => each.version === version)?.commit
  const text = execFileSync('git', ['show', `${commit}:docs/${page}`], { cwd: repoRoot, encoding: 'utf8' })
  expect(quotes(text, says)).toBe(true)
})
