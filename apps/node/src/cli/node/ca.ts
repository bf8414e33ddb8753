import { type CaLaggard, type CaView, overlapDays } from '@holdfast/api/contract/ca'
import { domainSchema, isPublicName, publicNamesSchema } from '@holdfast/api/contract/domain'
import { Command } from 'commander'
import { integer } from '../arguments.ts'
import { UsageError } from '../errors.ts'
import { dateTime, facts, note, print, printJson, printRows } from '../output.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'

interface ReplaceFlags extends RemoteFlags {
  domain?: string
  permit?: string[]
  days: number
}

export function caCommand(): Command {
  const { least, usual, most } = overlapDays
  return new Command('ca')
    .addCommand(
      remoteCommand('status')
        .description('Show for which names the CA signs, and who does not trust a new one yet.')
        .action(status),
    )
    .addCommand(
      provenCommand(remoteCommand('replace'))
        .description('Make a new CA, for another domain or other names on the internet. Only owners can.')
        .option('--domain <name>', 'domain of the facility; without it the present one stays')
        .option(
          '--permit <name...>',
          'names, addresses or networks on the internet for which it may sign; without it the present ones stay',
        )
        .option('--days <n>', 'for how long the present CA stays good', integer(least, most), usual)
        .addHelpText(
          'after',
          '\nEvery computer and phone has to trust the new CA until then: https://NODE/trust says how.',
        )
        .action(replace),
    )
    .addCommand(
      provenCommand(remoteCommand('end'))
        .description('Change when the CA before is of no use any more.')
        .argument('<days>', 'from now on; 0 ends it at once', integer(0, most))
        .action(end),
    )
}

async function status(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  tell(await remote.api.ca.status.query(), flags)
}

async function replace(flags: ReplaceFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const present = await remote.api.ca.status.query()
  const domain = flags.domain ?? present.domain
  if (domain === null) throw new UsageError('This facility has no domain yet: give one with --domain.')
  const value = {
    domain: valid(domainSchema.safeParse(domain), '--domain'),
    publicNames: valid(
      publicNamesSchema.safeParse(flags.permit ?? present.publicNames?.filter(isPublicName) ?? []),
      '--permit',
    ),
    days: flags.days,
  }
  tell(await remote.api.ca.replace.mutate(value), flags)
  if (!flags.json)
    note('Codes of invitations and grants, also that of gateways, name the CA before: make new ones now.')
}

async function end(days: number, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  tell(await remote.api.ca.end.mutate({ days }), flags)
}

function valid<T>(
  parsed: { success: true; data: T } | { success: false; error: { issues: { message: string }[] } },
  flag: string,
): T {
  if (parsed.success) return parsed.data
  throw new UsageError(`${flag} cannot be used: ${parsed.error.issues[0]?.message}.`)
}

function tell(view: CaView, { json }: RemoteFlags): void {
  if (json) {
    printJson(view)
    return
  }
  const { fingerprint, domain, publicNames, former } = view
  const lines = facts([
    ['CA fingerprint', fingerprint],
    ['Domain', domain ?? 'none'],
    ['Also signs for', publicNames === null ? 'everything' : publicNames.join(', ') || 'nothing public'],
    ['The CA before', former === null ? 'none in use' : `stays good until ${dateTime(former.endsAt)}`],
  ])
  for (const line of lines) print(line)
  if (former === null) return
  print('\nThese have not shown yet that they trust the new CA:')
  printRows<CaLaggard>(former.laggards, {
    empty: 'Nobody is left.',
    columns: [
      { title: 'person', value: (row) => row.person },
      { title: 'signed in', value: (row) => dateTime(row.signedInAt) },
      { title: 'with', value: (row) => row.userAgent },
    ],
  })
  if (former.others > 0) note(`and ${former.others} more`)
}
