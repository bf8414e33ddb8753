/** `holdfast faults`: the list of the Alarms page. */
import type { Api } from '@holdfast/api/client/api'
import type { FaultsQuery } from '@holdfast/api/contract/alarms'
import {
  type FaultCounts,
  type FaultView,
  faultLimits,
  faultStates,
  sumOfCounts,
} from '@holdfast/api/contract/fault-list'
import { priorities } from '@holdfast/api/contract/names'
import type { Command } from 'commander'
import { integer, oneOf } from '../arguments.ts'
import { type Column, dateTime, excerpt, note, print, printRows } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { hasMoreText, stateText, wholeText } from './alarm-table.ts'
import { channelId } from './conversation.ts'
import { channelText } from './find-alarm.ts'
import { noteUnstored } from './unstored-lines.ts'

const [defaultLimit, maxLimit] = [100, 100_000]
const excerptLength = 50

interface FaultsFlags extends RemoteFlags, Pick<FaultsQuery, 'state' | 'priority' | 'source'> {
  search?: string
  limit?: number
}

export const faultsCommand = (): Command =>
  remoteCommand('faults')
    .argument('[channel]', `${channelText}; default: all your channels`)
    .option(
      '--state <state>',
      'only ringing, cleared, taken or silenced (shelved) faults, or ended for the history',
      (text) => oneOf(faultStates)(text === 'shelved' ? 'silenced' : text),
    )
    .option('--priority <priority>', 'only normal, high or urgent faults', oneOf(priorities))
    .option('--source <name>', 'only the faults of this program or user')
    .option('--search <words>', 'only faults whose text, source, channel or key contains all these words')
    .option('--limit <count>', `number of faults; default: ${defaultLimit}`, integer(1, maxLimit))
    .addHelpText(
      'after',
      '\nFaults are ordered by state and priority, and the history by time. An escalation is part of its fault. A silenced fault is shelved or in maintenance.',
    )
    .action(listFaults)

const columns: Column<FaultView>[] = [
  { title: 'state', value: faultStateText },
  { title: 'priority', value: (row) => row.priority },
  { title: 'channel', value: (row) => row.channelName ?? row.channel },
  { title: 'seq', value: (row) => row.seq || row.id, right: true },
  { title: 'since', value: (row) => dateTime(row.at) },
  { title: 'source', value: (row) => row.senderName },
  { title: 'text', value: (row) => excerpt(row.text, excerptLength) },
]

function faultStateText(fault: FaultView): string {
  const { silence } = fault
  if (silence === undefined) return stateText(fault)
  return `${silence.shelved ? 'shelved' : 'in maintenance'} until ${dateTime(silence.until)} (${silence.by})`
}

async function listFaults(reference: string | undefined, flags: FaultsFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { state, priority, source, search: text, limit = defaultLimit } = flags
  const channels = reference
    ? [await channelId(await remote.connect({ follow: () => false }), remote.api, reference)]
    : undefined
  const { faults, counts, hasMore } = await load(
    remote.api,
    { state, priority, source, text, channels },
    limit,
  )
  const kind = state ?? 'active'
  const isFiltered = Boolean(priority ?? source ?? text)
  printRows<FaultView>(faults, {
    json: flags.json,
    empty: isFiltered ? `No ${kind} fault matches.` : `There are no ${kind} faults.`,
    columns,
  })
  await noteUnstored(remote.api, channels)
  if (hasMore) note(`holdfast: These are the first ${faults.length} faults. For more, raise --limit.`)
  if (flags.json || faults.length === 0) return
  for (const fault of faults.filter(hasMoreText))
    print(`\n${fault.channelName ?? fault.channel} ${fault.seq || fault.id}:\n${wholeText(fault)}`)
  if (state !== 'ended')
    print(
      `\n${counts.ringing} ringing, ${counts.cleared} cleared, ${counts.taken} taken, ${counts.silenced} silenced`,
    )
}

async function load(
  api: Api,
  filters: Partial<FaultsQuery>,
  limit: number,
): Promise<{ faults: FaultView[]; counts: FaultCounts; hasMore: boolean }> {
  const { state } = filters
  // A change between 2 pages may repeat a fault.
  const faults = new Map<string, FaultView>()
  let offset = 0
  let before: string | undefined
  for (;;) {
    const rows = Math.min(faultLimits.pageRows, limit - offset)
    const { counts, next, ...page } = await api.alarms.faults.query({
      ...filters,
      offset,
      before,
      limit: rows,
    })
    for (const fault of page.faults) faults.set(`${fault.from} ${fault.id}`, fault)
    offset += page.faults.length
    before = next
    const hasMore =
      state === 'ended' ? next !== undefined : offset < (state ? counts[state] : sumOfCounts(counts))
    if (!hasMore || offset >= limit) return { faults: [...faults.values()], counts, hasMore }
  }
}
