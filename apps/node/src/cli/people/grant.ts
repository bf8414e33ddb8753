/** Grants: calls that an owner prepares on a terminal, and that a script makes later with the code alone. */

import { invitationMinutes } from '@holdfast/api/contract/cluster'
import { isScopeAction, scopeCommands, settingKeys, staffRoles } from '@holdfast/api/contract/grant-scopes'
import {
  type GrantCreate,
  type GrantPurpose,
  type GrantView,
  grantDays,
  grantUses,
} from '@holdfast/api/contract/grants'
import { limits } from '@holdfast/api/contract/limits'
import { type Role, roles } from '@holdfast/api/contract/policy'
import { Command } from 'commander'
import { integer, names, oneOf } from '../arguments.ts'
import { findMember } from '../cluster/common.ts'
import { dateTime, print, printJson, printRows, printSecret } from '../output.ts'
import { openRemote, provenCommand, type Remote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { findChannel, findPerson } from '../resolve.ts'
import { durationIn } from '../time-arguments.ts'
import { useGrant } from '../use-grant.ts'

/** A gateway joins as soon as it has its invitation. */
const joinMinutes = 60

type GrantFlags = RemoteFlags & Omit<GrantCreate, 'call'>

export function grantCommand(): Command {
  return new Command('grant')
    .addCommand(createCommand())
    .addCommand(remoteCommand('list').description('List grants and their usage.').action(list))
    .addCommand(
      remoteCommand('revoke')
        .description('Revoke a grant. Its code and any open invitations created with it become invalid.')
        .argument('<id>', 'grant id, as shown by holdfast grant list')
        .action(revoke),
    )
    .addCommand(
      new Command('use')
        .description(
          'Run the operation of a fixed grant, using its code instead of signing in. For settings, staff and retention grants, use --grant-file on the command itself.',
        )
        .option('--code-file <file>', 'file with the code; - reads standard input; prompts if omitted')
        .option('--json', "print the node's response as JSON")
        .action(use),
    )
}

function createCommand(): Command {
  const creating = (name: string, summary: string): Command =>
    provenCommand(remoteCommand(name))
      .description(summary)
      .option(
        '--uses <n>',
        'maximum number of uses',
        integer(grantUses.least, grantUses.most),
        grantUses.usual,
      )
      .option(
        '--days <n>',
        'validity of the grant in days',
        durationIn('d', grantDays.least, grantDays.most),
        grantDays.usual,
      )
  return new Command('create')
    .description('Let a script run a privileged operation without signing in. Only owners can create grants.')
    .addCommand(
      creating('invite', 'Create join codes for new nodes, like holdfast cluster invite.')
        .option(
          '--minutes <n>',
          'validity of each join code in minutes',
          durationIn('m', invitationMinutes.least, invitationMinutes.most),
          invitationMinutes.usual,
        )
        .action((flags: GrantFlags & { minutes: number }) =>
          create(flags, () => ({ action: 'cluster.invite', input: { minutes: flags.minutes } })),
        ),
    )
    .addCommand(
      creating('remove-node', 'Remove a member of the cluster.')
        .argument('<node>', 'member name or id')
        .action((name: string, flags: GrantFlags) =>
          create(flags, async ({ api }) => {
            const { nodeId } = findMember(await api.cluster.status.query(), name)
            return { action: 'cluster.remove', input: { nodeId, stolen: false } }
          }),
        ),
    )
    .addCommand(
      creating('renew-keys', 'Rotate the keys between nodes.').action((flags: GrantFlags) =>
        create(flags, () => ({ action: 'cluster.renewKeys', input: {} })),
      ),
    )
    .addCommand(
      creating('gateway', 'Let gateways join automatically, each with all channels.')
        .option('--name <name>', 'name prefix of the gateways; a number is appended', 'gateway')
        .action((flags: GrantFlags & { name: string }) =>
          create(flags, () => ({
            action: 'edges.invite',
            input: {
              name: flags.name,
              isNumbered: true,
              channels: null,
              groups: null,
              days: null,
              minutes: joinMinutes,
            },
          })),
        ),
    )
    .addCommand(
      creating('set-role', "Set a person's role.")
        .argument('<name>', 'login name or id')
        .argument('<role>', roles.join(', '), oneOf(roles))
        .action((name: string, role: Role, flags: GrantFlags) =>
          create(flags, async ({ api }) => ({
            action: 'people.setRole',
            input: { id: (await findPerson(api, name)).id, role },
          })),
        ),
    )
    .addCommand(
      creating('erase', 'Erase a person.')
        .argument('<name>', 'login name or id')
        .action((name: string, flags: GrantFlags) =>
          create(flags, async ({ api }) => ({
            action: 'people.erase',
            input: { id: (await findPerson(api, name)).id },
          })),
        ),
    )
    .addCommand(
      creating('settings', 'Change the named settings to any value, with holdfast settings set --grant-file.')
        .argument('<settings...>', settingKeys.join(', '), someOf(settingKeys))
        .action((keys: (typeof settingKeys)[number][], flags: GrantFlags) =>
          create(flags, () => ({ action: 'scope.settings', input: { keys } })),
        ),
    )
    .addCommand(
      creating(
        'staff',
        'Add people and change roles, among the named roles and member, with holdfast person add or set-role --grant-file.',
      )
        .argument('<roles...>', staffRoles.join(', '), someOf(staffRoles))
        .action((covered: (typeof staffRoles)[number][], flags: GrantFlags) =>
          create(flags, () => ({ action: 'scope.staff', input: { roles: covered } })),
        ),
    )
    .addCommand(
      creating('retention', 'Set the retention of channels, with holdfast channel set --grant-file.')
        .argument('[channels...]', 'channel names or ids; default: all except direct conversations')
        .requiredOption(
          '--min-days <days>',
          'the shortest retention that the script may set',
          durationIn('d', 1, limits.retentionDaysMax),
        )
        .action((named: string[], flags: GrantFlags & { minDays: number }) =>
          create(flags, async ({ api }) => {
            const ids: string[] = []
            for (const name of named) ids.push((await findChannel(api, name, { all: true })).id)
            const channels = ids.length === 0 ? null : ids
            return { action: 'scope.retention', input: { channels, minDays: flags.minDays } }
          }),
        ),
    )
}

/** Parses a variadic argument whose values may also be separated by commas. */
const someOf =
  <T extends string>(choices: readonly T[]) =>
  (text: string, before: readonly T[] = []): T[] => [...new Set(names(text, before).map(oneOf(choices)))]

async function create(
  flags: GrantFlags,
  callOf: (remote: Remote) => GrantPurpose | Promise<GrantPurpose>,
): Promise<void> {
  await using remote = await openRemote(flags)
  const { uses, days } = flags
  const made = await remote.api.grants.create.mutate({ call: await callOf(remote), uses, days })
  if (flags.json) return printJson(made)
  const { id, action, title, expiresAt } = made.grant
  const commands = isScopeAction(action) ? scopeCommands[action] : ['holdfast grant use --code-file FILE']
  printSecret(made.code, {
    before: `${title}: ${times(uses)} until ${dateTime(expiresAt)}, by anyone who has this code:`,
    after: [
      action === 'edges.invite'
        ? 'Store it in a file that only the gateways can read, and set their gatewayCodeFile to that file.'
        : `Store it in a file that only the script can read:  ${commands.join('  or  ')}`,
      `To revoke it: holdfast grant revoke ${id}`,
    ],
  })
}

const times = (n: number): string => (n === 1 ? 'once' : `${n} times`)

async function list(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  printRows<GrantView>(await remote.api.grants.list.query(), {
    json: flags.json,
    empty: 'There are no grants. Create one: holdfast grant create',
    columns: [
      { title: 'id', value: (row) => row.id },
      { title: 'operation', value: (row) => row.title },
      { title: 'created by', value: (row) => row.createdBy },
      { title: 'used', value: (row) => `${row.used} of ${row.uses}`, right: true },
      {
        title: 'open invitations',
        value: (row) => (row.invitations === 0 ? '' : String(row.invitations)),
        right: true,
      },
      { title: 'last used', value: (row) => (row.usedAt === null ? '' : dateTime(row.usedAt)) },
      { title: 'expires', value: (row) => dateTime(row.expiresAt) },
    ],
  })
}

async function revoke(id: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  await remote.api.grants.revoke.mutate({ id })
  if (flags.json) printJson({ id, revoked: true })
  else print(`Revoked grant ${id}.`)
}

async function use({ codeFile, json }: { codeFile?: string; json?: boolean }): Promise<void> {
  const answer = await useGrant(codeFile)
  if (json) return printJson(answer ?? null)
  // An invitation is what its code says.
  const invitation = (answer as { code?: unknown } | null)?.code
  print(typeof invitation === 'string' ? invitation : 'Done.')
}
