import { setPinned } from '@holdfast/api/client/pin'
import {
  isSameMessage,
  queuedPin,
  queuedRevision,
  targetFields,
  withQueuedPins,
} from '@holdfast/api/client/queued'
import type { Command } from 'commander'
import { dim, print, printJson } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import {
  changeTimeoutMs,
  channelId,
  demandStore,
  entryLine,
  Names,
  queuedText,
  type ShownEntry,
} from './conversation.ts'
import { findMessage, messageArgument, type TypedMessage } from './message-argument.ts'
import { WaitingEntries } from './waiting-entries.ts'

const channelText = 'channel name or id, or @name for a direct conversation'

export function pinCommand(): Command {
  return remoteCommand('pin')
    .argument('<channel>', channelText)
    .argument('<seq>', 'sequence number of the message, or ID of a queued message', messageArgument)
    .option('--remove', 'unpin the message')
    .action(pin)
}

export function pinsCommand(): Command {
  return remoteCommand('pins').argument('<channel>', channelText).action(pins)
}

async function pin(
  reference: string,
  typed: TypedMessage,
  flags: RemoteFlags & { remove?: true },
): Promise<void> {
  await using remote = await openRemote(flags)
  const waiting = new WaitingEntries()
  const client = await remote.connect({ follow: () => false }, (opened) => waiting.hear(opened))
  demandStore(client)
  const channel = await channelId(client, remote.api, reference)
  const message = await findMessage(client, waiting, channel, typed)
  const pinned = flags.remove !== true
  const queued = await setPinned(
    client,
    { channel, message, pinned },
    {
      fallback: (value) => remote.api.messages.pin.mutate(value),
      signal: AbortSignal.timeout(changeTimeoutMs),
    },
  )
  if (flags.json) printJson({ channel, ...targetFields(message), pinned, ...(queued && { pending: true }) })
  else if (queued) print(queuedText)
}

async function pins(reference: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { api } = remote
  const waiting = new WaitingEntries()
  const client = await remote.connect({ follow: () => false }, (opened) => waiting.hear(opened))
  const channel = await channelId(client, api, reference)
  const names = new Names(api)
  const queue = waiting.of(channel)
  const pinned = withQueuedPins(client.channels.get(channel)?.pins ?? [], queue)
  for (const message of pinned) {
    const found: ShownEntry | undefined =
      typeof message === 'number'
        ? (await api.messages.page.query({ channel, after: message - 1, limit: 1 })).entries.find(
            ({ seq }) => seq === message,
          )
        : queue.find((each) => isSameMessage(each, message))
    if (found === undefined) continue
    const entry = { ...found, body: queuedRevision(queue, found)?.body ?? found.body }
    const isQueued = queuedPin(queue, entry) === true
    if (flags.json) printJson({ ...entry, seq: entry.seq ?? 0, ...(isQueued && { pending: true }) })
    else print(entryLine(entry, await names.of(entry.from)) + (isQueued ? ` ${dim('(pin queued)')}` : ''))
  }
  if (pinned.length === 0 && !flags.json) print('There are no pinned messages.')
}
