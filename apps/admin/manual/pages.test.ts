import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { alertTable } from '../lib/help.ts'
import { anchorOf } from './anchor.ts'
import { pages, repositoryRoot, targetOf } from './pages.ts'

const manual = pages()

function isBroken(target: string): boolean {
  const [page, anchor] = target.split('#')
  const headings = [...(manual.get(`${page}.md`) ?? '').matchAll(/^#+ (.+)$/gm)].map(([, title = '']) =>
    anchorOf(title),
  )
  return anchor === undefined ? headings.length === 0 : !headings.includes(anchor)
}
/** A string literal that names a page of the manual, with an optional anchor. */
const manualSection = /['"`]((?:using|guides|concepts|operating|reference)\/[^'"`\s]+)['"`]/g

test('the manual has every page for users and operators', () => {
  const sources = globSync('docs/{guides,using,concepts,operating,reference}/*.md', { cwd: repositoryRoot })
  expect(sources.length).toBeGreaterThan(40)
  expect([...manual.keys()].sort()).toEqual(
    [...sources.map(targetOf), 'changelog.md', 'glossary.md', 'index.md'].sort(),
  )
})

test('links stay within the manual, and a link to source code becomes text', () => {
  expect(manual.get('changelog.md')).toContain('](/concepts/roles.md#grants-for-scripts)')
  expect(manual.get('index.md')).toContain('](/changelog.md)')
  expect(manual.get('index.md')).toMatch(/, example client in Python/)
})

test('every help link of the UI leads to a page and heading that exist', () => {
  const targets = globSync('apps/admin/{app,components,features,lib,live,session,shell}/**/*.{ts,tsx}', {
    cwd: repositoryRoot,
  })
    .filter((file) => !file.endsWith('.test.ts'))
    .flatMap((file) => [...readFileSync(join(repositoryRoot, file), 'utf8').matchAll(manualSection)])
    .map(([, target = '']) => target)
  expect(targets).toEqual(expect.arrayContaining([alertTable, 'operating/update-containers']))
  expect(targets.filter(isBroken)).toEqual([])
})
