/** Matches typed text against the names of people and channels, ignoring case and accents. */

/** Letters that Unicode does not decompose, and that people type without their stroke or as 2 letters. A change needs a new format of the search index. */
const plainLetters: Record<string, string> = { ß: 'ss', ø: 'o', ł: 'l', đ: 'd', ı: 'i', æ: 'ae', œ: 'oe' }
const accents = /([\p{scx=Latn}\p{scx=Grek}\p{scx=Cyrl}\p{scx=Arab}\p{scx=Hebr}])\p{Mn}+/gu

export const withPlainLetters = (lowerCase: string): string =>
  lowerCase.replace(/[ßøłđıæœ]/g, (letter) => plainLetters[letter] ?? letter)

/** Without case and accents, so that "jose" finds "José". */
export const foldText = (text: string): string =>
  withPlainLetters(text.toLowerCase().normalize('NFKD').replace(accents, '$1'))

export const nameWords = (name: string): string[] =>
  foldText(name)
    .split(/[\s\p{P}]+/u)
    .filter((word) => word !== '')

/** 3: the whole name. 2: each typed word begins a word of the name. 1: each is somewhere in it. 0: no match. */
export function matchRank(typed: readonly string[], name: readonly string[]): number {
  if (typed.join(' ') === name.join(' ')) return 3
  if (typed.every((part) => name.some((word) => word.startsWith(part)))) return 2
  const joined = name.join('')
  return typed.every((part) => joined.includes(part)) ? 1 : 0
}
