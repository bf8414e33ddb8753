import { globSync } from 'node:fs'
import { expect, test } from 'vitest'
import { alertHelp, alertTable, jobTable, pageHelp, securityHelp, settingsHelp } from '../lib/help.ts'
import { anchorOf } from './anchor.ts'
import { pages, repositoryRoot, targetOf } from './pages.ts'

const manual = pages()

test('the manual has every page for users and operators', () => {
  const sources = globSync('docs/{using,concepts,operating,reference}/*.md', { cwd: repositoryRoot })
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

test('every help link of the console leads to a page and heading that exist', () => {
  const targets = [
    alertTable,
    jobTable,
    ...[pageHelp, settingsHelp, securityHelp, alertHelp].flatMap((table) => Object.values(table)),
  ]
  const broken = targets.filter((target) => {
    const [page, anchor] = target.split('#')
    const headings = [...(manual.get(`${page}.md`) ?? '').matchAll(/^#+ (.+)$/gm)].map(([, title = '']) =>
      anchorOf(title),
    )
    return anchor === undefined ? headings.length === 0 : !headings.includes(anchor)
  })
  expect(broken).toEqual([])
})
