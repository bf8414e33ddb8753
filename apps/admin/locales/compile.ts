/** Compiles each translation into generated/locales/LANGUAGE.HASH.js. The UI build runs this file first. */
import { createHash } from 'node:crypto'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { CatalogType } from '@lingui/conf'
import { compileMessageOrThrow } from '@lingui/message-utils/compileMessage'
import { type Catalogue, languages, type Translation, translations } from '../lib/languages.ts'
import { plainContext, uiFolder } from './extract.ts'
import { isMachineMade, readPo } from './po.ts'

/** The script also sets `lang` and `dir`, so a page whose catalogue fails to load stays English and left to right. */
export function catalogueScript(language: Translation, translated: CatalogType, source: CatalogType): string {
  const catalogue: Catalogue = { language, messages: {}, texts: {} }
  for (const [id, { message = '', context, translation }] of Object.entries(translated)) {
    if (!translation) continue
    const isPageTitle = source[id]?.origin?.some(([path]) => /^app\/.*\bpage\.tsx$/.test(path))
    if (context === plainContext || isPageTitle) catalogue.texts[message] = translation
    if (context !== plainContext) catalogue.messages[id] = compileMessageOrThrow(translation)
  }
  const attributes = JSON.stringify({ lang: language, dir: languages[language].dir })
  return `self.holdfastCatalogue=${JSON.stringify(catalogue)};Object.assign(document.documentElement,${attributes})\n`
}

if (import.meta.main) {
  const folder = join(uiFolder, 'generated')
  rmSync(join(folder, 'locales'), { recursive: true, force: true })
  mkdirSync(join(folder, 'locales'), { recursive: true })
  const source = await readPo('en')
  const index: Record<string, { src: string; isReviewed: boolean }> = {}
  for (const language of translations) {
    const translated = await readPo(language)
    const script = catalogueScript(language, translated, source)
    const src = `/locales/${language}.${createHash('sha256').update(script).digest('hex').slice(0, 12)}.js`
    writeFileSync(join(folder, src), script)
    index[language] = { src, isReviewed: !Object.values(translated).some(isMachineMade) }
  }
  writeFileSync(join(folder, 'catalogues.json'), JSON.stringify(index))
}
