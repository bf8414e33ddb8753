import {
  type CredentialCounts,
  type IdentityLink,
  type IdentityProvider,
  identityLimits,
  type LinkResult,
} from '@holdfast/api/contract/identities'
import type { Command } from 'commander'
import { oneOf } from '../arguments.ts'
import { CommandError, exitCodes, UsageError } from '../errors.ts'
import { note, print, printJson, printRows } from '../output.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'
import { findPerson } from '../resolve.ts'
import { ask } from '../secrets.ts'

const providerNames = ['directory', 'sso'] as const
type ProviderName = (typeof providerNames)[number]
const providerOf = { directory: 'ldap', sso: 'oidc' } as const satisfies Record<
  ProviderName,
  IdentityProvider
>
export const providerLabels: Record<IdentityProvider, string> = { ldap: 'directory', oidc: 'single sign-on' }

interface LinkFlags extends RemoteFlags {
  provider: ProviderName
  as?: string
  subject?: string
  allMatching?: boolean
  dryRun?: boolean
  yes?: boolean
  keepDevices?: boolean
}

export const linkCommand = (): Command =>
  provenCommand(
    remoteCommand('link')
      .description(
        'Link existing accounts to the directory or to single sign-on. They keep their history, and lose their local password and sessions.',
      )
      .argument('[names...]', 'login names or ids'),
  )
    .option('--provider <provider>', providerNames.join(' or '), oneOf(providerNames), 'directory')
    .option('--as <name>', 'login name at the provider, if it differs from the account name')
    .option('--subject <id>', "the directory user's objectGUID or entryUUID")
    .option(
      '--all-matching',
      'every account whose name the directory has; for sso, every account without a password or passkey',
    )
    .option(
      '--keep-devices',
      'keep pagers, devices, second factors and recovery codes; the default with --all-matching',
    )
    .option('--no-keep-devices', 'revoke them; the default for named accounts')
    .option('--dry-run', 'only show who would be linked')
    .option('--yes', 'do not ask for confirmation of --all-matching')
    .action(link)

export const unlinkCommand = (): Command =>
  provenCommand(
    remoteCommand('unlink')
      .description('Unlink accounts from their identity provider, and end their sessions.')
      .argument('<names...>', 'login names or ids'),
  )
    .option(
      '--provider <provider>',
      `${providerNames.join(' or ')}; needed only if an account has both`,
      oneOf(providerNames),
    )
    .option(
      '--keep-devices',
      'keep the pagers, devices, second factors and recovery codes added since the link',
    )
    .action(unlink)

function wantedPeople(
  names: string[],
  { as, subject, allMatching = false }: LinkFlags,
): IdentityLink['people'] {
  if (allMatching === names.length > 0)
    throw new UsageError('Give either the names of the accounts or --all-matching.')
  if ((as !== undefined || subject !== undefined) && names.length !== 1)
    throw new UsageError('--as and --subject need exactly 1 account.')
  if (allMatching) return 'all-matching'
  return names.map((name) => ({ person: name.replace(/^@/, ''), name: as, subject }))
}

async function link(names: string[], flags: LinkFlags): Promise<void> {
  const people = wantedPeople(names, flags)
  const provider = providerOf[flags.provider]
  await using remote = await openRemote(flags)
  const { keepDevices = people === 'all-matching' } = flags
  const call = (wanted: IdentityLink['people'], dryRun = false) =>
    remote.api.identities.link.mutate({ provider, people: wanted, dryRun, keepDevices })
  const needsConfirmation = people === 'all-matching' && !flags.yes && !flags.dryRun
  if (needsConfirmation && (!process.stdin.isTTY || flags.json))
    throw new CommandError('Check the matches with --dry-run, then link them with --yes.')
  const result = await call(people, needsConfirmation || flags.dryRun)
  if (!flags.json) printMatches(result)
  if (needsConfirmation && result.linked.length > 0) {
    const answer = await ask(
      `Link ${accounts(result)}? Their sessions will end, and each user will be able to read the account's history. Type yes: `,
    )
    if (answer.trim() !== 'yes') throw new CommandError('No account was linked.')
    // Only the confirmed matches are linked, even if the directory has changed meanwhile.
    const confirmed = result.linked
      .splice(0)
      .map(({ personId, name, subject }) => ({ person: personId, name, subject: subject ?? undefined }))
    while (confirmed.length > 0) {
      const part = await call(confirmed.splice(0, identityLimits.linkPeople))
      result.linked.push(...part.linked)
      result.refused.push(...part.refused)
    }
  }
  if (flags.json) printJson(result)
  else {
    for (const { person, why } of result.refused) note(`Not linked: ${person}: ${why}`)
    print(flags.dryRun ? `Dry run: ${accounts(result)} would be linked.` : `Linked ${accounts(result)}.`)
    printRevocation(result, { keepDevices, dryRun: flags.dryRun })
  }
  // With --all-matching, refusals such as an owner's namesake are expected.
  if (people !== 'all-matching' && result.refused.length > 0) process.exitCode = exitCodes.refused
}

