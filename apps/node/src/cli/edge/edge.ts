import { isDeepStrictEqual } from 'node:util'
import {
  type EdgeCost,
  type EdgeView,
  edgeInvitationMinutes,
  type FormerEdgeView,
  lineClasses,
} from '@holdfast/api/contract/edges'
import { limits } from '@holdfast/api/contract/limits'
import { Command, Option } from 'commander'
import { integer, names } from '../arguments.ts'
import { CommandError } from '../errors.ts'
import { age, bytes, count, dateTime, note, print, printJson, printRows, printSecret } from '../output.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'
import { findChannel, findGroup, idsIn } from '../resolve.ts'
import { ask } from '../secrets.ts'
import { durationIn, moment } from '../time-arguments.ts'
import { joinEdgeCommand } from './join.ts'
import { pathsCommand } from './paths.ts'
import { usersCommand } from './users.ts'

export function edgeCommand(): Command {
  return new Command('edge')
    .addCommand(
      provenCommand(remoteCommand('invite'))
        .description('Create a single-use join code for an edge node.')
        .argument('<name>', 'name of the edge node, such as the name of its site')
        .option('--channels <names>', 'channels to replicate, separated by commas; default: all', names)
        .option('--groups <names>', 'groups at the site: the channels of their members are replicated', names)
        .option(
          '--days <n>',
          'days of channel history to backfill; default: all',
          durationIn('d', 1, limits.retentionDaysMax),
        )
        .addOption(
          new Option(
            '--relay',
            'invite a relay, which only forwards connections from clients that cannot reach the core',
          ).conflicts(['channels', 'groups', 'days']),
        )
        .option(
          '--minutes <n>',
          'validity of the code in minutes',
          durationIn('m', edgeInvitationMinutes.least, edgeInvitationMinutes.most),
          edgeInvitationMinutes.usual,
        )
        .addHelpText(
          'after',
          '\nThe code gives a node access to the messages in these channels, so treat it like a password. It is shown only once.',
        )
        .action(invite),
    )
    .addCommand(
      remoteCommand('list')
        .description('List the edge nodes.')
        .option('--removed', 'list removed edge nodes, and when any were lost')
        .action((flags: RemoteFlags & { removed?: true }) => (flags.removed ? listRemoved : list)(flags)),
    )
    .addCommand(
      remoteCommand('status')
        .description('Show the status of an edge node.')
        .argument('<name>', 'edge node name or id')
        .action(status),
    )
    .addCommand(
      remoteCommand('link')
        .alias('line')
        .description(
          'Set the bandwidth limit and quotas of the link to an edge node. Without options, show them.',
        )
        .argument('<name>', 'edge node name or id')
        .option(
          '--speed <kbit/s>',
          `bandwidth limit of the link, or ${noBound} to measure it automatically`,
          bound,
        )
        .option(
          '--text <KB>',
          `hourly quota for messages and API calls, in each direction, or ${noBound}`,
          bound,
        )
        .option(
          '--marks <KB>',
          `hourly quota for delivery and read receipts and presence, or ${noBound}`,
          bound,
        )
        .option('--files <KB>', `hourly quota for files, or ${noBound}`, bound)
        .addHelpText(
          'after',
          '\nTraffic is always sent in order of priority. When the text quota is exhausted, urgent messages are still sent and others are queued. Quotas count the last 60 minutes. Each user may use only part of the text quota.',
        )
        .action(line),
    )
    .addCommand(usersCommand())
    .addCommand(pathsCommand())
    .addCommand(
      provenCommand(remoteCommand('remove'))
        .description('Permanently remove an edge node and revoke its key immediately.')
        .argument('<name>', 'edge node name or id')
        .option(
          '--lost',
          'the node may be stolen: revoke the sessions, pagers and tokens used through it, and flag the messages sent through it since it was lost',
        )
        .addOption(
          new Option(
            '--since <time>',
            `when the node was lost, or ${noBound} to flag nothing; default: its last contact before it was disconnected`,
          )
            .argParser(orNone(moment))
            .implies({ lost: true }),
        )
        .option('--yes', 'do not ask for confirmation')
        .addHelpText(
          'after',
          `
Messages sent through a lost edge node are flagged because their author cannot be verified, and each affected channel gets a notice. The default
time is the node's last contact before its link was down for more than 1 minute. Use --since if you lost control of the node earlier.
For an edge node that is already removed, --lost still ends its sessions, and --since changes which messages are flagged.`,
        )
        .action(remove),
    )
    .addCommand(joinEdgeCommand())
}

