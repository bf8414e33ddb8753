/** Answers a search from the index and cluster.db. */

import { messagePlainText } from '@holdfast/api/client/markdown/parse'
import type { Row } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { firstSince } from '../state/agreed-time.ts'
import { erasedFileName, erasedPersonName } from '../state/erased.ts'
import { messageKey } from '../state/keys.ts'
import { type EntryRow, entryColumns, storedEntryText } from './pages.ts'
import type { SearchAnswer, SearchQuestion } from './protocol.ts'
import { fileTerm, messageTerm, searchedText, senderTerm } from './search-terms.ts'
import { hasAll, optionTerm, snippetOf, unwantedIn, type Wanted, wantedIn } from './search-words.ts'

/** A word matches inside at most this many longer words, the oldest of the facility first. */
const maxCompounds = 200
/** The beginning of more terms than this is searched as an FTS5 prefix. */
const maxCompletions = 100

interface Databases {
  cluster: Database.Database
  index: Database.Database
}
interface Found {
  key: number
  at: number
  channelId: string
}
const newestFirst = (a: Found, b: Found): number => b.at - a.at || b.key - a.key

/** Newest first, in the given channels only: the caller has checked access. */
export function searchHits(databases: Databases, question: SearchQuestion): Omit<SearchAnswer, 'lag'> {
  const { text, excluded = [], senderNos, hasFile, offset, limit } = question
  const words = wantedIn(text)
  if ((text !== '' && words.length === 0) || senderNos?.length === 0) return { hits: [], more: false }
  const required = [
    ...words.map((word) => expression(databases.index, word)),
    ...(senderNos ? [`(${senderNos.map((no) => `"${senderTerm(no)}"`).join(' OR ')})`] : []),
    ...(hasFile ? [`"${fileTerm}"`] : []),
  ].join(' AND ')
  const unwanted = unwantedIn(excluded)
    .map((each) => `(${expression(databases.index, each)} NOT "${optionTerm(each.terms[0] ?? '')}")`)
    .join(' OR ')
  const match = unwanted === '' ? required : `(${required || `"${messageTerm}"`}) NOT (${unwanted})`
  const found = newest(databases, question, match)
  const read = databases.cluster.prepare<[number], EntryRow>(
    `SELECT ${entryColumns} FROM message m JOIN person p ON p.no = m.sender WHERE m.key = ?`,
  )
  const hits = found.slice(offset, offset + limit).flatMap(({ key, channelId }) => {
    const row = read.get(key)
    // The writer may have deleted it meanwhile.
    if (row === undefined || row.body === '') return []
    const searched = searchedText(row.body, row.files)
    // Until it is reindexed, the index still has the erased name.
    const isScrubbed = searched.includes(erasedPersonName) || searched.includes(erasedFileName)
    if (isScrubbed && !hasAll(searched, words)) return []
    const plain = messagePlainText({
      body: row.body,
      data: row.data === null ? undefined : JSON.parse(row.data),
    })
    const snippet = snippetOf(searchedText(plain, row.files), words)
    return [{ channelId, entry: storedEntryText(row, channelId), snippet }]
  })
  return { hits, more: found.length > offset + limit }
}

/** The newest matches up to the end of the page, and 1 more. An empty `match` matches every message. */
function newest({ cluster, index }: Databases, question: SearchQuestion, match: string): Found[] {
  const wanted = question.offset + question.limit + 1
  const rangeOf = keyRanges(cluster, question)
  const keysBelow = (
    match === ''
      ? cluster.prepare('SELECT key FROM message WHERE key < @end AND kind = 0 ORDER BY key DESC')
      : index.prepare('SELECT rowid FROM entry WHERE entry MATCH @match AND rowid < @end ORDER BY rowid DESC')
  ).pluck()
  // A large offset skips many hits, so their text is not read here.
  const timeOf = cluster
    .prepare<[number], number>(
      `SELECT at FROM message WHERE key = ? AND octet_length(body) > 0 ${question.hasFile ? 'AND files IS NOT NULL' : ''}`,
    )
    .pluck()
  let found: Found[] = []
  // FTS5 looks for the next match regardless of a lower bound. Remembering that match keeps it from scanning the gap once per channel.
  let nextKey = Number.POSITIVE_INFINITY
  for (const channel of question.channels.toSorted((a, b) => b.no - a.no)) {
    const [first, end] = rangeOf(channel)
    if (first >= end || first > nextKey) continue
    const oldestAt = found[wanted - 1]?.at ?? Number.NEGATIVE_INFINITY
    const added: Found[] = []
    nextKey = 0
    // FTS5 seeks only to an integer, and better-sqlite3 binds a number as a float.
    for (const key of keysBelow.iterate({ match, end: BigInt(end) }) as Iterable<number>) {
      nextKey = key
      if (key < first) break
      const at = timeOf.get(key)
      if (at === undefined) continue
      if (at < oldestAt || added.push({ key, at, channelId: channel.id }) === wanted) break
    }
    if (added.length > 0) found = found.concat(added).sort(newestFirst).slice(0, wanted)
  }
  return found
}

/** Times never decrease within a channel, so a range of dates is a range of keys. Its end is exclusive. */
function keyRanges(cluster: Database.Database, { since, until }: SearchQuestion) {
  const bounds = cluster.prepare<[number], Row<'channel', 'no' | 'floor' | 'head'>>(
    'SELECT no, floor, head FROM channel WHERE no = ?',
  )
  const timeAt = cluster.prepare<[number], number>('SELECT at FROM message WHERE key = ?').pluck()
  return ({ no, from }: SearchQuestion['channels'][number]): [first: number, end: number] => {
    const channel = bounds.get(no)
    if (channel === undefined) return [0, 0]
    const seqAt = (at: number) => firstSince(channel, at, (key) => timeAt.get(key))
    return [
      messageKey(no, since === undefined ? from : Math.max(from, seqAt(since))),
      messageKey(no, until === undefined ? channel.head + 1 : seqAt(until)),
    ]
  }
}

/** Everything is quoted, so that no input is FTS5 syntax. */
function expression(index: Database.Database, wanted: Wanted): string {
  const { terms, spelledOut, mayBeVersion } = wanted
  const spellings = [terms, spelledOut, mayBeVersion && terms.with(0, `v${terms[0]}`)]
  return `(${spellings.flatMap((each) => (each ? phrases(index, each, wanted) : [])).join(' OR ')})`
}

function phrases(index: Database.Database, terms: string[], { begins, inside }: Wanted): string[] {
  const last = terms.at(-1) ?? ''
  const longer = inside
    ? index
        .prepare<[string, number], string>('SELECT word FROM inside WHERE word LIKE ? LIMIT ?')
        .pluck()
        .all(`%${last}%`, maxCompounds)
    : []
  // FTS5 evaluates a prefix over the whole index, and would do so for each channel. Whole terms can seek.
  const completed = begins
    ? index
        .prepare<[string, string, number], string>(
          'SELECT term FROM vocabulary WHERE term >= ? AND term < ? LIMIT ?',
        )
        .pluck()
        .all(last, `${last}\u{10ffff}`, maxCompletions + 1)
    : []
  const quoted = (term: string) => `"${terms.with(-1, term).join(' ')}"`
  const own = completed.length > maxCompletions ? [`${quoted(last)}*`] : [last, ...completed].map(quoted)
  return [...new Set([...own, ...longer.map(quoted)])]
}
