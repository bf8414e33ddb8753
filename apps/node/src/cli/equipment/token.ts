/** `holdfast token`. `holdfast equipment` has the same commands for sources. */

import { nameSchema } from '@holdfast/api/contract/names'
import { type Ability, abilities } from '@holdfast/api/contract/policy'
import { type NewToken, type ProgramView, tokenLifeMs, tokenOverlapMs } from '@holdfast/api/contract/tokens'
import { Command, InvalidArgumentError, Option } from 'commander'
import { matching, names } from '../arguments.ts'
import { age, count, dateTime, print, printJson, printRows, printSecret } from '../output.ts'
import { ownerText } from '../people/ownership.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'
import { duration } from '../time-arguments.ts'
import {
  type AlarmRuleFlags,
  alarmRuleCommand,
  alarmRuleOf,
  alarmRuleText,
  withAlarmRuleFlags,
} from './alarm-rule.ts'
import {
  expectEveryOption,
  type HeartbeatFlags,
  heartbeatCommand,
  heartbeatOutput,
  heartbeatText,
} from './heartbeat.ts'
import { snmpUserCommand } from './snmp-user.ts'

/** What says where and for how long a new token is good. */
export interface TokenFlags extends RemoteFlags {
  from?: string[]
  expires?: number
}

/** How a source's input is read. */
export interface InputFlags {
  log?: boolean
  encoding?: string
}

export interface CreateFlags extends TokenFlags, AlarmRuleFlags, HeartbeatFlags, InputFlags {
  displayName?: string
}

export const tokenCommand = (): Command =>
  new Command('token')
    .addCommand(
      creating('create', 'Add a program and create its token.')
        .argument('<name>', 'login name of the program', matching(nameSchema))
        .requiredOption('--channels <names>', 'channels to add the program to, separated by commas', names)
        .requiredOption(
          '--can <what>',
          `permissions in those channels, separated by commas: ${abilities.join(', ')}`,
          abilityList,
        )
        .addHelpText('after', '\nThe token is shown only once. It gives access to these channels only.')
        .action(create),
    )
    .addCommand(listCommand())
    .addCommand(rotateCommand())
    .addCommand(revokeCommand())
    .addCommand(snmpUserCommand())
    .addCommand(alarmRuleCommand())
    .addCommand(heartbeatCommand())

export const listCommand = (): Command =>
  remoteCommand('list').description('List sources and other programs, with their tokens.').action(list)

export const rotateCommand = (): Command =>
  withLife(provenCommand(remoteCommand('rotate')))
    .description('Create a new token for a program. Previous tokens stay valid for an overlap period.')
    .argument('<name>', 'name of the program')
    .addOption(
      new Option('--overlap <time>', 'how long previous tokens stay valid; 0h expires them immediately')
        .argParser(duration(tokenOverlapMs.most, 0))
        .default(tokenOverlapMs.usual, `${tokenOverlapMs.usual / 86_400_000}d`),
    )
    .action(rotate)

export const revokeCommand = (): Command =>
  remoteCommand('revoke')
    .description('Revoke the tokens of a program: its connections close immediately.')
    .argument('<name>', 'name of the program')
    .option('--token <id>', 'revoke only this token, by the id from holdfast token list --json')
    .action(revoke)

export const withInputFlags = (command: Command): Command =>
  command
    .option('--log', 'the sender is a log: ignore its syslog below warning, unless a rule matches it')
    .option(
      '--encoding <name>',
      'encoding of input that declares none, such as windows-1252; utf-8 unless set',
    )

/** A command that creates a program which may post. */
export const creating = (name: string, summary: string): Command =>
  withInputFlags(withAlarmRuleFlags(makingToken(name, summary)))
    .option('--display-name <name>', 'display name')
    .addOption(expectEveryOption())

/** The settings of a new program. @throws UsageError */
export const settingsOf = (flags: CreateFlags) => ({
  ...madeFor(flags),
  displayName: flags.displayName,
  alarmRule: alarmRuleOf(flags) ?? undefined,
  expectEveryMs: flags.expectEvery,
  isLog: flags.log,
  encoding: flags.encoding,
})

