import type { ChannelDetail, ChannelView } from '@holdfast/api/contract/channels'
import { limits } from '@holdfast/api/contract/limits'
import { findByName } from '@holdfast/api/contract/name-text'
import { memberRoles, nameSchema } from '@holdfast/api/contract/names'
import { Command } from 'commander'
import { matching, names, oneOf } from '../arguments.ts'
import { UsageError } from '../errors.ts'
import { age, count, facts, note, print, printJson, printRows } from '../output.ts'
import { noteUnassigned } from '../people/unassigned-note.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'
import { allRows, findChannel, findPerson } from '../resolve.ts'
import { durationIn } from '../time-arguments.ts'
import { type GrantFileFlag, grantOption, useGrant } from '../use-grant.ts'
import { escalationCommand, templateCommand } from './alarm-policy.ts'
import { notifyCommand } from './notify.ts'

const kinds = ['group', 'open', 'announcement'] as const

interface RetentionFlags {
  retentionDays?: number
  fileRetentionDays?: number
}

interface MemberFlags extends RemoteFlags {
  members?: string[]
  groups?: string[]
}

export function channelCommand(): Command {
  const named = (name: string, summary: string): Command =>
    remoteCommand(name).description(summary).argument('<channel>', 'channel name or id')
  return new Command('channel')
    .addCommand(
      remoteCommand('create')
        .description('Create a channel.')
        .argument('<name>', 'name of the channel', matching(nameSchema))
        .option('--kind <kind>', 'group (private), open, announcement', oneOf(kinds), 'group')
        .option('--topic <text>', 'topic of the channel')
        .option('--members <names>', 'people, separated by commas', names)
        .option('--groups <names>', 'groups whose members belong to the channel, separated by commas', names)
        .option(
          '--retention-days <days>',
          'delete messages after this many days',
          durationIn('d', 1, limits.retentionDaysMax),
        )
        .option(
          '--file-retention-days <days>',
          'delete files after this many days, earlier than their messages',
          durationIn('d', 1, limits.retentionDaysMax),
        )
        .action(create),
    )
    .addCommand(listCommand('list'))
    .addCommand(named('show', 'Show a channel and its members.').action(show))
    .addCommand(
      named('add', 'Add people and groups.')
        .argument('[names...]', 'people', names)
        .option('--members <names>', 'people, separated by commas', names)
        .option('--groups <names>', 'groups, separated by commas', names)
        .action((channel: string, people: string[], flags: MemberFlags) =>
          members('add', channel, people, flags),
        ),
    )
    .addCommand(
      named('remove', 'Remove people and groups.')
        .argument('[names...]', 'people', names)
        .option('--members <names>', 'people, separated by commas', names)
        .option('--groups <names>', 'groups, separated by commas', names)
        .action((channel: string, people: string[], flags: MemberFlags) =>
          members('remove', channel, people, flags),
        ),
    )
    .addCommand(
      named('role', "Set a member's role in a channel.")
        .argument('<person>', 'member name or id')
        .argument('<role>', memberRoles.join(', '), oneOf(memberRoles))
        .action(role),
    )
    .addCommand(
      named('archive', 'Archive a channel: it stays readable but accepts no new messages.')
        .option('--undo', 'unarchive the channel')
        .action(archive),
    )
    .addCommand(
      named('default', 'Make an open or announcement channel a default channel, which new people join.')
        .option('--add-everyone', 'also add all current people who can chat')
        .option('--undo', 'stop adding new people; members stay')
        .action(setDefault),
    )
    .addCommand(named('join', 'Join an open channel.').action(join))
    .addCommand(named('leave', 'Leave a channel.').action(leave))
    .addCommand(notifyCommand())
    .addCommand(escalationCommand())
    .addCommand(templateCommand())
    .addCommand(
      provenCommand(named('set', "Change a channel's name, topic or retention."))
        .option('--name <name>', 'new name')
        .option('--topic <text>', 'new topic')
        .option(
          '--retention-days <days>',
          'delete messages after this many days; 0 keeps them indefinitely',
          durationIn('d', 0, limits.retentionDaysMax),
        )
        .option(
          '--file-retention-days <days>',
          'delete files after this many days; 0 keeps them as long as their messages',
          durationIn('d', 0, limits.retentionDaysMax),
        )
        .option(...grantOption)
        .action(set),
    )
}

