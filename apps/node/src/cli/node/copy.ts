import { Command } from 'commander'
import { UsageError } from '../errors.ts'
import { dateTime, facts, print, printJson } from '../output.ts'
import { loadProfile } from '../profile.ts'
import { openRemote, type Remote, type RemoteFlags, remoteCommand } from '../remote.ts'

interface CopyFlags extends RemoteFlags {
  url?: string
}

const copyRemote = (name: string): Command =>
  remoteCommand(name).option('--url <url>', 'address of the copy: https://HOST:PORT')

/** About one node, which has to be named where the login knows several: the copies are told apart by their addresses alone. */
async function openCopy({ url, ...flags }: CopyFlags): Promise<Remote> {
  const known = (await loadProfile(flags.profile))?.urls ?? []
  if (url === undefined && known.length > 1)
    throw new UsageError(`Specify the copy with --url; this profile lists ${known.join(', ')}.`)
  return openRemote(flags, url)
}

export function copyCommand(): Command {
  return new Command('copy')
    .addCommand(
      copyRemote('show').description('Show whether another copy of the node is running.').action(show),
    )
    .addCommand(
      copyRemote('keep')
        .description(
          'Keep this copy as the real node: it accepts writes, and the other copy becomes read-only.',
        )
        .action(keep),
    )
    .addCommand(
      copyRemote('renew')
        .description(
          'Give this copy a new id and new keys, and sign everyone out. A cluster member must then join again.',
        )
        .action(renew),
    )
}

async function show(flags: CopyFlags): Promise<void> {
  await using remote = await openCopy(flags)
  const copy = await remote.api.copies.get.query()
  if (flags.json) printJson(copy)
  else if (copy === null) print('No other copy of this node is known.')
  else
    for (const line of facts([
      ['Other copy', `${copy.address} port ${copy.port}, seen ${dateTime(copy.seenAt)}`],
      ['This copy', copy.held ? 'read-only until you keep or renew it' : 'accepts writes'],
    ]))
      print(line)
}

async function keep(flags: CopyFlags): Promise<void> {
  await using remote = await openCopy(flags)
  await remote.api.copies.keep.mutate()
  if (flags.json) return printJson({ kept: true })
  print('This copy accepts writes. The other copy becomes read-only as soon as the two detect each other.')
}

async function renew(flags: CopyFlags): Promise<void> {
  await using remote = await openCopy(flags)
  await remote.api.copies.renew.mutate()
  if (flags.json) return printJson({ renewed: true })
  print('This copy is restarting as a separate node. Everyone must sign in to it again.')
}