const accounts = ({ linked }: LinkResult): string =>
  `${linked.length} ${linked.length === 1 ? 'account' : 'accounts'}`

const credentialNames = {
  pagers: 'pager',
  devices: 'device',
  factors: 'second factor',
  recoveryCodes: 'recovery code',
} as const

const revokedText = (revoked: CredentialCounts | undefined): string =>
  Object.entries(credentialNames)
    .flatMap(([key, name]) => {
      const count = revoked?.[key as keyof CredentialCounts] ?? 0
      return count === 0 ? [] : `${count} ${name}${count === 1 ? '' : 's'}`
    })
    .join(', ')

function printRevocation(
  { linked }: LinkResult,
  { keepDevices, dryRun }: Pick<LinkFlags, 'keepDevices' | 'dryRun'>,
): void {
  if (linked.length === 0) return
  const are = dryRun ? 'would be' : 'were'
  print(`Their sessions ${are} ended.`)
  if (keepDevices)
    print(`Pagers, devices and second factors ${are} kept, unless the table lists them as revoked.`)
  const paged = linked.filter(({ revoked }) => revoked?.pagers).map(({ personName }) => personName)
  if (paged.length > 0)
    print(`The pagers of ${paged.join(', ')} ${are} revoked, and ring no more until they are added again.`)
}

const revokedColumn = {
  title: 'revoked',
  value: (row: LinkResult['linked'][number]) => revokedText(row.revoked),
}

function printMatches({ linked }: LinkResult): void {
  if (linked.length === 0) return
  printRows(linked, {
    json: false,
    empty: '',
    columns: [
      { title: 'account', value: (row) => row.personName },
      { title: 'display name', value: (row) => row.personDisplayName },
      { title: 'provider login', value: (row) => row.name },
      { title: 'provider display name', value: (row) => row.displayName ?? 'known at first sign-in' },
      ...(linked.some(({ revoked }) => revokedText(revoked) !== '') ? [revokedColumn] : []),
    ],
  })
}

async function unlink(
  names: string[],
  flags: RemoteFlags & { provider?: ProviderName; keepDevices?: boolean },
): Promise<void> {
  await using remote = await openRemote(flags)
  // All names are checked first, so that a typo unlinks nobody.
  const links = new Map<string, { name: string; provider: IdentityProvider; isLast: boolean }>()
  for (const each of names) {
    const { id, name, providers } = await findPerson(remote.api, each)
    if (flags.provider === undefined && providers.length > 1)
      throw new CommandError(`${name} is linked to both providers; choose one with --provider.`)
    const provider = flags.provider === undefined ? providers[0] : providerOf[flags.provider]
    if (provider === undefined || !providers.includes(provider))
      throw new CommandError(`${name} is not linked to ${flags.provider ? 'this' : 'an'} identity provider.`)
    links.set(id, { name, provider, isLast: providers.length === 1 })
  }
  const unlinked = []
  for (const [personId, { name, provider, isLast }] of links) {
    const { keepDevices } = flags
    const { revoked } = await remote.api.identities.unlink.mutate({ personId, provider, keepDevices })
    unlinked.push({ personId, provider, ...(revoked && { revoked }) })
    const ended = ` Sessions ended.${revokedText(revoked) && ` Revoked: ${revokedText(revoked)}.`}`
    const hint = isLast ? ` To let them sign in, run: holdfast person set-password ${name}` : ''
    if (!flags.json) print(`Unlinked ${name} (${providerLabels[provider]}).${ended}${hint}`)
  }
  if (flags.json) printJson({ unlinked })
}