/** `channels` is what people type most of these. */
export function channelsCommand(): Command {
  return listCommand('channels')
}

function listCommand(name: string): Command {
  return remoteCommand(name)
    .description('List your channels and all open channels.')
    .option('--all', 'all channels except direct conversations, including those that you are not a member of')
    .option('--text <text>', 'only channels whose name or topic contains this text')
    .action(list)
}

async function create(
  name: string,
  flags: MemberFlags & RetentionFlags & { kind: (typeof kinds)[number]; topic?: string },
): Promise<void> {
  await using remote = await openRemote(flags)
  const view = await remote.api.channels.create.mutate({
    name,
    kind: flags.kind,
    members: flags.members ?? [],
    groups: flags.groups ?? [],
    ...(flags.topic === undefined ? {} : { topic: flags.topic }),
    ...retention(flags),
  })
  if (flags.json) printJson(view)
  else
    print(
      `Created the ${view.kind === 'group' ? 'private' : view.kind} channel ${view.title} (${view.id}) with ${count(view.memberCount, 'member')}.`,
    )
  if (view.memberCount < 2) return
  for (const member of (await remote.api.channels.get.query({ id: view.id })).members)
    if (member.isUnassigned) noteUnassigned(member.name, view.title)
}

/** 0 stands for no end. */
function retention({ retentionDays, fileRetentionDays }: RetentionFlags) {
  return {
    ...(retentionDays === undefined ? {} : { retentionDays: retentionDays || null }),
    ...(fileRetentionDays === undefined ? {} : { fileRetentionDays: fileRetentionDays || null }),
  }
}

async function list(flags: RemoteFlags & { all?: boolean; text?: string }): Promise<void> {
  await using remote = await openRemote(flags)
  const { channels } = remote.api
  const filter = flags.text === undefined ? {} : { text: flags.text }
  const rows = await allRows((page) =>
    (flags.all ? channels.listAll : channels.list).query({ ...filter, ...page }),
  )
  printRows(rows, {
    json: flags.json,
    empty: 'No channels found.',
    columns: [
      { title: 'name', value: (row) => (row.kind === 'direct' ? `@${row.title}` : row.title) },
      { title: 'kind', value: (row) => row.kind },
      { title: 'members', value: (row) => row.memberCount, right: true },
      { title: 'messages', value: (row) => row.head, right: true },
      { title: 'last message', value: (row) => age(row.lastAt), right: true },
      { title: 'joined', value: (row) => (row.archived ? 'archived' : row.joined ? 'yes' : 'no') },
      { title: 'topic', value: (row) => row.topic },
    ],
  })
}

async function show(reference: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { id } = await findChannel(remote.api, reference)
  showDetail(await remote.api.channels.get.query({ id }), flags)
}

function showDetail(view: ChannelDetail, flags: RemoteFlags): void {
  if (flags.json) {
    printJson(view)
    return
  }
  const lines = facts([
    ['Channel', `${view.title} (${view.id})`],
    ['Kind', `${view.kind}${view.isDefault ? ', default' : ''}${view.archived ? ', archived' : ''}`],
    ['Topic', view.topic],
    ['Messages', `${view.head}${view.lastAt === null ? '' : `, the latest ${age(view.lastAt)} ago`}`],
    ['Retention', view.retentionDays === null ? 'kept indefinitely' : count(view.retentionDays, 'day')],
    ['Files', view.fileRetentionDays === null ? 'kept with messages' : count(view.fileRetentionDays, 'day')],
    ['Groups', view.groups.map((group) => group.name).join(', ')],
  ])
  for (const line of lines) print(line)
  print('')
  printRows(view.members, {
    empty: 'The channel has no members.',
    columns: [
      { title: 'member', value: (row) => row.name },
      { title: 'role', value: (row) => row.role },
      { title: 'added', value: (row) => (row.via == null ? 'directly' : `via ${row.via}`) },
      { title: 'delivered', value: (row) => row.delivered, right: true },
      { title: 'read', value: (row) => row.read, right: true },
    ],
  })
}

