/**
 * What is searched for in a text. Scripts that put spaces between words give words. In the others nothing marks where a word ends, so
 * that each pair of neighbouring letters is a term, and a word is found wherever its letters stand together.
 */
import { foldText, spellingsOf } from '@holdfast/api/contract/fold-text'
import { phrasesIn } from '@holdfast/api/contract/search-query'

/** A word, or one letter with its marks in a script without spaces. */
interface Unit {
  /** Without case, accents and differences of form. */
  term: string
  /** The same with ae, oe and ue for its umlauts. */
  spelledOut: string
  isWord: boolean
  /** UTF-16 units in the text; `end` belongs to what follows. */
  start: number
  end: number
}

/** Scripts whose words are not set apart by spaces, and Korean, which writes particles and compounds together. Their digits form words. */
const joined = String.raw`(?!\p{Nd})[\p{scx=Han}\p{scx=Hira}\p{scx=Kana}\p{scx=Hang}\p{scx=Thai}\p{scx=Laoo}\p{scx=Khmr}\p{scx=Mymr}]`
/** Invisible characters belong to their word, except the zero-width space and non-joiner, which stand for a space. */
const letter = String.raw`(?!${joined})[\p{L}\p{N}][[\p{M}\p{DI}]--[\u200b\u200c]]*`
const unitPattern = new RegExp(String.raw`(?=${joined})[\p{L}\p{N}][\p{M}ﾞﾟ]*|(?:${letter})+`, 'gv')
const joinedStart = new RegExp(`^${joined}`, 'u')
const asciiOnly = /^[\0-\x7f]*$/
const asciiWord = /[a-z\d]+/g

const composed = (folded: string): string => (asciiOnly.test(folded) ? folded : folded.normalize('NFC'))

/** Folding costs more than the rest of indexing. A longer substring would keep its whole message in memory. */
const cache = { words: 20_000, wordLength: 12 }
const foldedWords = new Map<string, string[]>()

function spellingsOfWord(word: string): string[] {
  const fold = () => spellingsOf(word).map(composed)
  if (word.length > cache.wordLength) return fold()
  if (foldedWords.size >= cache.words) foldedWords.clear()
  return foldedWords.getOrInsertComputed(word, fold)
}

function unitsOf(text: string): Unit[] {
  const units: Unit[] = []
  for (const { 0: found, index: start } of text.matchAll(unitPattern)) {
    const [term = '', spelledOut = term] = spellingsOfWord(found)
    if (term !== '')
      units.push({ term, spelledOut, isWord: !joinedStart.test(found), start, end: start + found.length })
  }
  return units
}

/** The units as they are, and once more with their umlauts spelled out if they have any. */
const spellings = (units: readonly Unit[]): (readonly Unit[])[] =>
  units.some(({ term, spelledOut }) => term !== spelledOut)
    ? [units, units.map((unit) => ({ ...unit, term: unit.spelledOut }))]
    : [units]

const follows = (unit: Unit, next: Unit | undefined): next is Unit =>
  next !== undefined && !unit.isWord && !next.isWord && next.start === unit.end

/** Keeps a phrase from matching across the 2 spellings of a text. No text or query produces it. */
const spellingGap = '§'

/** The terms of a text for the index, in their order. A second spelling repeats the whole text, so that phrases match in it. */
export function termsOf(text: string): string[] {
  if (asciiOnly.test(text)) return text.toLowerCase().match(asciiWord) ?? []
  const [plain = [], spelledOut] = spellings(unitsOf(text)).map((units) =>
    units.map((_, i) => termAt(units, i)),
  )
  return spelledOut === undefined ? plain : [...plain, spellingGap, ...spelledOut]
}

function termAt(units: readonly Unit[], at: number): string {
  const [unit, next] = [units[at], units[at + 1]]
  if (unit === undefined) return ''
  return follows(unit, next) ? unit.term + next.term : unit.term
}

const option = new RegExp(String.raw`(?<![\p{L}\p{M}\p{N}\-])-(?=\p{L})(?:${letter})+`, 'gv')

/** Marks a word that is written like a command-line option. The sign is U+2212, because FTS5 would split at a hyphen. */
export const optionTerm = (term: string): string => `\u2212${term}`

/** A query's `-rf` does not exclude a message that has `-rf` itself, so that `rm -rf` finds that command. */
export const optionTermsOf = (text: string): string[] =>
  text.includes('-')
    ? (text.match(option) ?? []).map((each) => optionTerm(composed(foldText(each.slice(1)))))
    : []

/** Words of a question that count; more are left out. */
const maxWords = 12
/** Shorter parts would match too much of the language to be worth their cost: of the beginning of a word, and inside one. */
const partLetters = { beginning: 3, inside: 4 }

/** One word, number or phrase of a query. */
export interface Wanted {
  /** Index terms that must occur one after the other. */
  terms: string[]
  /** The same with the umlauts spelled out, which matches too. */
  spelledOut?: string[] | undefined
  /** The number of units that they cover. */
  length: number
  /** The last term may be the beginning of a longer one. */
  begins: boolean
  /** Longer words that have it inside are found too. */
  inside: boolean
  /** A dotted number, which is also found after a "v". */
  mayBeVersion?: boolean
}

