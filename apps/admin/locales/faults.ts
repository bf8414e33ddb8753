/** Checks a translation against its English message. */
import type { CatalogType } from '@lingui/conf'
import { type CompiledMessage, compileMessageOrThrow } from '@lingui/message-utils/compileMessage'
import type { Language } from '../lib/text/languages.ts'
import { nodeContext, plainContext } from './extract.ts'

interface Parts {
  /** Placeholders and tags, and `#` if the `other` form of a plural shows the number. */
  names: Set<string>
  /** The forms of each plural. */
  plurals: string[][]
}

function partsOf(message: CompiledMessage | string, parts: Parts = { names: new Set(), plurals: [] }): Parts {
  for (const token of typeof message === 'string' ? [message] : message) {
    if (typeof token === 'string') {
      for (const [tag] of token.matchAll(/<\/?\d+\/?>/g)) parts.names.add(tag)
      continue
    }
    const [name, type, format] = token
    parts.names.add(`{${name}}`)
    if (typeof format !== 'object') continue
    const { offset: _, ...forms } = format as Record<string, CompiledMessage>
    if (type === 'plural') parts.plurals.push(Object.keys(forms))
    if (forms.other?.includes('#')) parts.names.add('#')
    for (const form of Object.values(forms)) partsOf(form, parts)
  }
  return parts
}

const plainParts = (text: string): Parts => ({ names: new Set(text.match(/\{\w+\}/g)), plurals: [] })

const formsByLanguage = new Map<Language, Set<string>>()

/** The forms that counts below 1,000 need. `many` in Spanish and French is for millions, and falls back to `other`. */
function pluralForms(language: Language): Set<string> {
  const known = formsByLanguage.get(language)
  if (known) return known
  const rules = new Intl.PluralRules(language)
  const forms = new Set(Array.from({ length: 1000 }, (_, count) => rules.select(count)))
  formsByLanguage.set(language, forms)
  return forms
}

export function translationFaults(
  language: Language,
  { message = '', translation, context }: Pick<CatalogType[string], 'message' | 'translation' | 'context'>,
): string[] {
  if (!translation) return []
  const parse = (text: string) =>
    context === plainContext ? plainParts(text) : partsOf(compileMessageOrThrow(text))
  let parts: Parts
  try {
    parts = parse(translation)
  } catch (error) {
    return [`does not compile: ${error}`]
  }
  // A node text's English has no plurals, so a translation may show a number as `#`.
  if (context === nodeContext) parts.names.delete('#')
  const english = context === nodeContext ? plainParts(message) : parse(message)
  const [wanted, found] = [english, parts].map(({ names }) => [...names].sort().join(' '))
  const missingForms = parts.plurals.flatMap((forms) =>
    [...pluralForms(language)].filter((form) => !forms.includes(form)),
  )
  return [
    ...(wanted === found ? [] : [`has the placeholders "${found}" instead of "${wanted}"`]),
    ...missingForms.map((form) => `lacks the plural form "${form}"`),
  ]
}
