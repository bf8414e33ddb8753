import { HoldfastError } from '@holdfast/api/contract/errors'
import { messagesSearch, type SearchHit } from '@holdfast/api/contract/messages'
import {
  filterNames,
  parseSearchQuery,
  queryTokens,
  unknownFilterIn,
  withJoinedFilters,
} from '@holdfast/api/contract/search-query'
import { localTimeZone } from '@holdfast/api/contract/time-zone'
import type { Command } from 'commander'
import { integer, matching } from '../arguments.ts'
import { bold, dateTime, dim, note, print, printJson } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { findChannel, findPerson } from '../resolve.ts'

interface SearchFlags extends RemoteFlags {
  channel?: string
  from?: string
  limit: number
  literal?: boolean
}

interface SearchPage {
  hits: SearchHit[]
  more: boolean
  lag: number
}

const limitMax = 100
const limitDefault = 30

export function searchCommand(): Command {
  return remoteCommand('search')
    .argument(
      '<text>',
      'words, "phrases", -excluded words and filters: from:NAME, in:CHANNEL, has:file, before:YYYY-MM-DD, after:YYYY-MM-DD, on:YYYY-MM-DD',
      matching(messagesSearch.shape.text),
    )
    .option('--channel <channel>', 'only in this channel')
    .option('--from <person>', 'only from this person')
    .option('--limit <n>', 'maximum number of results', integer(1, limitMax), limitDefault)
    .option(
      '--literal',
      'read filters and -word only as text; by default, both readings of a filter are searched',
    )
    .option('--no-literal', 'do not search for the text of filters')
    .action(search)
}

async function search(text: string, flags: SearchFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { api } = remote
  const query = {
    text,
    timeZone: localTimeZone(),
    limit: flags.limit,
    ...(flags.channel === undefined ? {} : { channel: (await findChannel(api, flags.channel)).id }),
    ...(flags.from === undefined ? {} : { from: (await findPerson(api, flags.from)).id }),
  }
  const find = (filters: boolean) => api.messages.search.query({ ...query, filters })
  const { excluded, problem } = parseSearchQuery(text)
  const hasFilters =
    excluded.length > 0 ||
    problem !== null ||
    queryTokens(withJoinedFilters(text)).some(({ filter, value }) => filter !== null && value !== '')
  const pages: SearchPage[] = []
  let isUnderstood = true
  // Scripts may search for text that looks like a filter. Read as text, `-word` would find the excluded messages.
  if (!hasFilters || (flags.literal ?? excluded.length === 0)) pages.push(await find(false))
  try {
    if (hasFilters && flags.literal !== true) pages.push(await find(true))
  } catch (error) {
    const isInvalid = error instanceof HoldfastError && ['not-found', 'bad-request'].includes(error.code)
    if (!isInvalid || flags.literal === false) throw error
    isUnderstood = false
    note(`${error.message} Searching for the text as typed.`)
    if (pages.length === 0) pages.push(await find(false))
  }
  const { hits, more, lag } = mergedPages(pages, flags.limit)
  for (const hit of hits) {
    if (flags.json) printJson(hit)
    else
      print(
        `${bold(hit.channelTitle)} ${dim(`${hit.seq || '(queued)'}  ${dateTime(hit.at)}`)}  ${hit.fromName}: ${marked(hit.snippet)}`,
      )
  }
  const unknown = flags.literal ? undefined : unknownFilterIn(text)
  if (hits.length === 0 && unknown !== undefined) {
    const known = filterNames.map((name) => `${name}:`).join(' ')
    note(`${unknown}: is not a filter, so it was searched for as text. The filters are ${known}`)
  }
  if (hits.length === 0 && !flags.json)
    print(isUnderstood && unknown === undefined ? 'No messages found.' : 'No message contains this text.')
  if (more) note('There are more results. Narrow the search or raise --limit.')
  if (lag > 0) note(lagText(lag))
}

/** Newest first. The pages take turns in filling the limit, so that one cannot displace all hits of another. */
export function mergedPages(pages: readonly SearchPage[], limit: number): SearchPage {
  const withHits = pages.filter(({ hits }) => hits.length > 0)
  if (withHits.length === 1) return withHits[0]!
  const ranked = pages.flatMap(({ hits }) => [...hits.entries()]).sort(([a], [b]) => a - b)
  // A queued message has no sequence number yet.
  const unique = new Map(
    ranked.map(([, hit]) => [`${hit.channel} ${hit.seq || `${hit.from} ${hit.id}`}`, hit]),
  )
  return {
    hits: [...unique.values()].slice(0, limit).sort((a, b) => b.at - a.at || b.seq - a.seq),
    more: unique.size > limit || pages.some(({ more }) => more),
    lag: Math.max(...pages.map(({ lag }) => lag)),
  }
}

export const lagText = (lag: number): string =>
  lag === 1 ? 'The latest entry is not searchable yet.' : `The latest ${lag} entries are not searchable yet.`

/** The hits stand between U+2068 and U+2069. */
function marked(snippet: string): string {
  const [before = '', ...hits] = snippet.replaceAll(/\r?\n/g, ' ').split('\u2068')
  const rest = hits.map((part) => {
    const [hit = '', ...after] = part.split('\u2069')
    return bold(hit) + after.join('')
  })
  return before + rest.join('')
}
