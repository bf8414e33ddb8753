import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { releaseNotes } from './release-notes.mjs'

const changelog = `# Changelog

## 1.10.0 (unreleased)

### New

- Adds [grants](docs/roles.md#grants).

## 1.1.0

- Older.

## 1.0.0
`

test('the notes are the section of the version, under its own title and without links', () => {
  expect(releaseNotes(changelog, '1.10.0')).toBe('# Holdfast 1.10.0\n\n## New\n\n- Adds grants.\n')
  expect(releaseNotes(changelog, '1.1.0-rc.1')).toBe('# Holdfast 1.1.0-rc.1\n\n- Older.\n')
})

test('a version without a section, or with an empty one, has no notes', () => {
  for (const version of ['1.1', '2.0.0', '1.0.0']) expect(releaseNotes(changelog, version)).toBeNull()
})

test('CHANGELOG.md has notes for the version of the product', () => {
  const read = (name: string) => readFileSync(join(import.meta.dirname, '../..', name), 'utf8')
  const { version } = JSON.parse(read('package.json')) as { version: string }
  expect(releaseNotes(read('CHANGELOG.md'), version)).toMatch(/^## (Breaking|Security|New|Fixed)$/m)
})
