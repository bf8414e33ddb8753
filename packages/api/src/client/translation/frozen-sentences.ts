/**
 * Matches the English of entries from before 0.5.0 against the frozen catalogue (apps/admin/locales/frozen). No other text may use this.
 * In a sentence, `{0}`, `{1}`… are values, which are copied, and `{reason}` is a nested message.
 */

/** Translations by English sentence. */
export type Sentences = Readonly<Record<string, string>>
/** Null: some part of the text is unknown. */
export type Translate = (english: string) => string | null

/** `span`: the full stops that 1 sentence may contain, as in names. `matches`: the attempts for 1 text. */
const limits = { characters: 8000, span: 4, matches: 200 } as const
const placeholder = /\{(\d+|reason)\}/g
/** Short words before a full stop may be abbreviations, as in "Dr. med. Weber". */
const sentenceBreak = /\p{Ll}{4}\. \p{Lu}/u
const isSentence = (text: string) => /^\p{Lu}/u.test(text) && text.endsWith('.')

interface Pattern {
  /** The text around the placeholders. */
  literals: string[]
  names: string[]
  translation: string
}

export const fillIn = (text: string, valueOfName: (name: string) => unknown): string =>
  text.replace(placeholder, (_, name) => String(valueOfName(name)))

/** Does not backtrack, so its time is linear. */
function valuesIn(text: string, { literals }: Pattern): string[] | null {
  const start = literals[0] ?? ''
  const end = literals.at(-1) ?? ''
  if (!text.startsWith(start) || !text.endsWith(end)) return null
  let rest = text.slice(start.length, text.length - end.length)
  const values: string[] = []
  for (const literal of literals.slice(1, -1)) {
    const at = rest.indexOf(literal, 1)
    if (at < 0) return null
    values.push(rest.slice(0, at))
    rest = rest.slice(at + literal.length)
  }
  return rest === '' ? null : [...values, rest]
}

/** The most specific pattern is first. */
const patternsOf = (sentences: Sentences): Pattern[] =>
  Object.entries(sentences)
    .map(([source, translation]) => {
      const parts = source.split(placeholder)
      const everyOther = (offset: number) => parts.filter((_, at) => at % 2 === offset)
      return { literals: everyOther(0), names: everyOther(1), translation }
    })
    .filter(({ names }) => names.length > 0)
    .sort((a, b) => b.literals.join('').length - a.literals.join('').length)

export function sentenceTranslator(sentences: Sentences): Translate {
  let patterns: Pattern[] | undefined
  let matchesLeft = 0

  /** @param before the literal before the value */
  function translateValue(value: string, name: string, before: string): string | null {
    const nested = name === 'reason' ? (translate(value) ?? translate(`${value}.`)?.replace(/\.$/, '')) : null
    if (nested != null) return nested
    // A value must not swallow an unknown sentence.
    if (sentenceBreak.test(value)) return null
    // After a colon, it may quote the operating system or another server.
    return name !== 'reason' || (before.endsWith(': ') && !isSentence(value)) ? value : null
  }

  function translateSentence(text: string): string | null {
    if (matchesLeft-- <= 0) return null
    if (Object.hasOwn(sentences, text)) return sentences[text] ?? null
    patterns ??= patternsOf(sentences)
    for (const pattern of patterns) {
      const { names, literals, translation } = pattern
      const values = valuesIn(text, pattern)?.map((value, at) =>
        translateValue(value, names[at] ?? '', literals[at] ?? ''),
      )
      if (values && !values.includes(null)) return fillIn(translation, (name) => values[names.indexOf(name)])
    }
    return null
  }

  function translate(text: string): string | null {
    let end = text.indexOf('. ')
    for (let stops = 0; end >= 0 && stops < limits.span; stops++) {
      const first = translateSentence(text.slice(0, end + 1))
      const rest = first && translate(text.slice(end + 2))
      if (rest) return `${first} ${rest}`
      end = text.indexOf('. ', end + 1)
    }
    return translateSentence(text)
  }

  return (english) => {
    matchesLeft = limits.matches
    return english.length > limits.characters ? null : translate(english)
  }
}
