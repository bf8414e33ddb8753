/** Commands that map values of the groups claim to groups and roles. */
import {
  identityLimits,
  type MappableRole,
  mappableRoles,
  type ProviderMapping,
} from '@holdfast/api/contract/identities'
import type { Command } from 'commander'
import { characters, oneOf } from '../arguments.ts'
import { CommandError, UsageError } from '../errors.ts'
import { print, printJson, printRows } from '../output.ts'
import { openRemote, provenCommand, type Remote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { allRows, findGroup } from '../resolve.ts'
import { notSetUp } from './sso-flags.ts'

const mappingCommand = (name: string): Command =>
  provenCommand(remoteCommand(name)).argument(
    '<value>',
    'value of the groups claim',
    characters(1, identityLimits.externalLength),
  )

export const mappingCommands = (): Command[] => [
  mappingCommand('map')
    .description('Give users with this value in the groups claim a group or a role.')
    .option('--group <name>', 'Holdfast group')
    .option('--role <role>', mappableRoles.join(', '), oneOf(mappableRoles))
    .action(map),
  mappingCommand('unmap').description('Remove all mappings of a value.').action(unmap),
]

async function map(
  external: string,
  flags: RemoteFlags & { group?: string; role?: MappableRole },
): Promise<void> {
  const { role } = flags
  if (flags.group === undefined && role === undefined) throw new UsageError('Add --group, --role or both.')
  await changeMappings(flags, async (mappings, { api }) => {
    const group = flags.group === undefined ? undefined : (await findGroup(api, flags.group)).id
    // The new mapping replaces the value's previous role, and a duplicate of its group.
    const kept = mappings.flatMap((each) => {
      if (each.external !== external) return [each]
      const rest = {
        ...(each.group !== undefined && each.group !== group && { group: each.group }),
        ...(each.role !== undefined && role === undefined && { role: each.role }),
      }
      return Object.keys(rest).length === 0 ? [] : [{ external, ...rest }]
    })
    return [...kept, { external, ...(group && { group }), ...(role && { role }) }]
  })
}

const unmap = (value: string, flags: RemoteFlags): Promise<void> =>
  changeMappings(flags, async (mappings) => {
    if (mappings.every(({ external }) => external !== value))
      throw new CommandError(`${value} has no mapping. To list the mappings, run: holdfast sso show`)
    return mappings.filter(({ external }) => external !== value)
  })

async function changeMappings(
  flags: RemoteFlags,
  change: (mappings: ProviderMapping[], remote: Remote) => Promise<ProviderMapping[]>,
): Promise<void> {
  await using remote = await openRemote(flags)
  const { version, config } = await remote.api.oidc.get.query()
  if (config === null) throw new CommandError(notSetUp)
  const mappings = await change(config.mappings, remote)
  if (mappings.length > identityLimits.mappings)
    throw new CommandError(`Single sign-on can have at most ${identityLimits.mappings} mappings.`)
  const status = await remote.api.oidc.set.mutate({ version, config: { ...config, mappings } })
  if (flags.json) return printJson(status)
  await printMappings(remote, mappings)
  print('\nSaved. Accounts change at their next sign-in.')
}

export async function printMappings({ api }: Remote, mappings: readonly ProviderMapping[]): Promise<void> {
  const all = mappings.some(({ group }) => group) ? await allRows((page) => api.groups.list.query(page)) : []
  const names = new Map(all.map(({ id, name }) => [id, name]))
  printRows(mappings, {
    empty: 'No claim values are mapped.',
    columns: [
      { title: 'claim value', value: ({ external }) => external },
      {
        title: 'group',
        value: ({ group }) => (group === undefined ? null : (names.get(group) ?? '(deleted)')),
      },
      { title: 'role', value: ({ role }) => role ?? null },
    ],
  })
}
