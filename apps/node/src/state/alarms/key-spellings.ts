/**
 * Finds a key in any case with an index that is sorted by bytes. SQLite's own `NOCASE` knows only ASCII, and a folded column would have
 * to be filled on every core and edge node.
 *
 * The search is a skip scan: it seeks the lowest possible spelling, and then the lowest one above each key that it finds. It needs about
 * 3 seeks, however many keys are stored.
 */
import { casesOf } from '@holdfast/api/contract/key-case'

const codeOf = (character: string | undefined): number => character?.codePointAt(0) ?? -1

/**
 * @param firstFrom returns the lowest stored key that is not below its argument, in the order of code points
 * @returns the spellings of `key` with which a stored key begins
 */
export function storedSpellings(key: string, firstFrom: (from: string) => string | undefined): string[] {
  const choices = [...key.toWellFormed()].map(casesOf)
  const lowest = choices.map(([first]) => first)
  const spellings: string[] = []
  let found = firstFrom(lowest.join(''))
  while (found !== undefined) {
    const characters = [...found]
    const mismatch = choices.findIndex((forms, n) => !forms.includes(characters[n] ?? ''))
    if (mismatch < 0) spellings.push(characters.slice(0, choices.length).join(''))
    const higherAt = (n: number) => choices[n]?.find((form) => codeOf(form) > codeOf(characters[n]))
    const last = choices.findLastIndex((_, n) => (mismatch < 0 || n <= mismatch) && higherAt(n))
    if (last < 0) break
    found = firstFrom([...characters.slice(0, last), higherAt(last), ...lowest.slice(last + 1)].join(''))
  }
  return spellings
}

/** A pattern for SQLite's `GLOB` that matches the texts that begin with a key, in any case. */
export const prefixGlob = (key: string): string =>
  `${[...key].map((each) => (casesOf(each).length > 1 || '*?['.includes(each) ? `[${casesOf(each).join('')}]` : each)).join('')}*`
