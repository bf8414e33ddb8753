import type { Command } from 'commander'
import { integer, sequence } from '../arguments.ts'
import { exitCodes } from '../errors.ts'
import { note, print, printJson } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import {
  channelId,
  entryJson,
  entryLine,
  isChannel,
  missingText,
  Names,
  onMissingEntry,
  type ShownEntry,
  tellOfConnection,
} from './conversation.ts'
import { onUnstoredAlarm } from './unstored-lines.ts'
import { WaitingEntries } from './waiting-entries.ts'

interface TailFlags extends RemoteFlags {
  since?: number
  lines: number
  follow: boolean
}

const linesDefault = 10
const linesMax = 100_000

export function tailCommand(): Command {
  return remoteCommand('tail')
    .argument('<channel>', 'channel name or id, or @name for a direct conversation')
    .option('--since <seq>', 'start after this sequence number; 0 is the beginning', sequence)
    .option(
      '--lines <n>',
      'without --since: start with the last n entries',
      integer(0, linesMax),
      linesDefault,
    )
    .option('--no-follow', 'exit after the existing messages')
    .action(tail)
}

async function tail(reference: string, flags: TailFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const waiting = new WaitingEntries()
  const client = await remote.connect(
    {
      follow: (channel) => isChannel(channel, reference),
      begin: (channel) => flags.since ?? Math.max(channel.floor - 1, channel.head - flags.lines, 0),
    },
    (opened) => waiting.hear(opened),
  )
  const id = await channelId(client, remote.api, reference)
  const names = new Names(remote.api)
  tellOfConnection(client, (line) => note(`holdfast: ${line}`))
  onUnstoredAlarm(
    client,
    (line) => note(`holdfast: ${line}`),
    (channel) => channel === id,
  )
  const show = async (entry: ShownEntry) => {
    const fromName = await names.of(entry.from)
    if (flags.json) printJson(entryJson(entry, fromName))
    else print(entryLine(entry, fromName))
  }
  const head = (): number => client.channels.get(id)?.head ?? 0
  const passed = async (seq: number) => {
    if (seq >= head()) await waiting.begin(id, show)
  }
  let end = flags.follow ? Number.POSITIVE_INFINITY : head()
  client.on('gap', ({ from, to }) => {
    note(`holdfast: entries ${from} to ${to} were deleted by the channel's retention policy.`)
    void passed(to)
    if (to >= end) client.close()
  })
  client.on('channel', ({ change, channel }) => {
    if (change === 'removed' && channel.id === id)
      note(`holdfast: you are no longer a member of ${reference}.`)
  })
  onMissingEntry(client, id, (missing) => {
    note(`holdfast: ${missingText(reference, missing)} To read the later entries, use --since ${missing.to}.`)
    if (flags.follow) return
    process.exitCode = 1
    client.close()
  })
  client.on('state', ({ state }) => {
    if (state !== 'live' && state !== 'read-only') return
    // A node that was set back may have fewer than there were.
    end = Math.min(end, flags.follow ? end : head())
    if ((client.positions()[id] ?? 0) >= end) client.close()
  })
  await passed(client.positions()[id] ?? 0)
  if ((client.positions()[id] ?? 0) >= end) return
  process.once('SIGINT', () => {
    client.close()
    process.exitCode = exitCodes.done
  })
  for await (const entry of client.entries()) {
    await show(entry)
    await passed(entry.seq)
    if (entry.seq >= end) return
  }
  if (!flags.follow) await waiting.begin(id, show)
}
