import { type Command, Option } from 'commander'
import { CommandError, exitCodes } from '../errors.ts'
import { dateTime, print, printJson, printRows } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'

interface Flags extends RemoteFlags {
  program?: string
  post?: true
  discard?: true
}

export function undeliveredCommand(): Command {
  return remoteCommand('undelivered')
    .argument('[id...]', 'message ids; default: all')
    .option('--program <name>', "for staff: this program's messages instead of your own")
    .addOption(new Option('--post', 'resend the messages').conflicts('discard'))
    .option('--discard', 'discard the messages')
    .action(undelivered)
}

async function undelivered(ids: string[], flags: Flags): Promise<void> {
  await using remote = await openRemote(flags)
  const { messages } = remote.api
  const { program } = flags
  const senderHas = program === undefined ? 'You have' : `${program} has`
  const all = await (program === undefined
    ? messages.setAside.query()
    : messages.undeliveredOfPrograms.query({ program }))
  const unknown = ids.filter((wanted) => !all.some(({ id }) => id === wanted))
  if (unknown.length > 0)
    throw new CommandError(`${senderHas} no undelivered message with the id ${unknown.join(', ')}.`)
  const waiting = ids.length === 0 ? all : all.filter(({ id }) => ids.includes(id))
  if (flags.post !== true && flags.discard !== true) {
    printRows(waiting, {
      json: flags.json,
      columns: [
        { title: 'id', value: ({ id }) => id },
        { title: 'accepted', value: ({ at }) => dateTime(at) },
        { title: 'by node', value: ({ node }) => node },
        { title: 'channel', value: ({ channelTitle }) => channelTitle ?? '-' },
        {
          title: 'kind',
          value: ({ kind, priority }) => (priority === 'normal' ? kind : `${kind}, ${priority}`),
        },
        { title: 'reason', value: ({ reason }) => reason ?? 'the facility continued without this node' },
        { title: 'text', value: ({ body }) => body },
      ],
      empty: `${senderHas} no undelivered messages.`,
    })
    return
  }
  const decided = { ids: waiting.map(({ id }) => id), post: flags.post === true }
  const settle = () =>
    program === undefined
      ? messages.settle.mutate(decided)
      : messages.settleForProgram.mutate({ ...decided, program })
  const { refused } = waiting.length === 0 ? { refused: [] } : await settle()
  const done = waiting.length - refused.length
  if (flags.json) printJson({ done, refused })
  else {
    print(`${done} ${flags.post ? 'resent' : 'discarded'}.`)
    for (const { id, reason } of refused) print(`${id} is still undelivered: ${reason}`)
  }
  if (refused.length > 0) process.exitCode = exitCodes.refused
}
