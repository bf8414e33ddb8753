/** Keeps the PO files and the manual's table of languages in step with the code. `npm run docs` runs this file. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { CatalogType } from '@lingui/conf'
import { languages, type Translation, translations } from '../lib/text/languages.ts'
import { extractMessages, uiFolder } from './extract.ts'
import { isMachineMade, poPath, readPo, renderPo } from './po.ts'
import { messagesFor } from './scope.ts'

const manualPath = join(uiFolder, '../../docs/using/languages.md')

/** The messages that `language` needs, with the translations and review marks of its PO file. */
async function updated(language: Translation, source: CatalogType): Promise<CatalogType> {
  const previous = existsSync(poPath(language)) ? await readPo(language) : {}
  return Object.fromEntries(
    Object.entries(messagesFor(language, source)).map(([id, entry]) => [
      id,
      { ...entry, translation: previous[id]?.translation ?? '', extra: previous[id]?.extra },
    ]),
  )
}

function manualRow(language: Translation, messages: CatalogType): string {
  const translated = Object.values(messages).filter((entry) => entry.translation)
  const unreviewed = translated.filter(isMachineMade).length
  const review = unreviewed === translated.length ? 'not reviewed' : 'partly reviewed'
  const cells = [
    `${new Intl.DisplayNames('en', { type: 'language' }).of(language)} (${languages[language].name})`,
    languages[language].scope === 'all' ? 'all' : 'sign-in, chat and account',
    unreviewed === 0 ? 'reviewed' : `machine-translated, ${review}`,
  ]
  return `| ${cells.join(' | ')} |\n`
}

/** The content of every generated file, by its path. */
export async function renderCatalogues(source = extractMessages()): Promise<Map<string, string>> {
  const files = new Map([[poPath('en'), await renderPo('en', source)]])
  let table = '| Language | Pages | Translation |\n|---|---|---|\n| English | all | original |\n'
  for (const language of translations) {
    const messages = await updated(language, source)
    files.set(poPath(language), await renderPo(language, messages))
    table += manualRow(language, messages)
  }
  return files.set(
    manualPath,
    readFileSync(manualPath, 'utf8').replace(/^\| Language \|.*\n(\|.*\n)*/m, table),
  )
}

if (import.meta.main)
  for (const [path, content] of await renderCatalogues()) {
    writeFileSync(path, content)
    console.log(`Wrote ${path}`)
  }
