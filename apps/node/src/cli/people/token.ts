/** Tokens, by which programs come in. */
import { nameSchema } from '@holdfast/api/contract/names'
import { type Ability, abilities } from '@holdfast/api/contract/policy'
import { type NewToken, type ProgramView, tokenLifeMs, tokenOverlapMs } from '@holdfast/api/contract/tokens'
import { Command, InvalidArgumentError } from 'commander'
import { duration, matching, names } from '../arguments.ts'
import { age, count, dateTime, print, printJson, printRows, printSecret } from '../output.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'
import { snmpUserCommand } from './token-snmp-user.ts'

/** What says where and for how long a new token is good. */
export interface TokenFlags extends RemoteFlags {
  from?: string[]
  expires?: number
}

export function tokenCommand(): Command {
  return new Command('token')
    .addCommand(
      makingToken('create', 'Add a program and make its token.')
        .argument('<name>', 'login name of the program', matching(nameSchema))
        .requiredOption('--channels <names>', 'the channels that it is put into, separated by commas', names)
        .requiredOption(
          '--can <what>',
          `what it may do there: ${abilities.join(', ')}; several separated by commas`,
          abilityList,
        )
        .option('--display-name <name>', 'name as people see it')
        .addHelpText('after', '\nThe token is shown once. It opens these channels and nothing else.')
        .action(create),
    )
    .addCommand(remoteCommand('list').description('List programs and their tokens.').action(list))
    .addCommand(
      withLife(provenCommand(remoteCommand('rotate')))
        .description('Make another token for a program; those of before stay good for a while.')
        .argument('<name>', 'the program')
        .option(
          '--overlap <time>',
          'for how long: 0h ends them at once',
          duration(0, tokenOverlapMs.most),
          tokenOverlapMs.usual,
        )
        .action(rotate),
    )
    .addCommand(
      remoteCommand('revoke')
        .description('Revoke the tokens of a program: its connections end at once.')
        .argument('<name>', 'the program')
        .option('--token <id>', 'only this one, as holdfast token list --json shows it')
        .action(revoke),
    )
    .addCommand(snmpUserCommand())
}

const withLife = (command: Command): Command =>
  command.option(
    '--expires <time>',
    'when the token ends, such as 90d or 1y; without it when it is revoked',
    duration(tokenLifeMs.least, tokenLifeMs.most),
  )

export const makingToken = (name: string, summary: string): Command =>
  withLife(provenCommand(remoteCommand(name)))
    .description(summary)
    .option('--from <networks>', 'only from these, such as 10.0.1.0/24, separated by commas', names)

/** What the flags say of a new token. */
export const madeFor = ({ from, expires }: TokenFlags) => ({
  networks: from ?? [],
  lifeMs: expires ?? null,
})

function abilityList(text: string): Ability[] {
  const chosen = names(text)
  const known = abilities.filter((ability) => chosen.includes(ability))
  if (known.length > 0 && known.length === new Set(chosen).size) return known
  throw new InvalidArgumentError(`Write ${abilities.join(', ')}; several separated by commas.`)
}

async function create(
  name: string,
  flags: TokenFlags & { channels: string[]; can: Ability[]; displayName?: string },
): Promise<void> {
  await using remote = await openRemote(flags)
  const { can, displayName } = flags
  const channels = flags.channels.map((channel) => channel.replace(/^#/, ''))
  const made = await remote.api.tokens.create.mutate({
    name,
    can,
    channels,
    ...madeFor(flags),
    ...(displayName !== undefined && { displayName }),
  })
  show(made, flags)
}

async function rotate(
  name: string,
  flags: RemoteFlags & { expires?: number; overlap: number },
): Promise<void> {
  await using remote = await openRemote(flags)
  const lifeMs = flags.expires ?? null
  show(await remote.api.tokens.rotate.mutate({ program: name, lifeMs, overlapMs: flags.overlap }), flags)
}

function show(made: NewToken, { json }: RemoteFlags): void {
  if (json) {
    printJson(made)
    return
  }
  const { name, can, channels, tokens } = made.program
  const until = tokens[0]?.expiresAt ?? null
  const what = can.map((ability) => (ability === 'device' ? 'send as a device' : ability))
  const places = channels.map((channel) => channel.name).join(', ')
  const end = until === null ? 'until the token is revoked' : `until ${dateTime(until)}`
  printSecret(made.token, {
    before: `${name} may ${what.join(' and ')} in ${places}\n${end}. The token is shown only now:`,
    after: ['Keep it in a file that only the program can read.'],
  })
}

async function list(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  printRows<ProgramView>(await remote.api.tokens.list.query(), {
    json: flags.json,
    empty: 'There is no program with tokens. Add one: holdfast token create',
    columns: [
      { title: 'name', value: (row) => row.name },
      { title: 'may', value: (row) => row.can.join(', ') },
      { title: 'in', value: (row) => row.channels.map(({ name }) => name).join(', ') },
      { title: 'from', value: (row) => row.networks.join(', ') },
      { title: 'sent to', value: (row) => row.pushTo },
      { title: 'waiting', value: (row) => (row.pushTo === null ? '' : row.waiting), right: true },
      { title: 'tokens', value: (row) => row.tokens.length, right: true },
      { title: 'used', value: (row) => age(lastUse(row)), right: true },
      { title: 'until', value: endOf },
      { title: 'SNMPv3 user', value: (row) => row.snmpUser?.name ?? null },
    ],
  })
}

const lastUse = ({ tokens }: ProgramView): number | null =>
  Math.max(0, ...tokens.map(({ usedAt }) => usedAt ?? 0)) || null

function endOf({ tokens, status }: ProgramView): string {
  const [newest] = tokens
  if (status !== 'active') return status
  if (newest === undefined) return 'revoked'
  return newest.expiresAt === null ? '' : dateTime(newest.expiresAt)
}

async function revoke(name: string, flags: RemoteFlags & { token?: string }): Promise<void> {
  await using remote = await openRemote(flags)
  const { token } = flags
  const program = await remote.api.tokens.revoke.mutate({
    program: name,
    ...(token !== undefined && { token }),
  })
  if (flags.json) return printJson(program)
  const left = program.tokens.length
  print(`${program.name} has ${left === 0 ? 'no token any more' : `${count(left, 'token')} left`}.`)
}
