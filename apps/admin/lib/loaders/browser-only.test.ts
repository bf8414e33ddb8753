import { join } from 'node:path'
import { expect, test } from 'vitest'
import { exportsOnly, signedInEntries, withoutLazyImports } from './browser-only.ts'

test('signed-in pages are cut off, but not their shell or the pages before sign-in', () => {
  const entries = signedInEntries(join(import.meta.dirname, '../..'))
  for (const name of [
    'features/identity/people/people-page',
    'shell/chat/messages-page',
    'shell/console/console-frame',
  ])
    expect(`apps/admin/${name}.tsx`).toMatch(entries)
  expect(entries.source).not.toMatch(/signed-in-shell|login|setup/)
})

test('a client module keeps only its export names, and a server module stays whole', () => {
  const body = "import { List } from './list.tsx'\nexport function Page() {\n  return <List />\n}\n"
  expect(exportsOnly(`'use client'\n${body}`)).toMatch(
    /^'use client'\nexport function Page\(\) \{ throw .*\}$/,
  )
  expect(exportsOnly(body)).toBe(body)
})

test('only lazy imports are redirected', () => {
  const kept = "import a from './a.ts'; paths.import();"
  expect(withoutLazyImports(`${kept} import(\n'./b.ts'\n)`)).toBe(`${kept} import('client-only')`)
})
