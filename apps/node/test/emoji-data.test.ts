import { execFileSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { operationSchemas } from '@holdfast/api/contract/operations'
import { emojiOf } from '@holdfast/api/contract/reactions'
import { expect, onTestFinished, test } from 'vitest'

test('the node accepts every emoji of the picker as a reaction, in the form that the command line sends', () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-emoji-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  execFileSync(process.execPath, [join(import.meta.dirname, '../../../scripts/lib/emoji-data.ts'), folder])
  const locales = readdirSync(folder).filter((name) => name !== 'LICENSE.txt')
  expect(locales.sort()).toEqual(['de', 'en', 'es', 'fr'])
  const offered = new Set(
    locales.flatMap((locale) => {
      const text = readFileSync(join(folder, locale, 'data.json'), 'utf8')
      const data = JSON.parse(text) as { emoji: string; skins?: { emoji: string }[] }[]
      return data.flatMap((each) => [each, ...(each.skins ?? [])].map(({ emoji }) => emoji))
    }),
  )
  expect(offered.size).toBeGreaterThan(3400)
  expect([...offered]).toEqual(expect.arrayContaining(['👍', '👍🏽', '❤️', '1️⃣', '🇳🇴', '🏳️‍🌈']))
  const schema = operationSchemas.react.shape.emoji
  expect(
    [...offered].filter((emoji) => !schema.safeParse(emoji).success || emojiOf(emoji) !== emoji),
  ).toEqual([])
}, 60_000)
