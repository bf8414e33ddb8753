/** Translates the browser's own plain English: form messages of packages/api, and prerendered page titles. The node's texts use node-text.ts. */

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

let plain: { texts: object; translate: (english: string) => string } | undefined

/** Returns text that has no translation unchanged. */
export function translateText(english: string): string {
  const texts = globalThis.holdfastCatalogue?.texts
  if (texts === undefined) return english
  if (plain?.texts !== texts) plain = { texts, translate: textTranslator(texts) }
  return plain.translate(english)
}
