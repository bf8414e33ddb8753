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
import { integer, moment, names } from '../arguments.ts'
import { CommandError } from '../errors.ts'
import { age, bytes, count, dateTime, note, print, printJson, printRows, printSecret } from '../output.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'
import { findChannel, findGroup, idsIn } from '../resolve.ts'
import { ask } from '../secrets.ts'
import { joinEdgeCommand } from './join.ts'
import { pathsCommand } from './paths.ts'

export function edgeCommand(): Command {
  return new Command('edge')
    .addCommand(
      provenCommand(remoteCommand('invite'))
        .description('Create a code that lets one edge node join, once.')
        .argument('<name>', 'name of the edge node, such as that of its site')
        .option('--channels <names>', 'channels that it gets, with commas between; default: all', names)
        .option(
          '--groups <names>',
          'groups whose people are there: it gets the channels that these are in',
          names,
        )
        .option(
          '--days <n>',
          "days of a channel's past that it gets at first; default: all",
          integer(1, limits.retentionDaysMax),
        )
        .addOption(
          new Option(
            '--relay',
            'it only hands on connections to home, for clients that cannot reach it',
          ).conflicts(['channels', 'groups', 'days']),
        )
        .option(
          '--minutes <n>',
          'how long the code is valid',
          integer(edgeInvitationMinutes.least, edgeInvitationMinutes.most),
          edgeInvitationMinutes.usual,
        )
        .addHelpText(
          'after',
          '\nThe code lets a node have messages of these channels: treat it like a password. It is shown only once.',
        )
        .action(invite),
    )
    .addCommand(
      remoteCommand('list')
        .description('List the edge nodes.')
        .option('--removed', 'list those that were removed, and since when they were lost')
        .action((flags: RemoteFlags & { removed?: true }) => (flags.removed ? listRemoved : list)(flags)),
    )
    .addCommand(
      remoteCommand('status')
        .description('Show one edge node.')
        .argument('<name>', 'an edge node by name or id')
        .action(status),
    )
    .addCommand(
      remoteCommand('line')
        .description('Say what the line to an edge node carries; without options, show it.')
        .argument('<name>', 'an edge node by name or id')
        .option('--speed <kbit/s>', `speed of the line, or ${noBound}: it is found out`, bound)
        .option('--text <KB>', `for messages in an hour, each way, or ${noBound}`, bound)
        .option('--marks <KB>', `for who has read what and who is there, or ${noBound}`, bound)
        .option('--files <KB>', `for files, or ${noBound}`, bound)
        .addHelpText(
          'after',
          '\nThe most urgent goes first, whatever is said here. Urgent messages go on when text is used up; others wait for the next hour. One person gets a share of the text.',
        )
        .action(line),
    )
    .addCommand(pathsCommand())
    .addCommand(
      provenCommand(remoteCommand('remove'))
        .description('Remove an edge node for good: its key is worth nothing from that moment on.')
        .argument('<name>', 'an edge node by name or id')
        .option(
          '--lost',
          'somebody else may have it: end the sessions that were used through it, and mark what came through it since',
        )
        .addOption(
          new Option(
            '--since <time>',
            `since when, or ${noBound}: mark nothing; default: since its last contact before it was away`,
          )
            .argParser(orNone(moment))
            .implies({ lost: true }),
        )
        .option('--yes', 'do not ask')
        .addHelpText(
          'after',
          `
Messages that came through a lost edge node say that it is not certain who wrote them, and their channels are told. What the product
knows is when its line was cut for more than a minute before its last contact. Say --since when it was out of your hands earlier.
With an edge node that is removed already, --lost ends its sessions too, and --since changes what is marked.`,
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
      ...(cost === null ? [] : [`What it gets takes ${costText(cost)}.`]),
      'On the new node, with no data folder yet:',
      `  holdfast edge join --data DIR --node ${name}     it asks for the code`,
      'or open the new node in a browser, choose “Join a cluster”, and paste the code there.',
      `To take the invitation back: holdfast edge remove ${name}`,
    ],
  })
}

