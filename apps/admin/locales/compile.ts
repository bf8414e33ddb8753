/** Compiles each translation into generated/locales/LANGUAGE.PART.HASH.js. The UI build runs this file first. */

import { createHash } from 'node:crypto'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { CatalogType } from '@lingui/conf'
import type { Messages } from '@lingui/core'
import { compileMessageOrThrow } from '@lingui/message-utils/compileMessage'
import {
  type Catalogue,
  type CatalogueIndex,
  languages,
  type Translation,
  translations,
} from '../lib/text/languages.ts'
import { nodeContext, plainContext, uiFolder } from './extract.ts'
import { isMachineMade, readPo } from './po.ts'
import { chatMessages } from './scope.ts'

const partScript = (name: string, content: object) =>
  `(self.holdfastParts??={}).${name}=${JSON.stringify(content)}\n`

/** By the ID of the node's text. */
export const nodeMessages = (translated: CatalogType): Messages =>
  Object.fromEntries(
    Object.values(translated).flatMap(({ message, context, translation }) =>
      context === nodeContext && translation ? [[message, compileMessageOrThrow(translation)]] : [],
    ),
  )

/**
 * Only `chat` blocks the chat's start. It also sets `lang` and `dir`, so a page whose catalogue fails to load stays English and left
 * to right.
 */
export function catalogueScripts(language: Translation, translated: CatalogType, source: CatalogType) {
  const chat: Catalogue = { language, messages: {}, texts: {} }
  const rest: Omit<Catalogue, 'language'> = { messages: {}, texts: {} }
  const inChat = chatMessages(source)
  for (const [id, { message = '', context, translation }] of Object.entries(translated)) {
    if (!translation || context === nodeContext) continue
    const comesFrom = (file: RegExp) => source[id]?.origin?.some(([path]) => file.test(path))
    // PatternFly reads some of its labels when its module loads.
    const part = id in inChat || !(id in source) || comesFrom(/^@patternfly/) ? chat : rest
    if (context !== plainContext) part.messages[id] = compileMessageOrThrow(translation)
    if (context === plainContext || comesFrom(/^app\/.*\bpage\.tsx$/)) part.texts[message] = translation
  }
  const attributes = JSON.stringify({ lang: language, dir: languages[language].dir })
  return {
    chat: `self.holdfastCatalogue=${JSON.stringify(chat)};Object.assign(document.documentElement,${attributes})\n`,
    console: partScript('console', rest),
    node: partScript('node', nodeMessages(translated)),
  }
}

if (import.meta.main) {
  const folder = join(uiFolder, 'generated')
  rmSync(join(folder, 'locales'), { recursive: true, force: true })
  mkdirSync(join(folder, 'locales'), { recursive: true })
  const source = await readPo('en')
  const index: Partial<CatalogueIndex> = {}
  for (const language of translations) {
    const translated = await readPo(language)
    const scripts = catalogueScripts(language, translated, source)
    const write = (part: keyof typeof scripts) => {
      const hash = createHash('sha256').update(scripts[part]).digest('hex').slice(0, 12)
      const src = `/locales/${language}.${part}.${hash}.js`
      writeFileSync(join(folder, src), scripts[part])
      return src
    }
    // The node reads these for its pagers.
    writeFileSync(join(folder, `locales/${language}.node.json`), JSON.stringify(nodeMessages(translated)))
    index[language] = {
      src: write('chat'),
      node: write('node'),
      ...(languages[language].scope === 'all' && { console: write('console') }),
      isReviewed: !Object.values(translated).some(isMachineMade),
    }
  }
  writeFileSync(join(folder, 'catalogues.json'), JSON.stringify(index))
}
