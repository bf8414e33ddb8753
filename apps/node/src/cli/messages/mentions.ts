import { limits } from '@holdfast/api/contract/limits'
import type { Command } from 'commander'
import { integer } from '../arguments.ts'
import { bold, dateTime, dim, note, print, printJson } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { styledText } from './styled-text.ts'

interface MentionsFlags extends RemoteFlags {
  unread?: boolean
  limit: number
}

const limitDefault = 50

export function mentionsCommand(): Command {
  return remoteCommand('mentions')
    .option('--unread', 'only unread mentions')
    .option('--limit <n>', 'maximum number of mentions', integer(1, limits.listRows), limitDefault)
    .addHelpText(
      'after',
      '\nLists the messages that mention you, one of your groups or @channel, newest first.',
    )
    .action(listMentions)
}

async function listMentions({ unread = false, limit, ...flags }: MentionsFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { mentions, more } = await remote.api.messages.mentions.query({ unread, limit })
  for (const mention of mentions) {
    const { channelTitle, seq, at, fromName, body } = mention
    const place = `${bold(channelTitle)} ${dim(`${seq || '(queued)'}  ${dateTime(at)}`)}`
    if (flags.json) printJson({ ...mention, text: body })
    else print(`${place}  ${fromName}: ${styledText(mention).replaceAll(/\r?\n/g, '\n    ')}`)
  }
  if (mentions.length === 0 && !flags.json) print(unread ? 'No unread mentions.' : 'No mentions.')
  if (more) note('There are older mentions. Raise --limit to list more.')
}
