import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { repoRoot, sourceFiles } from './source-files.ts'

/** A declaration that does not begin with a literal name matches without one, and fails the test. */
const declaration = /(?:new Job\(|quorumJob\([\w.]+, )(?:\{\s*name: ['`]([a-z-]+)[':])?/g

test('the manual and the UI list exactly the declared jobs', () => {
  const declared = sourceFiles()
    .filter(
      ({ path }) => path.startsWith('apps/node/src/') && !/(\.test|-fixture|quorum-job)\.ts$/.test(path),
    )
    .flatMap(({ path, text }) => [...text.matchAll(declaration)].map(([, name]) => name ?? path))
  const page = readFileSync(join(repoRoot, 'docs/reference/jobs.md'), 'utf8')
  const listed = page.match(/^\| `[^|]+/gm)?.flatMap((cell) => cell.match(/[a-z-]+/g))
  expect(listed?.sort()).toEqual([...new Set(declared)].sort())
  const titles = readFileSync(
    join(repoRoot, 'apps/admin/features/operations/node-status/job-titles.ts'),
    'utf8',
  )
  expect(titles.match(/[a-z-]+(?='?: t`)/g)?.sort()).toEqual(listed)
})
