/** Commands that map directory groups to groups and roles. */
import {
  identityLimits,
  type MappableRole,
  mappableRoles,
  type ProviderMapping,
} from '@holdfast/api/contract/identities'
import { type LdapConfig, maxLdapGroupResults } from '@holdfast/api/contract/ldap'
import type { Command } from 'commander'
import { dnKey, firstValue } from '../../services/identity/ldap/dn.ts'
import { characters, oneOf } from '../arguments.ts'
import { CommandError, UsageError } from '../errors.ts'
import { note, print, printJson, printRows } from '../output.ts'
import { openRemote, provenCommand, type Remote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { allRows, findGroup } from '../resolve.ts'
import { notConnected } from './directory-flags.ts'
import { printPreview } from './directory-sync.ts'

interface MappingFlags extends RemoteFlags {
  group?: string
  role?: MappableRole
  dryRun?: boolean
}

const mappingCommand = (name: string): Command =>
  provenCommand(remoteCommand(name))
    .argument('<directory-group>', 'name or DN', characters(1, identityLimits.externalLength))
    .option('--dry-run', 'preview the next sync with this change, without saving')

export const mappingCommands = (): Command[] => [
  remoteCommand('groups')
    .description(`Search the directory’s groups; lists at most ${maxLdapGroupResults}.`)
    .argument('[text]', 'part of a group’s name', characters(1, 256))
    .action(groups),
  mappingCommand('map')
    .description('Give the members of a directory group, including nested groups, a group or a role.')
    .option('--group <name>', 'Holdfast group')
    .option('--role <role>', mappableRoles.join(', '), oneOf(mappableRoles))
    .action(map),
  mappingCommand('unmap').description('Remove all mappings of a directory group.').action(unmap),
]

async function groups(text: string | undefined, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const found = await remote.api.ldap.groups.mutate({ text })
  printRows(found.groups, {
    json: flags.json,
    empty: 'No groups found.',
    columns: [
      { title: 'name', value: ({ name }) => name },
      { title: 'DN', value: ({ dn }) => dn },
    ],
  })
  if (found.hasMore) note(`More than ${maxLdapGroupResults} groups match. Enter more of the name.`)
}

/** The one DN that has this name or equals this DN. */
function chooseDn(text: string, dns: readonly string[], notFound: string): string {
  const matching = dns.filter(
    (dn) => dnKey(dn) === dnKey(text) || firstValue(dn).toLowerCase() === text.normalize().toLowerCase(),
  )
  const [dn, ...others] = new Map(matching.map((each) => [dnKey(each), each])).values()
  if (dn === undefined) throw new CommandError(notFound)
  if (others.length > 0)
    throw new CommandError(`Several groups are named ${text}. Use one of their DNs: ${matching.join('; ')}`)
  return dn
}

/** A directory group may have several groups but one role, so a new role replaces the previous one. */
function withMapping(mappings: readonly ProviderMapping[], added: ProviderMapping): ProviderMapping[] {
  const { external } = added
  const own = mappings.filter((each) => dnKey(each.external) === dnKey(external))
  const role = added.role ?? mappableRoles.find((each) => own.some((mapping) => mapping.role === each))
  const [group, ...moreGroups] = new Set([...own, added].flatMap((each) => each.group ?? []))
  return [
    ...mappings.filter((each) => !own.includes(each)),
    { external, group, role },
    ...moreGroups.map((each) => ({ external, group: each })),
  ]
}

async function map(text: string, flags: MappingFlags): Promise<void> {
  const { role } = flags
  if (flags.group === undefined && role === undefined) throw new UsageError('Add --group, --role or both.')
  await changeMappings(flags, async (remote, mappings) => {
    const found = await remote.api.ldap.groups.mutate({ text: firstValue(text) })
    const external = chooseDn(
      text,
      found.groups.map(({ dn }) => dn),
      `The directory has no group ${text}. To search, run: holdfast directory groups TEXT`,
    )
    const group = flags.group === undefined ? undefined : (await findGroup(remote.api, flags.group)).id
    return withMapping(mappings, { external, group, role })
  })
}

/** Works without the directory, so that the mapping of a deleted group can be removed. */
const unmap = (text: string, flags: MappingFlags): Promise<void> =>
  changeMappings(flags, async (_, mappings) => {
    const dn = chooseDn(
      text,
      mappings.map(({ external }) => external),
      `${text} has no mapping. To list the mappings, run: holdfast directory show`,
    )
    return mappings.filter(({ external }) => dnKey(external) !== dnKey(dn))
  })

async function changeMappings(
  flags: MappingFlags,
  change: (remote: Remote, mappings: ProviderMapping[]) => Promise<ProviderMapping[]>,
): Promise<void> {
  await using remote = await openRemote(flags)
  const { version, config: saved } = await remote.api.ldap.get.query()
  if (saved === null) throw new CommandError(notConnected)
  const config: LdapConfig = { ...saved, mappings: await change(remote, saved.mappings) }
  if (config.mappings.length > identityLimits.mappings)
    throw new CommandError(`A directory can have at most ${identityLimits.mappings} mappings.`)
  if (flags.dryRun) {
    const preview = await remote.api.ldapSync.preview.mutate({ config })
    return flags.json ? printJson(preview) : printPreview(preview)
  }
  const settings = await remote.api.ldap.set.mutate({ version, config })
  if (flags.json) return printJson(settings)
  await printMappings(remote, config.mappings)
  print('\nSaved. Accounts change at their next sign-in or sync. To sync now, run: holdfast directory sync')
}

export async function printMappings({ api }: Remote, mappings: readonly ProviderMapping[]): Promise<void> {
  const all = mappings.some(({ group }) => group) ? await allRows((page) => api.groups.list.query(page)) : []
  const names = new Map(all.map(({ id, name }) => [id, name]))
  printRows(mappings, {
    empty: 'No directory groups are mapped.',
    columns: [
      { title: 'directory group', value: ({ external }) => external },
      {
        title: 'group',
        value: ({ group }) => (group === undefined ? null : (names.get(group) ?? '(deleted)')),
      },
      { title: 'role', value: ({ role }) => role ?? null },
    ],
  })
}
