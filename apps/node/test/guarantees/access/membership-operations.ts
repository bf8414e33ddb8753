/** Operations on channel members, groups and direct conversations. */
import { deviceChannel, type Facility, people, programs, staff } from './facility.ts'
import {
  addByName,
  addChannel,
  type Channel,
  type ChannelRole,
  canChat,
  get,
  isMember,
  updateMembers,
} from './model.ts'
import {
  choose,
  entriesAddedBy,
  judge,
  namedChannels,
  type Operation,
  performAs,
  sample,
  unlessRefused,
} from './operation.ts'

export const chatting = (f: Facility, names: string[]) =>
  names.filter((name) => canChat(get(f.model.accounts, name)))

/** The operator, who acts by role, or one of the channel's managers. */
function administrator(f: Facility, channel: Channel): string {
  const managers = chatting(f, people).filter(
    (name) => channel.roles.get(name) === 'manager' && f.hasToken(name),
  )
  return f.random.pick([staff.owner, staff.operator, ...managers])
}

/** The owner gives a channel role to a signed-in person who has no administrative role. */
export async function appoint(f: Facility, channel: Channel, role: ChannelRole, name = signedInMember(f)) {
  if (name === undefined) return undefined
  const [{ channels }, id] = [f.as(staff.owner), f.id(channel.name)]
  await channels.addMembers.mutate({ id, members: [name] })
  // An operation may appoint after the round's first messages, which a new member reads but is not sent.
  for (const message of f.model.messages)
    if (message.channel === channel.name && message.at < (channel.readsFrom.get(name) ?? Infinity))
      message.lateReaders = [...(message.lateReaders ?? []), name]
  addByName(f.model, channel, name, staff.owner)
  await channels.setMemberRole.mutate({ id, person: f.id(name), role })
  channel.roles.set(name, role)
  return name
}

export const signedInMember = (f: Facility): string | undefined =>
  choose(
    f,
    chatting(f, people).filter((name) => f.hasToken(name) && get(f.model.accounts, name).role === 'member'),
  )

const pairs = (f: Facility, names: string[], fits: (channel: Channel, name: string) => boolean) =>
  namedChannels(f).flatMap((channel) =>
    names.filter((name) => fits(channel, name)).map((name) => ({ channel, name })),
  )

const onlyThroughGroup = (channel: Channel, name: string) =>
  isMember(channel, name) && !channel.named.has(name)

/** Creates the conversation in the model, unless it exists. */
export function addDirect(f: Facility, id: string, members: string[]): Channel {
  const name = members.toSorted().join('+')
  const channel = f.model.channels.get(name) ?? addChannel(f.model, name, 'direct')
  f.ids.set(name, id)
  for (const member of members) channel.named.add(member)
  updateMembers(f.model, staff.owner)
  return channel
}

async function openDirect(f: Facility, actor: string, others: string[]): Promise<string> {
  const opened = await unlessRefused(f.as(actor).channels.directGroup.mutate({ people: others }))
  if (opened) addDirect(f, opened.result.id, [actor, ...others])
  return `${actor} opens a conversation with ${others.join(' and ')}${opened ? '' : ': refused'}`
}

