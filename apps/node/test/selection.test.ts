import { resolve } from 'node:path'
import { expect, test } from 'vitest'

const { changed } = await import(resolve(import.meta.dirname, '../../../scripts/lib/selection.mjs'))
const select = (...files: string[]) => changed({ base: 'main', files })

test('regression: a deleted file selects what its place affects, and is not handed to vitest', () => {
  expect(select('packages/db/cluster/migrations/deleted/migration.sql').runners).toContain('drift')
  const [{ related }] = select('docs/deleted.md', 'README.md').vitest
  expect(related).toContain('README.md')
  expect(related).not.toContain('docs/deleted.md')
})

test('regression: a program that tests start selects them, although none imports it', () => {
  expect(select('apps/node/test/lab/site-client.ts').vitest).toContainEqual({ projects: ['integration'] })
  expect(select('apps/node/test/clamd.ts').runners).toContain('e2e')
})