export const channelsOf = (references: readonly string[]): string[] =>
  references.map((each) => each.replace(/^#/, ''))

const withLife = (command: Command): Command =>
  command.option(
    '--expires <time>',
    'lifetime of the token, such as 90d or 1y; default: valid until revoked',
    duration(tokenLifeMs.most, tokenLifeMs.least),
  )

export const makingToken = (name: string, summary: string): Command =>
  withLife(provenCommand(remoteCommand(name)))
    .description(summary)
    .option(
      '--from <networks>',
      'accept the token only from these networks, such as 10.0.1.0/24, separated by commas',
      names,
    )

/** What the flags say of a new token. */
export const madeFor = ({ from, expires }: TokenFlags) => ({
  networks: from ?? [],
  lifeMs: expires ?? null,
})

function abilityList(text: string): Ability[] {
  const chosen = names(text)
  const known = abilities.filter((ability) => chosen.includes(ability))
  if (known.length > 0 && known.length === new Set(chosen).size) return known
  throw new InvalidArgumentError(`Enter one or more of ${abilities.join(', ')}, separated by commas.`)
}

async function create(
  name: string,
  flags: CreateFlags & { channels: string[]; can: Ability[] },
): Promise<void> {
  const program = { name, can: flags.can, channels: channelsOf(flags.channels), ...settingsOf(flags) }
  await using remote = await openRemote(flags)
  const made = await remote.api.tokens.create.mutate(program)
  const { fields, notes } = await heartbeatOutput(remote, made)
  show({ ...made, ...fields }, flags, notes)
}

async function rotate(
  name: string,
  flags: RemoteFlags & { expires?: number; overlap: number },
): Promise<void> {
  await using remote = await openRemote(flags)
  const lifeMs = flags.expires ?? null
  const made = await remote.api.tokens.rotate.mutate({ program: name, lifeMs, overlapMs: flags.overlap })
  const previous = previousTokens(made.program)
  const overlap =
    previous.length === 0
      ? ['No previous token is valid any more.']
      : previous.map(
          ({ id, until }) =>
            `The previous token stays valid until ${until}. To end it now: holdfast token revoke ${made.program.name} --token ${id}`,
        )
  const { fields, notes } = await heartbeatOutput(remote, made)
  show({ ...made, ...fields }, flags, [...overlap, ...notes])
}

const previousTokens = ({ tokens }: ProgramView) =>
  tokens
    .slice(1)
    .filter(({ expiresAt }) => expiresAt === null || expiresAt > Date.now())
    .map(({ id, expiresAt }) => ({ id, until: expiresAt === null ? 'revoked' : dateTime(expiresAt) }))

function show(
  made: NewToken & { heartbeatUrl?: string },
  { json }: RemoteFlags,
  notes: readonly string[] = [],
): void {
  if (json) {
    printJson(made)
    return
  }
  const { name, can, channels, tokens } = made.program
  const until = tokens[0]?.expiresAt ?? null
  const what = can.map((ability) => (ability === 'device' ? 'send as a device' : ability))
  const channelNames = channels.map(channelText).join(', ')
  const end = until === null ? 'until the token is revoked' : `until ${dateTime(until)}`
  printSecret(made.token, {
    before: `${name} may ${what.join(' and ')} in ${channelNames}\n${end}. The token is shown only once:`,
    after: ['Store it in a file that only the program can read.', ...notes],
  })
}

export const channelText = ({ name, isUnassigned }: ProgramView['channels'][number]): string =>
  isUnassigned ? `${name} (not assigned)` : name

async function list(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  printRows<ProgramView>(await remote.api.tokens.list.query(), {
    json: flags.json,
    empty: 'There are no programs with tokens. Add one: holdfast token create',
    columns: [
      { title: 'name', value: (row) => row.name },
      { title: 'permissions', value: (row) => row.can.join(', ') },
      {
        title: 'channels',
        value: (row) => row.channels.map(channelText).join(', '),
      },
      { title: 'networks', value: (row) => row.networks.join(', ') },
      { title: 'webhook host', value: (row) => row.pushTo },
      { title: 'queued', value: (row) => (row.pushTo === null ? '' : row.waiting), right: true },
      { title: 'tokens', value: (row) => row.tokens.length, right: true },
      {
        title: 'last used',
        value: (row) => (row.isBuiltIn && row.tokens.length === 0 ? '' : age(lastUse(row))),
        right: true,
      },
      { title: 'expires', value: endOf },
      {
        title: 'previous tokens expire',
        value: (row) =>
          previousTokens(row)
            .map(({ until }) => until)
            .join(', '),
      },
      { title: 'SNMPv3 user', value: (row) => row.snmpUser?.name ?? null },
      { title: 'alarm rule', value: (row) => (row.alarmRule ? alarmRuleText(row.alarmRule) : null) },
      { title: 'heartbeat', value: (row) => (row.heartbeat ? heartbeatText(row.heartbeat) : null) },
      { title: 'last beat', value: (row) => (row.heartbeat ? age(row.heartbeat.lastBeatAt) : null) },
      { title: 'owner', value: ownerText },
    ],
  })
}

export const lastUse = ({ tokens }: ProgramView): number | null =>
  Math.max(0, ...tokens.map(({ usedAt }) => usedAt ?? 0)) || null

export function endOf({ tokens, status, isBuiltIn }: ProgramView): string {
  const [newest] = tokens
  if (status !== 'active') return status
  if (newest === undefined) return isBuiltIn ? 'built in' : 'revoked'
  if (newest.expiresAt === null) return ''
  return `${dateTime(newest.expiresAt)}${newest.expiresAt <= Date.now() ? ' (expired)' : ''}`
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
  print(`${program.name} has ${left === 0 ? 'no tokens left' : `${count(left, 'token')} left`}.`)
}
