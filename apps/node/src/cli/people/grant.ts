/** Grants: calls that an owner prepares on a terminal, and that a script makes later with the code alone. */
import { invitationMinutes } from '@holdfast/api/contract/cluster'
import {
  type GrantCreate,
  type GrantedCall,
  type GrantView,
  grantDays,
  grantUses,
} from '@holdfast/api/contract/grants'
import { type Role, roles } from '@holdfast/api/contract/policy'
import { Command } from 'commander'
import { integer, oneOf } from '../arguments.ts'
import { findMember } from '../cluster/common.ts'
import { dateTime, print, printJson, printRows, printSecret } from '../output.ts'
import { openRemote, provenCommand, type Remote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { findPerson } from '../resolve.ts'
import { readPassword } from '../secrets.ts'

/** A gateway joins as soon as it has its invitation. */
const joinMinutes = 60

type GrantFlags = RemoteFlags & Omit<GrantCreate, 'call'>

export function grantCommand(): Command {
  return new Command('grant')
    .addCommand(createCommand())
    .addCommand(remoteCommand('list').description('List grants, and what became of them.').action(list))
    .addCommand(
      remoteCommand('revoke')
        .description(
          'Revoke a grant: its code is of no use any more, nor are open invitations that were made with it.',
        )
        .argument('<id>', 'as holdfast grant list shows it')
        .action(revoke),
    )
    .addCommand(
      new Command('use')
        .description('Do what a grant allows. Needs its code, and no login.')
        .option('--code-file <file>', 'file with the code; - reads standard input; asked for without it')
        .option('--json', 'print what the node answers, as JSON')
        .action(use),
    )
}

function createCommand(): Command {
  const creating = (name: string, summary: string): Command =>
    provenCommand(remoteCommand(name))
      .description(summary)
      .option('--uses <n>', 'how often', integer(grantUses.least, grantUses.most), grantUses.usual)
      .option('--days <n>', 'for how long', integer(grantDays.least, grantDays.most), grantDays.usual)
  return new Command('create')
    .description('Let a script do one thing without a person, so many times. Only owners can.')
    .addCommand(
      creating('invite', 'Make codes for new nodes, as holdfast cluster invite does.')
        .option(
          '--minutes <n>',
          'how long each of them is valid',
          integer(invitationMinutes.least, invitationMinutes.most),
          invitationMinutes.usual,
        )
        .action((flags: GrantFlags & { minutes: number }) =>
          create(flags, () => ({ action: 'cluster.invite', input: { minutes: flags.minutes } })),
        ),
    )
    .addCommand(
      creating('remove-node', 'Remove a member of the cluster.')
        .argument('<node>', 'a member by name or id')
        .action((name: string, flags: GrantFlags) =>
          create(flags, async ({ api }) => {
            const { nodeId } = findMember(await api.cluster.status.query(), name)
            return { action: 'cluster.remove', input: { nodeId, stolen: false } }
          }),
        ),
    )
    .addCommand(
      creating('renew-keys', 'Replace the keys between the nodes.').action((flags: GrantFlags) =>
        create(flags, () => ({ action: 'cluster.renewKeys', input: {} })),
      ),
    )
    .addCommand(
      creating('gateway', 'Let gateways join by themselves, each with all channels.')
        .option('--name <name>', 'what they are called, each with a number behind it', 'gateway')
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
      creating('set-role', 'Give a person a role.')
        .argument('<name>', 'a person by name or id')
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
        .argument('<name>', 'a person by name or id')
        .action((name: string, flags: GrantFlags) =>
          create(flags, async ({ api }) => ({
            action: 'people.erase',
            input: { id: (await findPerson(api, name)).id },
          })),
        ),
    )
}

async function create(
  flags: GrantFlags,
  callOf: (remote: Remote) => GrantedCall | Promise<GrantedCall>,
): Promise<void> {
  await using remote = await openRemote(flags)
  const { uses, days } = flags
  const made = await remote.api.grants.create.mutate({ call: await callOf(remote), uses, days })
  if (flags.json) return printJson(made)
  const { id, title, expiresAt } = made.grant
  printSecret(made.code, {
    before: `${title}: ${times(uses)} until ${dateTime(expiresAt)}, by anyone who has this code:`,
    after: [
      made.grant.action === 'edges.invite'
        ? 'Keep it in a file that only the gateways can read, and name it in their setting gatewayCodeFile.'
        : 'Keep it in a file that only the script can read:  holdfast grant use --code-file FILE',
      `To revoke it: holdfast grant revoke ${id}`,
    ],
  })
}

const times = (n: number): string => (n === 1 ? 'once' : `${n} times`)

async function list(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  printRows<GrantView>(await remote.api.grants.list.query(), {
    json: flags.json,
    empty: 'There is no grant. Make one: holdfast grant create',
    columns: [
      { title: 'id', value: (row) => row.id },
      { title: 'what', value: (row) => row.title },
      { title: 'by', value: (row) => row.createdBy },
      { title: 'used', value: (row) => `${row.used} of ${row.uses}`, right: true },
      {
        title: 'open invitations',
        value: (row) => (row.invitations === 0 ? '' : String(row.invitations)),
        right: true,
      },
      { title: 'last', value: (row) => (row.usedAt === null ? '' : dateTime(row.usedAt)) },
      { title: 'until', value: (row) => dateTime(row.expiresAt) },
    ],
  })
}

async function revoke(id: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  await remote.api.grants.revoke.mutate({ id })
  if (flags.json) printJson({ id, revoked: true })
  else print(`The grant ${id} is revoked.`)
}

async function use({ codeFile, json }: { codeFile?: string; json?: boolean }): Promise<void> {
  const text = await readPassword({
    file: codeFile,
    flag: '--code-file',
    prompt: 'Code of the grant: ',
    what: 'code',
  })
  const [{ decodeGrantCode }, { askFacility }] = await Promise.all([
    import('../../cluster/join-code.ts'),
    import('../../cluster/ask-facility.ts'),
  ])
  const code = decodeGrantCode(text)
  const answer = await askFacility(code, ({ grants }) => grants.use.mutate({ secret: code.secret }))
  if (json) return printJson(answer ?? null)
  // An invitation is what its code says.
  const invitation = (answer as { code?: unknown } | null)?.code
  print(typeof invitation === 'string' ? invitation : 'Done.')
}
