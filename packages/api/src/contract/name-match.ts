/** Ranks the names of people and channels by typed words. */
import { spellingsOf } from './fold-text.ts'

/** The folded words of each spelling. */
export const nameWords = (name: string): string[][] =>
  spellingsOf(name).map((spelling) => spelling.split(/[\s\p{P}]+/u).filter((word) => word !== ''))

/** Whether a test holds for any spellings of a typed text and a name, both from `nameWords`. */
export const inAnySpelling = (
  typed: readonly string[][],
  name: readonly string[][],
  test: (typed: string[], name: string[]) => boolean,
): boolean => typed.some((parts) => name.some((words) => test(parts, words)))

/** 3: the whole name. 2: each typed word begins a word of the name. 1: each is somewhere in it. 0: no match. */
export function matchRank(typed: readonly string[][], name: readonly string[][]): number {
  const holds = (test: Parameters<typeof inAnySpelling>[2]) => inAnySpelling(typed, name, test)
  if (holds((parts, words) => parts.join(' ') === words.join(' '))) return 3
  if (holds((parts, words) => parts.every((part) => words.some((word) => word.startsWith(part))))) return 2
  return holds((parts, words) => parts.every((part) => words.join('').includes(part))) ? 1 : 0
}
