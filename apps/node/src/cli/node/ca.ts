import { type CaLaggard, type CaView, overlapDays } from '@holdfast/api/contract/ca'
import { domainSchema, isPublicName, publicNamesSchema } from '@holdfast/api/contract/domain'
import { Command } from 'commander'
import { readEnvironment } from '../../config/env.ts'
import { loadConfig } from '../../config/load-config.ts'
import { UsageError } from '../errors.ts'
import { dateTime, facts, note, print, printJson, printRows } from '../output.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'
import { durationIn } from '../time-arguments.ts'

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
        .description('Show which names the CA may sign for, and which users do not trust a new CA yet.')
        .action(status),
    )
    .addCommand(
      new Command('show')
        .description(
          "Show the fingerprints of the CA and of the node's certificate. Run it on the node; it needs no sign-in.",
        )
        .option('--data <dir>', "the node's data folder")
        .option('--pem', 'print the CA certificate instead')
        .action(show),
    )
    .addCommand(
      provenCommand(remoteCommand('replace'))
        .description(
          'Create a new CA, for a different domain or additional host names. Requires the owner role.',
        )
        .option('--domain <name>', 'domain of the facility; default: the current domain')
        .option(
          '--permit <name...>',
          'additional public host names, addresses or networks that the CA may sign for; default: the current list',
        )
        .option(
          '--days <n>',
          'days for which the current CA stays valid',
          durationIn('d', least, most),
          usual,
        )
        .addHelpText(
          'after',
          '\nEvery computer and phone must trust the new CA before the current one expires. See https://NODE/trust for instructions.',
        )
        .action(replace),
    )
    .addCommand(
      provenCommand(remoteCommand('end'))
        .description('Change when the previous CA expires.')
        .argument('<days>', 'days from now; 0 expires it immediately', durationIn('d', 0, most))
        .action(end),
    )
}

async function show(flags: { data?: string; pem?: boolean }): Promise<void> {
  const { dataDir } = await loadConfig({
    flags: flags.data ? { dataDir: flags.data } : {},
    variables: readEnvironment().holdfast,
  })
  const { readTrust } = await import('../../trust/files.ts')
  const { fingerprint } = await import('../../trust/certificates.ts')
  const { authority, node } = readTrust(dataDir)
  if (flags.pem) return print(authority.certificate.trimEnd())
  const lines = facts([
    ['CA fingerprint', fingerprint(authority.certificate).colons],
    ['Certificate', fingerprint(node.certificate).colons],
  ])
  for (const line of lines) print(line)
}

async function status(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  tell(await remote.api.ca.status.query(), flags)
}

async function replace(flags: ReplaceFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const present = await remote.api.ca.status.query()
  const domain = flags.domain ?? present.domain
  if (domain === null) throw new UsageError('This facility has no domain yet. Specify one with --domain.')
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
    note(
      'Existing invitation and grant codes, including gateway codes, refer to the previous CA. Create new ones now.',
    )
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
  throw new UsageError(`${flag} is invalid: ${parsed.error.issues[0]?.message}.`)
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
    ['Also signs for', publicNames === null ? 'any name' : publicNames.join(', ') || 'no public names'],
    ['Previous CA', former === null ? 'none in use' : `valid until ${dateTime(former.endsAt)}`],
  ])
  for (const line of lines) print(line)
  if (former === null) return
  print('\nUsers who are not yet known to trust the new CA:')
  printRows<CaLaggard>(former.laggards, {
    empty: 'None.',
    columns: [
      { title: 'person', value: (row) => row.person },
      { title: 'signed in', value: (row) => dateTime(row.signedInAt) },
      { title: 'client', value: (row) => row.userAgent },
    ],
  })
  if (former.others > 0) note(`and ${former.others} more`)
}
