import type { Command } from 'commander'
import { sequence } from '../arguments.ts'
import { remoteCommand } from '../remote.ts'
import { readStdin } from '../secrets.ts'
import { type ChangeFlags, change } from './conversation.ts'

export function editCommand(): Command {
  return remoteCommand('edit')
    .argument('<channel>', 'channel name or id, or @name for a direct conversation')
    .argument('<seq>', 'sequence number of the message', sequence)
    .argument('<text>', 'the new text; - reads standard input')
    .option('--id <client-id>', 'idempotency key: a change sent twice with the same id is applied once')
    .action(edit)
}

async function edit(channel: string, seq: number, text: string, flags: ChangeFlags): Promise<void> {
  const body = text === '-' ? (await readStdin()).replace(/\r?\n$/, '') : text
  await change(channel, flags, (client, id, options) => client.edit(id, seq, body, options))
}
