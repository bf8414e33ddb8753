/** The syntax of a search query. The node evaluates it; the browser also parses it, for completion. It imports no schema. */

import { datesOf, readDate, relativeDays } from './date-text.ts'
import { foldText } from './fold-text.ts'
import { msg, type NodeText } from './node-text.ts'

export const filterNames = ['from', 'in', 'has', 'before', 'after', 'on'] as const
export type FilterName = (typeof filterNames)[number]

/** A word, a quoted text or a filter, with its position in the query. */
export interface QueryToken {
  /** Null: text to search for. */
  filter: FilterName | null
  /** Without the filter's name and without quotes. Empty for a filter that has no value yet. */
  value: string
  start: number
  end: number
}

export interface QueryProblem {
  /** `-`: a negated filter, whose name is the value. */
  filter: 'has' | 'before' | 'after' | 'on' | '-'
  value: string
}

export interface SearchQuery {
  /** The text to search for, with its quotes; empty if the query has only filters. */
  words: string
  /** The words and phrases after a minus sign. */
  excluded: string[]
  /** A message matches if any one of the values does. They keep their `@` or `#`. */
  from: string[]
  in: string[]
  hasFile: boolean
  /** Each is `YYYY-MM-DD`, `today`, `yesterday` or `tomorrow`. The named day itself is excluded. */
  before: string[]
  after: string[]
  on: string[]
  /** The first filter with an invalid value. */
  problem: QueryProblem | null
}

/** Phone keyboards replace straight quotes with typographic ones. */
const quotes = '"“”„«»'
const quoted = `[${quotes}][^${quotes}]*[${quotes}]?`
const tokenPattern = new RegExp(`(${filterNames.join('|')}):([@#]?${quoted}|\\S*)|-?${quoted}|\\S+`, 'gi')
const anyQuote = new RegExp(`[${quotes}]`, 'g')
const phrasePattern = new RegExp(`^[${quotes}].*?([${quotes}])?$`, 's')
/** Not a negative number or an option: `-18`, `-v` and `--force` are searched for. */
const exclusion = new RegExp(String.raw`^-(?:[${quotes}].*[\p{L}\p{N}]|(?![a-z]$)\p{L}|\d+\.\d+\.\d)`, 'isu')
const negatedFilter = new RegExp(String.raw`^-(${filterNames.join('|')}):\S`, 'i')
/** Like a filter, but not a URL, a time or a path such as `C:\logs`. */
const filterLike = /^(\p{L}[\p{L}\p{M}]+):[^\s/\\]/u

/** Japanese and Chinese keyboards type `ｆｒｏｍ：`. Each character keeps its position. */
const narrowed = (text: string): string => text.replace(/[！-～]/g, (wide) => wide.normalize('NFKC'))

export function queryTokens(text: string): QueryToken[] {
  return Array.from(narrowed(text).matchAll(tokenPattern), ({ 0: whole, 1: name, 2: value, index }) => ({
    filter: (name?.toLowerCase() as FilterName | undefined) ?? null,
    value: (value ?? whole).replace(anyQuote, '').trim(),
    start: index,
    end: index + whole.length,
  }))
}

/** The quoted texts of a query. `isOpen`: the closing quote has not been typed yet. */
export const phrasesIn = (text: string): { start: number; end: number; isOpen: boolean }[] =>
  queryTokens(text).flatMap(({ start, end }) => {
    const match = phrasePattern.exec(narrowed(text.slice(start, end)))
    return match === null ? [] : { start, end, isOpen: match[1] === undefined }
  })

/** Joins each filter that has no value to the next word: `from: anna` becomes `from:anna`. */
export const withJoinedFilters = (text: string): string =>
  queryTokens(text)
    .filter(({ filter, value }) => filter !== null && value === '')
    .reduceRight((rest, { end }) => rest.slice(0, end) + rest.slice(end).trimStart(), text)

/**
 * Never throws. These are words: a filter's name without a value, as in `delivery from: Hamburg`, and exclusions in a query that has
 * nothing else.
 */
export function parseSearchQuery(text: string): SearchQuery {
  const query: SearchQuery = {
    words: '',
    excluded: [],
    from: [],
    in: [],
    hasFile: false,
    before: [],
    after: [],
    on: [],
    problem: null,
  }
  const words: string[] = []
  const tokens = queryTokens(text)
  for (const { filter, value, start, end } of tokens) {
    const lower = foldText(value)
    const typed = narrowed(text.slice(start, end))
    const day = filter === 'before' || filter === 'after' || filter === 'on' ? dayIn(lower) : null
    const negated = negatedFilter.exec(typed)?.[1]
    if (negated !== undefined) query.problem ??= { filter: '-', value: negated }
    else if (exclusion.test(typed)) query.excluded.push(value.slice(1))
    else if (filter === null || value === '') words.push(typed)
    else if (filter === 'from' || filter === 'in') query[filter].push(value)
    else if (filter === 'has' && (lower === 'file' || lower === 'files')) query.hasFile = true
    else if (filter !== 'has' && day !== null) query[filter].push(day)
    else query.problem ??= { filter, value }
  }
  if (query.excluded.length === tokens.length) return { ...query, words: text.trim(), excluded: [] }
  return { ...query, words: words.join(' ') }
}

/** The name of the first word that looks like a filter but is none, such as `von:anna`. It is searched for as text, as logs have such words. */
export const unknownFilterIn = (text: string): string | undefined =>
  queryTokens(text)
    .filter(({ filter }) => filter === null)
    .map(({ start, end }) => filterLike.exec(narrowed(text.slice(start, end)))?.[1])
    .find((name) => name !== undefined)

/** A filter as it is typed, quoted if its value has spaces. */
export const filterText = (filter: FilterName, value: string): string =>
  /\s/.test(value) ? `${filter}:"${value}"` : `${filter}:${value}`

export function problemText({ filter, value }: QueryProblem): NodeText {
  if (filter === '-') return msg`-${value}: is not supported. A minus sign excludes only words and phrases.`
  const [first = '', second] = datesOf(value) ?? []
  if (filter !== 'has' && second !== undefined)
    return msg`${filter}:${value} is ambiguous. Write ${first} or ${second}.`
  return filter === 'has'
    ? msg`has:${value} is not a filter. Use has:file, or put the text in quotes to search for it.`
    : msg`${filter}:${value} is not a valid date. Use YYYY-MM-DD, today or yesterday, or put the text in quotes to search for it.`
}

function dayIn(text: string): string | null {
  const date = relativeDays.has(text) ? text : readDate(text)
  return date !== null && /^[12a-z]/.test(date) ? date : null
}
