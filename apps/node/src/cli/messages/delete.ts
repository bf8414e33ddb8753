import type { Command } from 'commander'
import { sequence } from '../arguments.ts'
import { remoteCommand } from '../remote.ts'
import { type ChangeFlags, change } from './conversation.ts'

export function deleteCommand(): Command {
  return remoteCommand('delete')
    .argument('<channel>', 'channel name or id, or @name for a direct conversation')
    .argument('<seq>', 'sequence number of the message', sequence)
    .option('--id <client-id>', 'idempotency key: a change sent twice with the same id is applied once')
    .action((channel: string, seq: number, flags: ChangeFlags) =>
      change(channel, flags, (client, id, options) => client.delete(id, seq, options)),
    )
}