async function members(
  verb: 'add' | 'remove',
  channel: string,
  people: string[],
  flags: MemberFlags,
): Promise<void> {
  const change = {
    members: [...people, ...(flags.members ?? [])],
    groups: flags.groups ?? [],
  }
  if (change.members.length + change.groups.length === 0)
    throw new UsageError(
      `Specify the people to ${verb}: holdfast channel ${verb} ${channel} NAME… [--groups NAMES]`,
    )
  await using remote = await openRemote(flags)
  const { id } = await findChannel(remote.api, channel, { all: true })
  const { channels } = remote.api
  const procedure = verb === 'add' ? channels.addMembers : channels.removeMembers
  const view = await procedure.mutate({ id, ...change })
  if (flags.json) printJson(view)
  else print(`${view.title} now has ${count(view.memberCount, 'member')}.`)
  for (const member of view.members) {
    if (verb === 'add' && member.isUnassigned) noteUnassigned(member.name, view.title)
    const isNamed = change.members.some((typed) => typed === member.id || findByName([member], typed))
    if (verb === 'remove' && isNamed && member.via !== null)
      note(`${member.name} is still a member through the group ${member.via}.`)
  }
}

async function role(
  channel: string,
  person: string,
  memberRole: (typeof memberRoles)[number],
  flags: RemoteFlags,
): Promise<void> {
  await using remote = await openRemote(flags)
  const { api } = remote
  const [{ id }, { id: personId }] = await Promise.all([
    findChannel(api, channel, { all: true }),
    findPerson(api, person),
  ])
  const view = await api.channels.setMemberRole.mutate({ id, person: personId, role: memberRole })
  if (flags.json) printJson(view)
  else print(`${person} now has the role ${memberRole} in ${view.title}.`)
}

async function archive(channel: string, flags: RemoteFlags & { undo?: boolean }): Promise<void> {
  await using remote = await openRemote(flags)
  const { id, title } = await findChannel(remote.api, channel, { all: true })
  const { channels } = remote.api
  await (flags.undo ? channels.unarchive : channels.archive).mutate({ id })
  if (flags.json) printJson({ id, archived: !flags.undo })
  else print(flags.undo ? `${title} accepts messages again.` : `${title} is archived.`)
}

async function setDefault(
  channel: string,
  flags: RemoteFlags & { addEveryone?: boolean; undo?: boolean },
): Promise<void> {
  const { addEveryone = false, undo = false } = flags
  if (addEveryone && undo) throw new UsageError('--add-everyone cannot be combined with --undo.')
  await using remote = await openRemote(flags)
  const { id } = await findChannel(remote.api, channel, { all: true })
  const view = await remote.api.channels.setDefault.mutate({ id, isDefault: !undo, addEveryone })
  if (flags.json) printJson(view)
  else if (undo) print(`New people no longer join ${view.title}.`)
  else print(`New people join ${view.title}. It has ${count(view.memberCount, 'member')}.`)
}

async function join(channel: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { id } = await findChannel(remote.api, channel)
  const view = await remote.api.channels.join.mutate({ id })
  if (flags.json) printJson(view)
  else print(`You have joined ${view.title}.`)
}

async function leave(channel: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { id, title } = await findChannel(remote.api, channel)
  await remote.api.channels.leave.mutate({ id })
  if (flags.json) printJson({ id, joined: false })
  else print(`You have left ${title}.`)
}

async function set(
  channel: string,
  flags: RemoteFlags & RetentionFlags & GrantFileFlag & { name?: string; topic?: string },
): Promise<void> {
  const { name, topic } = flags
  const change = {
    ...(name === undefined ? {} : { name }),
    ...(topic === undefined ? {} : { topic }),
    ...retention(flags),
  }
  if (Object.keys(change).length === 0)
    throw new UsageError(
      'Specify at least one of --name, --topic, --retention-days or --file-retention-days.',
    )
  const update = async (): Promise<ChannelView> => {
    if (flags.grantFile !== undefined) {
      if (name !== undefined || topic !== undefined)
        throw new UsageError('A grant covers only retention: change --name and --topic without --grant-file.')
      const input = { channel: channel.replace(/^#/, ''), ...retention(flags) }
      return useGrant(flags.grantFile, { action: 'channels.update', input })
    }
    await using remote = await openRemote(flags)
    const { id } = await findChannel(remote.api, channel, { all: true })
    return await remote.api.channels.update.mutate({ id, ...change })
  }
  const view = await update()
  if (flags.json) printJson(view)
  else print(`Updated ${view.title}.`)
}
