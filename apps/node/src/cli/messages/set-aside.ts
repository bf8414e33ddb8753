import { type Command, Option } from 'commander'
import { CommandError, exitCodes } from '../errors.ts'
import { dateTime, print, printJson, printRows } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'

interface Flags extends RemoteFlags {
  post?: true
  discard?: true
}

export function setAsideCommand(): Command {
  return remoteCommand('set-aside')
    .argument('[id...]', 'message ids; default: all')
    .addOption(new Option('--post', 'resend the messages').conflicts('discard'))
    .option('--discard', 'discard the messages')
    .action(setAside)
}

async function setAside(ids: string[], flags: Flags): Promise<void> {
  await using remote = await openRemote(flags)
  const { messages } = remote.api
  const all = await messages.setAside.query()
  const unknown = ids.filter((wanted) => !all.some(({ id }) => id === wanted))
  if (unknown.length > 0)
    throw new CommandError(`You have no undelivered message with the id ${unknown.join(', ')}.`)
  const waiting = ids.length === 0 ? all : all.filter(({ id }) => ids.includes(id))
  if (flags.post !== true && flags.discard !== true) {
    printRows(waiting, {
      json: flags.json,
      columns: [
        { title: 'id', value: ({ id }) => id },
        { title: 'accepted', value: ({ at }) => dateTime(at) },
        { title: 'by node', value: ({ node }) => node },
        { title: 'channel', value: ({ channelTitle }) => channelTitle ?? '-' },
        { title: 'reason', value: ({ reason }) => reason ?? 'the facility continued without this node' },
        { title: 'text', value: ({ body }) => body },
      ],
      empty: 'You have no undelivered messages.',
    })
    return
  }
  const decided = { ids: waiting.map(({ id }) => id), post: flags.post === true }
  const { refused } = waiting.length === 0 ? { refused: [] } : await messages.settle.mutate(decided)
  const done = waiting.length - refused.length
  if (flags.json) printJson({ done, refused })
  else {
    print(`${done} ${flags.post ? 'resent' : 'discarded'}.`)
    for (const { id, reason } of refused) print(`${id} is still undelivered: ${reason}`)
  }
  if (refused.length > 0) process.exitCode = exitCodes.refused
}