/** Between digits, these join the parts of an address, version, decimal number, date or time. */
const numberJoint = /^\p{Nd}[.,:/-]\p{Nd}$/u

export function wantedIn(text: string): Wanted[] {
  const phrases = phrasesIn(text)
  const phraseOf = ({ start }: Unit) => phrases.find((phrase) => phrase.start < start && start < phrase.end)
  const groups: Unit[][] = []
  for (const unit of unitsOf(text)) {
    const before = groups.at(-1)?.at(-1)
    const isJoined =
      before !== undefined &&
      ((phraseOf(unit) !== undefined && phraseOf(unit) === phraseOf(before)) ||
        numberJoint.test(text.slice(before.end - 1, unit.start + 1)) ||
        follows(before, unit))
    if (isJoined) groups.at(-1)?.push(unit)
    else groups.push([unit])
  }
  return groups.slice(0, maxWords).map((units, i) => {
    const wanted = sequenceOf(units)
    const last = units.at(-1)
    if (!last?.isWord) return wanted
    const isOneWord = units.length === 1
    // The last word may still be being typed, unless a quote has closed its phrase.
    const isOpen = i === groups.length - 1 && (isOneWord || phraseOf(last)?.isOpen !== false)
    return {
      ...wanted,
      begins: isOpen && last.term.length >= partLetters.beginning,
      inside: isOneWord && last.term.length >= partLetters.inside,
      ...(/^\d+\.\d/.test(text.slice(units[0]?.start, last.end)) && { mayBeVersion: true }),
    }
  })
}

/** Whole words, in this order. */
function sequenceOf(units: readonly Unit[]): Wanted {
  const before = units.at(-2)
  // The index pairs a last letter with whatever follows it. It is already in the previous pair, or else it begins a term.
  const isPaired = before !== undefined && follows(before, units.at(-1))
  const [terms = [], spelledOut] = spellings(units).map((each) =>
    each.map((_, i) => termAt(each, i)).slice(0, isPaired ? -1 : undefined),
  )
  return {
    terms,
    spelledOut,
    length: units.length,
    begins: !isPaired && units.at(-1)?.isWord === false,
    inside: false,
  }
}

/** Exclusions match whole words only: `-test` must not hide "latest". */
export const unwantedIn = (excluded: readonly string[]): Wanted[] =>
  excluded
    .map((text) => sequenceOf(unitsOf(text)))
    .filter(({ length }) => length > 0)
    .slice(0, maxWords)

/** Whether the index would exclude a text. */
export function isExcluded(text: string, excluded: readonly string[]): boolean {
  return unwantedIn(excluded).some(
    (each) => hasAll(text, [each]) && !optionTermsOf(text).includes(optionTerm(each.terms[0] ?? '')),
  )
}

/** Whether a text has all that is wanted, as the index would find it. */
export function hasAll(text: string, wanted: readonly Wanted[]): boolean {
  const all = spellings(unitsOf(text))
  return wanted.every((each) => all.some((units) => units.some((_, i) => endOfMatch(units, i, each) > 0)))
}

/** Characters shown before the first word found, and in all. */
const shown = { before: 60, all: 220 }

/** The part of a text around the first word found. Found words stand between U+2068 and U+2069. */
export function snippetOf(text: string, wanted: readonly Wanted[]): string {
  const units = unitsOf(text)
  const all = spellings(units)
  const found = units.flatMap((unit, i) => {
    const end = Math.max(...all.flatMap((spelling) => wanted.map((each) => endOfMatch(spelling, i, each))))
    return end > 0 ? [{ start: unit.start, end }] : []
  })
  const first = found[0]?.start ?? 0
  const from =
    first <= shown.before ? 0 : (units.find(({ start }) => start >= first - shown.before)?.start ?? first)
  const until = units.findLast(({ end }) => end <= from + shown.all)?.end ?? shown.all
  const isWhole = text.length <= from + shown.all
  let at = from
  let snippet = from > 0 ? '…' : ''
  for (const { start, end } of found) {
    if (start < at || start >= until) continue
    snippet += `${text.slice(at, start)}\u2068${text.slice(start, end)}\u2069`
    at = end
  }
  return isWhole ? snippet + text.slice(at) : `${snippet}${text.slice(at, until)}…`
}

/** Where what is wanted ends when it begins at this unit; 0: it does not. */
function endOfMatch(
  units: readonly Unit[],
  at: number,
  { terms, spelledOut, length, begins, inside, mayBeVersion }: Wanted,
): number {
  const isAt = (wanted: string, i: number) => {
    const term = termAt(units, at + i)
    const isLast = i === terms.length - 1
    if (mayBeVersion && i === 0 && term === `v${wanted}`) return true
    return (
      term === wanted || (begins && isLast && term.startsWith(wanted)) || (inside && term.includes(wanted))
    )
  }
  return terms.every(isAt) || spelledOut?.every(isAt) ? (units[at + length - 1]?.end ?? 0) : 0
}
