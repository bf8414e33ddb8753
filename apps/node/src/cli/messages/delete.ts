import type { Command } from 'commander'
import { remoteCommand } from '../remote.ts'
import { type ChangeFlags, change } from './conversation.ts'
import { messageArgument, type TypedMessage } from './message-argument.ts'

export function deleteCommand(): Command {
  return remoteCommand('delete')
    .argument('<channel>', 'channel name or id, or @name for a direct conversation')
    .argument('<seq>', 'sequence number of the message, or ID of a queued message', messageArgument)
    .option('--id <client-id>', 'idempotency key: a change sent twice with the same id is applied once')
    .action((reference: string, typed: TypedMessage, flags: ChangeFlags) =>
      change({ reference, typed }, flags, (client, id, message, options) =>
        client.delete(id, message, options),
      ),
    )
}
