/** The syntax of a search query. The node evaluates it; the browser also parses it, for completion. It imports no schema. */

export const filterNames = ['from', 'in', 'has', 'before', 'after'] as const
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
  filter: 'has' | 'before' | 'after'
  value: string
}

export interface SearchQuery {
  /** The text to search for; empty if the query has only filters. */
  words: string
  /** A message matches if any one of the values does. They keep their `@` or `#`. */
  from: string[]
  in: string[]
  hasFile: boolean
  /** Each is `YYYY-MM-DD`, `today` or `yesterday`. The named day itself is excluded. */
  before: string[]
  after: string[]
  /** The first filter with an invalid value. */
  problem: QueryProblem | null
}

/** Phone keyboards replace straight quotes with typographic ones. */
const quotes = '"“”„«»'
const quoted = `[${quotes}][^${quotes}]*[${quotes}]?`
const tokenPattern = new RegExp(`(${filterNames.join('|')}):([@#]?${quoted}|\\S*)|${quoted}|\\S+`, 'gi')
const anyQuote = new RegExp(`[${quotes}]`, 'g')

export function queryTokens(text: string): QueryToken[] {
  return Array.from(text.matchAll(tokenPattern), ({ 0: whole, 1: name, 2: value, index }) => ({
    filter: (name?.toLowerCase() as FilterName | undefined) ?? null,
    value: (value ?? whole).replace(anyQuote, '').trim(),
    start: index,
    end: index + whole.length,
  }))
}

/** Never throws. A filter's name without a value is a word, as in `delivery from: Hamburg`. */
export function parseSearchQuery(text: string): SearchQuery {
  const query: SearchQuery = {
    words: '',
    from: [],
    in: [],
    hasFile: false,
    before: [],
    after: [],
    problem: null,
  }
  const words: string[] = []
  for (const { filter, value, start, end } of queryTokens(text)) {
    const lower = value.toLowerCase()
    if (filter === null || value === '') words.push(text.slice(start, end))
    else if (filter === 'from' || filter === 'in') query[filter].push(value)
    else if (filter === 'has' && (lower === 'file' || lower === 'files')) query.hasFile = true
    else if (filter !== 'has' && isDay(lower)) query[filter].push(lower)
    else query.problem ??= { filter, value }
  }
  return { ...query, words: words.join(' ') }
}

/** A filter as it is typed, quoted if its value has spaces. */
export const filterText = (filter: FilterName, value: string): string =>
  /\s/.test(value) ? `${filter}:"${value}"` : `${filter}:${value}`

export const problemText = ({ filter, value }: QueryProblem): string =>
  filter === 'has'
    ? `has:${value} is not a filter. Use has:file, or put the text in quotes to search for it.`
    : `${filter}:${value} is not a valid date. Use YYYY-MM-DD, today or yesterday.`

function isDay(text: string): boolean {
  if (text === 'today' || text === 'yesterday') return true
  const at = /^[12]\d{3}-\d\d-\d\d$/.test(text) ? Date.parse(text) : Number.NaN
  // Date.parse moves 30 February into March.
  return !Number.isNaN(at) && new Date(at).toISOString().startsWith(text)
}
