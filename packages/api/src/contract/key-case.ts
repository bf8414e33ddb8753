/** Alarm keys are compared without case, and shown as their senders wrote them. */

/** The alphabets with case end below this code point. Later Unicode versions add pairs above it, on which nodes could disagree. */
const endOfAlphabets = 0x2000

let casesByLetter: Map<string, string[]> | undefined

/** The forms of a character that differ only in case, in the order of their code points. Dotted and dotless I count as 1 letter. */
export function casesOf(character: string): readonly string[] {
  casesByLetter ??= groupLetters()
  return casesByLetter.get(character) ?? [character]
}

function groupLetters(): Map<string, string[]> {
  const characters = Array.from({ length: endOfAlphabets }, (_, code) => String.fromCodePoint(code))
  const groups = Map.groupBy(characters, (character) => {
    const upper = character.toUpperCase()
    return (upper.length === 1 ? upper : character).toLowerCase().charAt(0)
  })
  return new Map(
    [...groups.values()].flatMap((forms) => (forms.length > 1 ? forms.map((form) => [form, forms]) : [])),
  )
}

/** Equal for keys that differ only in case. It has the key's length, and is not meant for display. */
export const foldKey = (key: string): string =>
  key.replaceAll(/[a-z\u0080-\u1fff]/g, (character) => casesOf(character)[0] ?? character)

export const isSameKey = (a: string | null | undefined, b: string | null | undefined): boolean =>
  a === b || (typeof a === 'string' && a.length === b?.length && foldKey(a) === foldKey(b))

/** Whether a typed key is none of the `keys` of `alarms.faults`. Those lack the keys that stand for a text, or that name a device. */
export const isUnknownKey = (key: string, known: readonly string[]): boolean =>
  !/^$|\n|^text:/.test(key) && !known.some((each) => isSameKey(each, key))
