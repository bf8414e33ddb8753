import { type Identified, queuedRevision } from '@holdfast/api/client/queued'
import { queuedReplies, wholeThread } from '@holdfast/api/client/threads'
import type { Command } from 'commander'
import { sequence } from '../arguments.ts'
import { note, print, printJson } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { channelId, entryJson, entryLine, Names, type ShownEntry } from './conversation.ts'
import { WaitingEntries } from './waiting-entries.ts'

export function threadCommand(): Command {
  return remoteCommand('thread')
    .argument('<channel>', 'channel name or id, or @name for a direct conversation')
    .argument('<seq>', 'sequence number of any message of the thread', sequence)
    .action(thread)
}

async function thread(reference: string, seq: number, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { api } = remote
  const waiting = new WaitingEntries()
  const client = await remote.connect({ follow: () => false }, (opened) => waiting.hear(opened))
  const channel = await channelId(client, api, reference)
  const names = new Names(api)
  const queue = waiting.of(channel)
  const show = async (original: ShownEntry) => {
    const revision = original.deleted ? undefined : queuedRevision(queue, original)
    const entry: ShownEntry = {
      ...original,
      ...(revision && { body: revision.body }),
      ...(revision?.kind === 'delete' && { deleted: true }),
    }
    const fromName = await names.of(entry.from)
    if (flags.json) printJson(entryJson(entry, fromName))
    else print(entryLine(entry, fromName))
  }
  const stored: Identified[] = []
  for await (const entry of wholeThread((range) => api.messages.thread.query({ channel, seq, ...range }))) {
    if (stored.length === 0 && entry.kind === 'text' && entry.target !== undefined)
      note(`holdfast: message ${entry.target}, which starts this thread, is not available.`)
    stored.push({ seq: entry.seq, from: entry.from, id: entry.id })
    await show(entry)
  }
  for (const reply of queuedReplies(queue, stored)) await show(reply)
}
