// Writes the emoji picker's data into the built UI, because the picker would otherwise fetch it from a public CDN.
// node scripts/lib/emoji-data.ts FOLDER
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'

/** The fields of Emojibase's records that frimousse reads. */
interface Emoji {
  emoji: string
  group?: number
  subgroup?: number
  version: number
  label: string
  tags?: string[]
  skins?: { emoji: string; tone: number | number[] }[]
}

/** The same list is in apps/admin/live/emoji/emoji-grid.tsx. */
const locales = ['en', 'de', 'es', 'fr']
const { resolve } = createRequire(new URL('../../apps/admin/package.json', import.meta.url))
const rgiEmoji = /^\p{RGI_Emoji}$/v

/**
 * The form that a node accepts as a reaction. Emojibase appends a variation selector to some emoji that must not have one.
 * Undefined: the emoji is newer than the Unicode version of Node.js.
 */
const accepted = (emoji: string): string | undefined =>
  [emoji, emoji.replace(/\ufe0f$/, '')].find((form) => rgiEmoji.test(form))

function trimmed({ emoji, group, subgroup, version, label, tags, skins }: Emoji) {
  const toned = skins
    ?.filter(({ tone }) => typeof tone === 'number')
    .map((skin) => ({ tone: skin.tone, emoji: accepted(skin.emoji) }))
  const hasTones = toned !== undefined && toned.length > 0 && toned.every((skin) => skin.emoji !== undefined)
  return {
    emoji: accepted(emoji),
    group,
    subgroup,
    version,
    label,
    tags,
    skins: hasTones ? toned : undefined,
  }
}

const [folder] = process.argv.slice(2)
if (folder === undefined) throw new Error('Usage: node scripts/lib/emoji-data.ts FOLDER')
for (const locale of locales) {
  const all: Emoji[] = JSON.parse(readFileSync(resolve(`emojibase-data/${locale}/data.json`), 'utf8'))
  const offered = all.map(trimmed).filter(({ emoji, group }) => emoji !== undefined && group !== undefined)
  mkdirSync(join(folder, locale), { recursive: true })
  writeFileSync(join(folder, locale, 'data.json'), JSON.stringify(offered))
  copyFileSync(resolve(`emojibase-data/${locale}/messages.json`), join(folder, locale, 'messages.json'))
}
copyFileSync(resolve('emojibase-data/LICENSE'), join(folder, 'LICENSE.txt'))
