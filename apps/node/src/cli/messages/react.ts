import type { ClientEvents } from '@holdfast/api/client'
import { actsOn, hasEnded, targetFields } from '@holdfast/api/client/queued'
import { operations } from '@holdfast/api/contract/operations'
import { commonEmoji, emojiOf, withReaction } from '@holdfast/api/contract/reactions'
import { type Command, InvalidArgumentError } from 'commander'
import { sequence } from '../arguments.ts'
import { CommandError } from '../errors.ts'
import { print, printJson } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { type ChangeFlags, change, channelId, Names } from './conversation.ts'
import { messageArgument, type TypedMessage } from './message-argument.ts'

const channelText = 'channel name or id, or @name for a direct conversation'

export function reactCommand(): Command {
  return remoteCommand('react')
    .argument('<channel>', channelText)
    .argument('<seq>', 'sequence number of the message, or ID of a queued message', messageArgument)
    .argument('<emoji>', 'one emoji, or a short name such as thumbsup or :eyes:', emojiArgument)
    .option('--remove', 'remove your reaction')
    .option('--id <client-id>', 'idempotency key: a change sent twice with the same id is applied once')
    .action((reference: string, typed: TypedMessage, emoji: string, flags: ChangeFlags & { remove?: true }) =>
      change({ reference, typed }, flags, (client, channel, message, options) =>
        client.perform(
          { t: 'react', channel, ...targetFields(message), emoji, ...(flags.remove && { remove: true }) },
          options,
        ),
      ),
    )
}

export function reactionsCommand(): Command {
  return remoteCommand('reactions')
    .argument('<channel>', channelText)
    .argument('<seq>', 'sequence number of the message', sequence)
    .action(list)
}

function emojiArgument(text: string): string {
  const emoji = emojiOf(text)
  if (operations.react.schema.shape.emoji.safeParse(emoji).success) return emoji
  throw new InvalidArgumentError(
    `Use one emoji, or one of these names: ${Object.keys(commonEmoji).join(', ')}.`,
  )
}

async function list(reference: string, seq: number, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const queued: ClientEvents['pending'][] = []
  const client = await remote.connect({ follow: () => false }, (opened) =>
    opened.on('pending', (entry) => void queued.push(entry)),
  )
  const channel = await channelId(client, remote.api, reference)
  const [message] = (await client.history(channel, { after: Math.max(0, seq - 1), limit: 1 })).entries
  if (message?.seq !== seq || message.kind !== 'text')
    throw new CommandError(`There is no message ${seq} in this channel.`)
  const reactions = queued
    .filter(
      (each) =>
        each.kind === 'reaction' && each.channel === channel && actsOn(each, message) && !hasEnded(each),
    )
    .reduce(withReaction, message.reactions ?? [])
  const names = new Names(remote.api)
  for (const { emoji, people: ids } of reactions) {
    const people: string[] = []
    for (const id of ids) people.push(await names.of(id))
    if (flags.json) printJson({ emoji, count: people.length, people })
    else print(`${emoji}  ${people.length}  ${people.join(', ')}`)
  }
  if (reactions.length === 0 && !flags.json) print('This message has no reactions.')
}