export const membershipOperations = {
  async addMember(f) {
    const channel = f.random.pick(namedChannels(f))
    const [actor, name] = [administrator(f, channel), f.random.pick(chatting(f, [...people, staff.operator]))]
    await f.as(actor).channels.addMembers.mutate({ id: f.id(channel.name), members: [name] })
    addByName(f.model, channel, name, actor)
    return `${actor} adds ${name} to ${channel.name}`
  },

  async joinByRole(f) {
    const found = choose(
      f,
      pairs(f, [staff.operator], (channel, name) => channel.kind !== 'open' && !isMember(channel, name)),
    )
    if (!found) return null
    const { channel, name } = found
    const [notice] = await entriesAddedBy(f, channel.name, () =>
      f.as(name).channels.addMembers.mutate({ id: f.id(channel.name), members: [name] }),
    )
    addByName(f.model, channel, name, name)
    if (notice === undefined) f.violations.push(`missing: a notice that ${name} has joined ${channel.name}`)
    else
      for (const actor of [name, staff.owner])
        for (const change of [{ t: 'edit', body: 'Nothing has happened.' }, { t: 'delete' }]) {
          const isDone = await performAs(f, actor, channel.name, { ...change, seq: notice.seq })
          judge(f, `${actor} tries ${change.t} on the notice that ${name} has joined`, false, isDone)
        }
    return `${name} joins ${channel.name} by role`
  },

  async addProgram(f) {
    const found = choose(
      f,
      pairs(f, chatting(f, Object.values(programs)), (channel, name) => !isMember(channel, name)),
    )
    if (!found) return null
    const { channel, name } = found
    const actor = administrator(f, channel)
    const adding = f.as(actor).channels.addMembers.mutate({ id: f.id(channel.name), members: [name] })
    const isAdded = actor === staff.owner ? await adding : await unlessRefused(adding)
    if (isAdded) addByName(f.model, channel, name, actor)
    return `${actor} adds ${name} to ${channel.name}${isAdded ? '' : ': refused'}`
  },

  async removeMember(f) {
    const isRemovable = (channel: Channel, name: string) =>
      channel.named.has(name) && !(name === programs.device && channel.name === deviceChannel)
    const found = choose(f, pairs(f, [...people, staff.operator, ...Object.values(programs)], isRemovable))
    if (!found) return null
    const { channel, name } = found
    await f.as(staff.owner).channels.removeMembers.mutate({ id: f.id(channel.name), members: [name] })
    channel.named.delete(name)
    channel.roles.delete(name)
    updateMembers(f.model, staff.owner)
    return `${name} is removed from ${channel.name}`
  },

  async removeGroupMemberByName(f) {
    const found = choose(f, pairs(f, people, onlyThroughGroup))
    if (!found) return null
    const { channel, name } = found
    const line = `removing ${name}, who is in ${channel.name} only through a group`
    if (
      await unlessRefused(
        f.as(staff.owner).channels.removeMembers.mutate({ id: f.id(channel.name), members: [name] }),
      )
    )
      f.violations.push(`not refused: ${line}`)
    return line
  },

  async joinOrLeave(f) {
    const fits = (channel: Channel, name: string) =>
      channel.kind === 'open' && f.hasToken(name) && !onlyThroughGroup(channel, name)
    const found = choose(f, pairs(f, chatting(f, people), fits))
    if (!found) return null
    const { channel, name } = found
    const leaves = channel.named.delete(name)
    if (leaves) channel.roles.delete(name)
    else channel.named.add(name)
    await f.as(name).channels[leaves ? 'leave' : 'join'].mutate({ id: f.id(channel.name) })
    updateMembers(f.model, name)
    return `${name} ${leaves ? 'leaves' : 'joins'} ${channel.name}`
  },

  async setChannelRole(f) {
    const found = choose(f, pairs(f, people, f.random.pick([isMember, onlyThroughGroup, onlyThroughGroup])))
    if (!found) return null
    const { channel, name } = found
    const role = f.random.pick(['member', 'poster', 'manager', 'manager'] as const)
    await f
      .as(staff.owner)
      .channels.setMemberRole.mutate({ id: f.id(channel.name), person: f.id(name), role })
    channel.roles.set(name, role)
    return `${name} becomes a ${role} of ${channel.name}`
  },

  async joinGroup(f) {
    const [group, members] = f.random.pick([...f.model.groups])
    const name = choose(
      f,
      chatting(f, people).filter((each) => !members.has(each)),
    )
    if (!name) return null
    const actor = f.random.pick([staff.owner, staff.operator])
    await f.as(actor).groups.addMembers.mutate({ id: f.id(group), members: [name] })
    members.add(name)
    updateMembers(f.model, actor)
    return `${actor} adds ${name} to the group ${group}`
  },

  async leaveGroup(f) {
    const all = [...f.model.groups].flatMap(([group, members]) =>
      [...members].map((name) => ({ group, name })),
    )
    const withRole = all.filter(({ group, name }) =>
      namedChannels(f).some((channel) => channel.groups.has(group) && channel.roles.has(name)),
    )
    const found = choose(f, withRole) ?? choose(f, all)
    if (!found) return null
    const { group, name } = found
    await f.as(staff.owner).groups.removeMembers.mutate({ id: f.id(group), members: [name] })
    get(f.model.groups, group).delete(name)
    updateMembers(f.model, staff.owner)
    return `${name} is removed from the group ${group}`
  },

  async toggleGroup(f) {
    const [channel, group] = [f.random.pick(namedChannels(f)), f.random.pick([...f.model.groups.keys()])]
    const actor = f.random.pick([staff.owner, staff.operator])
    const removes = channel.groups.delete(group)
    if (!removes) channel.groups.add(group)
    await f
      .as(actor)
      .channels[removes ? 'removeMembers' : 'addMembers'].mutate({ id: f.id(channel.name), groups: [group] })
    updateMembers(f.model, actor)
    return `${actor} ${removes ? 'removes' : 'adds'} the group ${group} in ${channel.name}`
  },

  async direct(f) {
    const [actor, ...others] = sample(f, chatting(f, people), f.random.between(2, 3))
    return actor && f.hasToken(actor) && others.length > 0 ? openDirect(f, actor, others) : null
  },

  async directWithProgram(f) {
    const actor = f.random.pick(chatting(f, [...people, staff.helpdesk]).filter((name) => f.hasToken(name)))
    const lines = []
    for (const name of sample(f, Object.values(programs), 2)) lines.push(await openDirect(f, actor, [name]))
    return lines.join('; ')
  },
} satisfies Record<string, Operation>
