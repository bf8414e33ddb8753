import type { Command } from 'commander'
import { sequence } from '../arguments.ts'
import { print, printJson } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { channelId, entryLine, Names } from './conversation.ts'

const channelText = 'channel name or id, or @name for a direct conversation'

export function pinCommand(): Command {
  return remoteCommand('pin')
    .argument('<channel>', channelText)
    .argument('<seq>', 'sequence number of the message', sequence)
    .option('--remove', 'unpin the message')
    .action(pin)
}

export function pinsCommand(): Command {
  return remoteCommand('pins').argument('<channel>', channelText).action(pins)
}

async function pin(reference: string, seq: number, flags: RemoteFlags & { remove?: true }): Promise<void> {
  await using remote = await openRemote(flags)
  const client = await remote.connect({ follow: () => false })
  const channel = await channelId(client, remote.api, reference)
  const pinned = flags.remove !== true
  await remote.api.messages.pin.mutate({ channel, seq, pinned })
  if (flags.json) printJson({ channel, seq, pinned })
}

async function pins(reference: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { api } = remote
  const client = await remote.connect({ follow: () => false })
  const channel = await channelId(client, api, reference)
  const names = new Names(api)
  const pinned = client.channels.get(channel)?.pins ?? []
  for (const seq of pinned) {
    const { entries } = await api.messages.page.query({ channel, after: seq - 1, limit: 1 })
    for (const entry of entries.filter((each) => each.seq === seq)) {
      if (flags.json) printJson(entry)
      else print(entryLine(entry, await names.of(entry.from)))
    }
  }
  if (pinned.length === 0 && !flags.json) print('There are no pinned messages.')
}