const noBound = 'none'
const most = 100_000_000

/** A number, or the word for none: commander takes null for an option without a value. */
type OrNone = number | typeof noBound
const orNone =
  (parse: (text: string) => number) =>
  (text: string): OrNone =>
    text === noBound ? noBound : parse(text)
const bound = orNone(integer(1, most))
const given = (value: OrNone): number | null => (value === noBound ? null : value)

interface InviteFlags extends RemoteFlags {
  channels?: string[]
  groups?: string[]
  days?: number
  relay?: boolean
  minutes: number
}

async function invite(name: string, flags: InviteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { api } = remote
  const scope = {
    channels: await idsIn(flags.channels, (each) => findChannel(api, each, { all: true })),
    groups: await idsIn(flags.groups, (each) => findGroup(api, each)),
    days: flags.days ?? null,
  }
  const isRelay = flags.relay === true
  // Before the code is made: it is in that one answer, and must not be lost by a failure behind it.
  const cost = isRelay ? null : await api.edges.cost.query(scope)
  const made = await api.edges.invite.mutate({ name, ...scope, isRelay, minutes: flags.minutes })
  if (flags.json) return printJson({ ...made, ...(cost && { cost }) })
  printSecret(made.code, {
    before: `The ${isRelay ? 'relay' : 'edge node'} ${name} can join with this code until ${dateTime(made.expiresAt)}:`,
    after: [
      ...(cost === null ? [] : [`Estimated traffic: ${costText(cost)}.`]),
      'Run this on the new node, while its service is stopped:',
      `  holdfast edge join --data DIR --node ${name}     (prompts for the code)`,
      'or open the new node in a browser, choose “Join a facility”, and paste the code there.',
      `To revoke the invitation: holdfast edge remove ${name}`,
    ],
  })
}

async function list(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  printRows<EdgeView>(await remote.api.edges.list.query(), {
    json: flags.json,
    empty: 'There are no edge nodes. Invite one: holdfast edge invite NAME',
    columns: [
      { title: 'name', value: (row) => row.name },
      { title: 'state', value: stateOf },
      { title: 'core node', value: (row) => row.node ?? '' },
      { title: 'channels', value: scopeText },
      { title: 'version', value: (row) => row.version },
    ],
  })
}

async function listRemoved(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  printRows<FormerEdgeView>(await remote.api.edges.former.query(), {
    json: flags.json,
    empty: 'No edge nodes have been removed.',
    columns: [
      { title: 'name', value: (row) => row.name },
      { title: 'removed', value: (row) => dateTime(row.removedAt) },
      { title: 'lost since', value: (row) => (row.lostAt === null ? '' : dateTime(row.lostAt)) },
    ],
  })
}

/** The channels that an edge node gets. */
function scopeText({ isRelay, channels, groups }: EdgeView): string {
  if (isRelay) return 'none (relay)'
  if (channels === null && groups === null) return 'all'
  return [...(channels ?? []), ...(groups ?? []).map((name) => `channels of ${name}`)].join(', ')
}

const costText = ({ firstBytes, dayBytes }: EdgeCost): string =>
  `about ${bytes(firstBytes)} initially and ${bytes(dayBytes)} per day, based on the last 7 days, excluding files`

const stateOf = ({ state, since, expiresAt }: EdgeView): string => {
  if (state === 'invited')
    return expiresAt > Date.now() ? `invited until ${dateTime(expiresAt)}` : 'never joined'
  if (since === null) return 'has not connected yet'
  return `${state === 'cut' ? 'disconnected' : state} for ${age(since)}`
}

