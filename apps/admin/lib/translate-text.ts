/** Translates text that arrives in English: from packages/api, from the node, and in prerendered page titles. */

const placeholder = /\{(\d+)\}/g
/** Longer text stays English, which limits the time that a pattern can take. */
const maxLength = 500

/** @param texts translations by English text, in which `{0}` stands for any value */
export function textTranslator(texts: Readonly<Record<string, string>>): (english: string) => string {
  const exact = new Map(Object.entries(texts))
  const literalLength = (source: string) => source.replace(placeholder, '').length
  const patterns = [...exact]
    .filter(([source]) => source.includes('{0}'))
    // "must be at least {0}" comes before "must be {0}".
    .sort(([a], [b]) => literalLength(b) - literalLength(a))
    .map(([source, translation]) => {
      const parts = source.split(/\{\d+\}/).map((part) => part.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'))
      return { pattern: new RegExp(`^${parts.join('(.+?)')}$`), translation }
    })
  const translate = (english: string): string => {
    const known = exact.get(english)
    if (known !== undefined || english.length > maxLength) return known ?? english
    for (const { pattern, translation } of patterns) {
      const values = pattern.exec(english)?.slice(1)
      // A value with a space may be a message itself; a single word is a name or a number.
      if (values)
        return translation.replace(placeholder, (_, index) => {
          const value = values[Number(index)] ?? ''
          return value.includes(' ') ? translate(value) : value
        })
    }
    return english
  }
  return translate
}

/** Returns text that has no translation unchanged. */
export const translateText = textTranslator(globalThis.holdfastCatalogue?.texts ?? {})
