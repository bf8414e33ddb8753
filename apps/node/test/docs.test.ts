import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, join, normalize } from 'node:path'
import { entryKinds } from '@holdfast/api/contract/names'
import { describe, expect, it } from 'vitest'
import { alertsDocPath, withAlertsTable } from '../src/platform/alerts-doc.ts'
import { limitsDocPath, withLimitsTable } from '../src/services/messaging/budgets/limits-doc.ts'
import { repoRoot, textFiles } from './source-files.ts'

/** The README is read on one screen or two, or not at all. */
const maxReadmeLines = 150
const maxPictureBytes = 2_000_000
const all = textFiles().filter(({ path }) => path.endsWith('.md'))

/** What `find` finds in the documents, as `document: found`, where `isThere` says no. */
function missing(pattern: RegExp, isThere: (found: string, path: string) => boolean): string[] {
  return all.flatMap(({ path, text }) =>
    [...text.matchAll(pattern)]
      .map((match) => match[1] ?? '')
      .filter((found) => !isThere(found, path))
      .map((found) => `${path}: ${found}`),
  )
}

describe('the documentation', () => {
  it('links only to what is there', () => {
    const toFile = /\]\((?!https?:|#)([^)#\s]+)[^)]*\)/g
    const found = missing(toFile, (target, path) =>
      existsSync(normalize(join(repoRoot, dirname(path), target))),
    )
    expect(found).toEqual([])
  })

  it('links only to headings that are there', () => {
    const anchorsOf = (text = '') =>
      [...text.matchAll(/^#+ (.+)$/gm)].map(([, title = '']) =>
        title
          .toLowerCase()
          .replace(/[^\p{L}\p{N} _-]/gu, '')
          .replaceAll(' ', '-'),
      )
    const found = missing(/\]\((?!https?:)([^)#\s]*#[^)\s]+)\)/g, (target, from) => {
      const [file, anchor = ''] = target.split('#')
      const page = all.find(({ path }) => path === (file ? join(dirname(from), file) : from))
      return anchorsOf(page?.text).includes(anchor)
    })
    expect(found).toEqual([])
  })

  it('names only files and folders that are there', () => {
    const inTicks = /`((?:apps|packages|docs|scripts|bench)\/[\w./-]+)`/g
    const placeholder = /\bNAME\b/
    const made = /\/(?:out|dist|generated)\b/
    const found = missing(
      inTicks,
      (target) => placeholder.test(target) || made.test(target) || existsSync(join(repoRoot, target)),
    )
    expect(found).toEqual([])
  })

  it('names only files of the node that are there, in the recipes', () => {
    const recipes = all.find(({ path }) => path === 'docs/internals/recipes.md')?.text ?? ''
    const named = [...recipes.matchAll(/`([\w./-]+\.ts)`/g)].map((match) => match[1] ?? '')
    expect(named.length).toBeGreaterThan(20)
    const found = named.filter(
      (path) =>
        !/\b(NAME|NOUN)\b/.test(path) &&
        !['', 'apps/node/src'].some((folder) => existsSync(join(repoRoot, folder, path))),
    )
    expect(found).toEqual([])
  })

  it('shows only npm scripts that there are', () => {
    const { scripts }: { scripts: Record<string, string> } = JSON.parse(
      readFileSync(join(repoRoot, 'package.json'), 'utf8'),
    )
    const found = missing(/npm run ([a-z:]+)/g, (name) => Object.hasOwn(scripts, name))
    expect(found).toEqual([])
  })

  it('keeps commands, flags and cluster jargon out of the pages for members', () => {
    const forOperators = /^ *```\w+$|\bholdfast [a-z]+|(?<![\w-])--[a-z][a-z-]+|\b(?:[Qq]uorum|API|SDK)\b/gm
    const pages = all.filter(({ path }) => /^docs\/(guides|using)\//.test(path))
    expect(pages.length).toBeGreaterThan(10)
    const found = pages.flatMap(({ path, text }) =>
      (text.match(forOperators) ?? []).map((words) => `${path}: ${words}`),
    )
    expect(found).toEqual([])
  })

  it('shows every picture, and keeps them small enough for the container image', () => {
    const folder = join(repoRoot, 'docs/images')
    const pictures = readdirSync(folder)
    const isShown = (name: string) => all.some(({ text }) => text.includes(`images/${name})`))
    expect(pictures.filter((name) => !isShown(name))).toEqual([])
    const bytes = pictures.reduce((sum, name) => sum + statSync(join(folder, name)).size, 0)
    expect(bytes).toBeLessThan(maxPictureBytes)
  })

  it('has the current table of limits', () => {
    const page = readFileSync(limitsDocPath, 'utf8')
    expect(withLimitsTable(page.replace('| File size |', '| Outdated |'))).toBe(page)
  })

  it('has the current table of alert codes', () => {
    const page = readFileSync(alertsDocPath, 'utf8')
    expect(withAlertsTable(page.replace('| `quorum` |', '| `outdated` |'))).toBe(page)
  })

  it('describes every entry kind', () => {
    const page = readFileSync(join(repoRoot, 'docs/concepts/messages.md'), 'utf8')
    const table = page.split('\n\n').find((block) => block.startsWith('| Entry kind')) ?? ''
    expect(table.match(/(?<=^\| `)\w+/gm)).toEqual(entryKinds)
  })

  it('keeps the README short, with both commands and the picture on its first screen', () => {
    const lines = (all.find(({ path }) => path === 'README.md')?.text ?? '').split('\n')
    expect(lines.length).toBeLessThanOrEqual(maxReadmeLines)
    const first = lines.slice(0, 24).join('\n')
    for (const wanted of ['npm start', 'npm test', 'docs/images/messages.png'])
      expect(first).toContain(wanted)
  })
})