async function status(reference: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const edge = findEdge(await remote.api.edges.list.query(), reference)
  const cost = await remote.api.edges.cost.query({ id: edge.id })
  if (flags.json) return printJson({ ...edge, cost })
  print(`${edge.name}: ${stateOf(edge)}`)
  if (edge.node !== null) print(`core node: ${edge.node}`)
  if (edge.remote !== '') print(`address:   ${edge.remote}`)
  if (edge.version !== '') print(`version:   ${edge.version}`)
  print(`channels:  ${scopeText(edge)}${edge.days === null ? '' : `, ${count(edge.days, 'day')} of history`}`)
  if (!edge.isRelay) for (const fact of [`traffic:   ${costText(cost)}`, ...lineFacts(edge)]) print(fact)
  print(`invited:   ${dateTime(edge.createdAt)} by ${edge.createdBy}`)
  if (edge.joinedAt !== null) print(`joined:    ${dateTime(edge.joinedAt)}`)
}

/** What its line may carry, and has carried within the last hour. */
const lineFacts = ({ line: { kbits, hourlyKb }, sent }: EdgeView): string[] => [
  `speed:     ${kbits === null ? 'automatic' : `${kbits} kbit/s`}`,
  ...lineClasses.map((kind) => {
    const allowed = kind === 'urgent' ? null : hourlyKb[kind]
    const facts = [
      ...(sent === null ? [] : [`${bytes(sent[kind])} sent in the last hour`]),
      ...(allowed === null ? [] : [`quota ${bytes(allowed * 1024)} per hour each way`]),
    ]
    return `${`${kind}:`.padEnd(10)} ${facts.join(', ') || 'no quota'}`
  }),
]

type LineFlags = RemoteFlags & Partial<Record<'speed' | 'text' | 'marks' | 'files', OrNone>>

async function line(reference: string, flags: LineFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const edge = findEdge(await remote.api.edges.list.query(), reference)
  const { kbits, hourlyKb } = edge.line
  const now = (value: OrNone | undefined, before: number | null) =>
    value === undefined ? before : given(value)
  const changed = {
    kbits: now(flags.speed, kbits),
    hourlyKb: {
      text: now(flags.text, hourlyKb.text),
      marks: now(flags.marks, hourlyKb.marks),
      files: now(flags.files, hourlyKb.files),
    },
  }
  if (!isDeepStrictEqual(changed, edge.line))
    await remote.api.edges.line.mutate({ id: edge.id, line: changed })
  if (flags.json) return printJson(changed)
  for (const fact of lineFacts({ ...edge, line: changed })) print(fact)
}

interface RemoveFlags extends RemoteFlags {
  lost?: boolean
  since?: OrNone
  yes?: boolean
}

async function remove(reference: string, flags: RemoveFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { edges } = remote.api
  const { lost: isLost = false } = flags
  const since = flags.since === undefined ? undefined : given(flags.since)
  const known = await edges.list.query()
  // The newest one of that name.
  const former = isLost && !known.some(isNamed(reference)) ? await edges.former.query() : []
  const edge = former.find(isNamed(reference)) ?? findEdge(known, reference)
  const isRemoved = 'removedAt' in edge
  if (!flags.yes && !isRemoved) {
    if (!process.stdin.isTTY)
      throw new CommandError(
        `Once removed, ${edge.name} would have to join again. Use --yes to remove it without confirmation.`,
      )
    note(
      'Messages still queued on this edge node stay there until a courier returns them to their senders as undelivered.',
    )
    if ((await ask(`Remove it? Type the name ${edge.name}: `)).trim() !== edge.name)
      throw new CommandError('The name does not match. Nothing was changed.')
  }
  const { marked } = await edges.remove.mutate({ id: edge.id, isLost, ...(since !== undefined && { since }) })
  if (flags.json) return printJson({ id: edge.id, removed: true, ...(isLost && { marked }) })
  if (!isRemoved) print(`Removed ${edge.name} and revoked its key.`)
  if (!isLost) return
  const from = since === undefined ? edge.trustedAt : since
  print(
    from === null
      ? `No messages are flagged for ${edge.name}.`
      : `Flagged ${count(marked, 'message')} sent through it since ${dateTime(from)}.`,
  )
}

const isNamed =
  (reference: string) =>
  ({ id, name }: { id: string; name: string }): boolean =>
    id === reference || name === reference

/** @throws CommandError */
function findEdge(edges: readonly EdgeView[], reference: string): EdgeView {
  const found = edges.find(isNamed(reference))
  if (found !== undefined) return found
  const known = edges.map(({ name }) => name).join(', ') || 'none'
  throw new CommandError(`There is no edge node called ${reference}. Edge nodes: ${known}.`)
}
