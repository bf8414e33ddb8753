import type { Command } from 'commander'
import { remoteCommand } from '../remote.ts'
import { readStdin } from '../secrets.ts'
import { type ChangeFlags, change } from './conversation.ts'
import { messageArgument, type TypedMessage } from './message-argument.ts'

export function editCommand(): Command {
  return remoteCommand('edit')
    .argument('<channel>', 'channel name or id, or @name for a direct conversation')
    .argument('<seq>', 'sequence number of the message, or ID of a queued message', messageArgument)
    .argument('<text>', 'the new text; - reads standard input')
    .option('--id <client-id>', 'idempotency key: a change sent twice with the same id is applied once')
    .option('--markdown', 'format the text as Markdown; default: the message keeps its format')
    .action(edit)
}

async function edit(
  reference: string,
  typed: TypedMessage,
  text: string,
  flags: ChangeFlags & { markdown?: boolean },
): Promise<void> {
  const body = text === '-' ? (await readStdin()).replace(/\r?\n$/, '') : text
  await change({ reference, typed }, flags, (client, id, message, options) =>
    client.edit(id, message, body, { ...options, ...(flags.markdown && { format: 'markdown' }) }),
  )
}