async function list(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  printRows<EdgeView>(await remote.api.edges.list.query(), {
    json: flags.json,
    empty: 'There is no edge node. Invite one: holdfast edge invite NAME',
    columns: [
      { title: 'name', value: (row) => row.name },
      { title: 'state', value: stateOf },
      { title: 'follows', value: (row) => row.node ?? '' },
      { title: 'channels', value: scopeText },
      { title: 'version', value: (row) => row.version },
    ],
  })
}

async function listRemoved(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  printRows<FormerEdgeView>(await remote.api.edges.former.query(), {
    json: flags.json,
    empty: 'No edge node was removed.',
    columns: [
      { title: 'name', value: (row) => row.name },
      { title: 'removed', value: (row) => dateTime(row.removedAt) },
      { title: 'lost since', value: (row) => (row.lostAt === null ? '' : dateTime(row.lostAt)) },
    ],
  })
}

/** The channels that an edge node gets. */
function scopeText({ isRelay, channels, groups }: EdgeView): string {
  if (isRelay) return 'none: a relay'
  if (channels === null && groups === null) return 'all'
  return [...(channels ?? []), ...(groups ?? []).map((name) => `those of ${name}`)].join(', ')
}

const costText = ({ firstBytes, dayBytes }: EdgeCost): string =>
  `about ${bytes(firstBytes)} of the line at first, and ${bytes(dayBytes)} a day, as in the last week; files come on top`

const stateOf = ({ state, since, expiresAt }: EdgeView): string => {
  if (state === 'invited')
    return expiresAt > Date.now() ? `invited until ${dateTime(expiresAt)}` : 'never joined'
  return since === null ? 'has not connected yet' : `${state} for ${age(since)}`
}

async function status(reference: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const edge = findEdge(await remote.api.edges.list.query(), reference)
  const cost = await remote.api.edges.cost.query({ id: edge.id })
  if (flags.json) return printJson({ ...edge, cost })
  print(`${edge.name}: ${stateOf(edge)}`)
  if (edge.node !== null) print(`follows:   ${edge.node}`)
  if (edge.remote !== '') print(`address:   ${edge.remote}`)
  if (edge.version !== '') print(`version:   ${edge.version}`)
  print(
    `channels:  ${scopeText(edge)}${edge.days === null ? '' : `, ${count(edge.days, 'day')} of their past`}`,
  )
  if (!edge.isRelay) for (const fact of [`takes:     ${costText(cost)}`, ...lineFacts(edge)]) print(fact)
  print(`invited:   ${dateTime(edge.createdAt)} by ${edge.createdBy}`)
  if (edge.joinedAt !== null) print(`joined:    ${dateTime(edge.joinedAt)}`)
}

/** What its line may carry, and has carried within the last hour. */
const lineFacts = ({ line: { kbits, hourlyKb }, sent }: EdgeView): string[] => [
  `speed:     ${kbits === null ? 'found out' : `${kbits} kbit/s`}`,
  ...lineClasses.map((kind) => {
    const allowed = kind === 'urgent' ? null : hourlyKb[kind]
    const facts = [
      ...(sent === null ? [] : [`${bytes(sent[kind])} sent to it in the last hour`]),
      ...(allowed === null ? [] : [`at most ${bytes(allowed * 1024)} each way`]),
    ]
    return `${`${kind}:`.padEnd(10)} ${facts.join(', ') || 'no bound'}`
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
      throw new CommandError(`${edge.name} would have to join again. Give --yes to remove it without asking.`)
    note(
      'What was written there and has not come home stays there, until a courier carries it home for its senders.',
    )
    if ((await ask(`Remove it? Type the name ${edge.name}: `)).trim() !== edge.name)
      throw new CommandError('That is not the name; nothing was changed.')
  }
  const { marked } = await edges.remove.mutate({ id: edge.id, isLost, ...(since !== undefined && { since }) })
  if (flags.json) return printJson({ id: edge.id, removed: true, ...(isLost && { marked }) })
  if (!isRemoved) print(`${edge.name} is removed; its key is worth nothing any more.`)
  if (!isLost) return
  const from = since === undefined ? edge.trustedAt : since
  print(
    from === null
      ? `No message is marked because of ${edge.name}.`
      : `${count(marked, 'message')} marked that came through it since ${dateTime(from)}.`,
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
  throw new CommandError(`There is no edge node called ${reference}. There are: ${known}.`)
}
