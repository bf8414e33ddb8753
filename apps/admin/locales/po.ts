/** Reads and writes the PO files. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { CatalogType } from '@lingui/conf'
import { formatter } from '@lingui/format-po'
import type { Language } from '../lib/text/languages.ts'

/** The translator comment of a message that no person has reviewed. */
export const machineMark = 'machine-translated'

export const poPath = (language: Language) => join(import.meta.dirname, `${language}.po`)

const fileContext = (locale: Language) => ({ locale, sourceLocale: 'en', filename: poPath(locale) })

export const readPo = async (language: Language): Promise<CatalogType> =>
  formatter().parse(readFileSync(poPath(language), 'utf8'), fileContext(language))

export async function renderPo(language: Language, messages: CatalogType): Promise<string> {
  // Only en.po names the source files, so moving code does not change the translations.
  const text = await formatter({ origins: language === 'en', lineNumbers: false }).serialize(messages, {
    ...fileContext(language),
    existing: undefined,
  })
  // Without the date, the file changes only when a message does.
  return text.replace(/^"POT-Creation-Date:.*\n/m, '')
}

export function isMachineMade({ extra }: CatalogType[string]): boolean {
  const comments = (extra as { translatorComments?: string[] } | undefined)?.translatorComments
  return comments?.includes(machineMark) === true
}
