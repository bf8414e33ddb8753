import { HoldfastError } from '@holdfast/api/contract/errors'
import { messagesSearch } from '@holdfast/api/contract/messages'
import type { Command } from 'commander'
import { integer, matching } from '../arguments.ts'
import { bold, dateTime, dim, note, print, printJson } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { findChannel, findPerson } from '../resolve.ts'

interface SearchFlags extends RemoteFlags {
  channel?: string
  from?: string
  limit: number
}

const limitMax = 100
const limitDefault = 30

export function searchCommand(): Command {
  return remoteCommand('search')
    .argument(
      '<text>',
      'words and filters: from:NAME, in:CHANNEL, has:file, before:YYYY-MM-DD, after:YYYY-MM-DD',
      matching(messagesSearch.shape.text),
    )
    .option('--channel <channel>', 'only in this channel')
    .option('--from <person>', 'only from this person')
    .option('--limit <n>', 'maximum number of results', integer(1, limitMax), limitDefault)
    .action(search)
}

async function search(text: string, flags: SearchFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { api } = remote
  const query = {
    text,
    timeZone: Intl.DateTimeFormat().resolvedOptions().timeZone,
    limit: flags.limit,
    ...(flags.channel === undefined ? {} : { channel: (await findChannel(api, flags.channel)).id }),
    ...(flags.from === undefined ? {} : { from: (await findPerson(api, flags.from)).id }),
  }
  const { hits, more, lag } = await api.messages.search.query({ ...query, filters: true }).catch((error) => {
    // Scripts written before 0.3.0 may search for text that now looks like a filter.
    if (!(error instanceof HoldfastError) || !['not-found', 'bad-request'].includes(error.code)) throw error
    note(`${error.message} Searching for the text as typed.`)
    return api.messages.search.query(query)
  })
  for (const hit of hits) {
    if (flags.json) printJson(hit)
    else
      print(
        `${bold(hit.channelTitle)} ${dim(`${hit.seq || '(queued)'}  ${dateTime(hit.at)}`)}  ${hit.fromName}: ${marked(hit.snippet)}`,
      )
  }
  if (hits.length === 0 && !flags.json) print('No messages found.')
  if (more) note('There are more results. Narrow the search or raise --limit.')
  if (lag > 0) note(lagText(lag))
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
