import type { Caller, ListQuery, Page } from '@holdfast/api/contract/calls'
import type {
  ChannelArchived,
  ChannelCreate,
  ChannelCreateOwn,
  ChannelDefault,
  ChannelDetail,
  ChannelGet,
  ChannelMember,
  ChannelMemberRole,
  ChannelMembers,
  ChannelMembersQuery,
  ChannelsQuery,
  ChannelTopic,
  ChannelUpdate,
  ChannelView,
} from '@holdfast/api/contract/channels'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { searchText } from '@holdfast/api/contract/name-text'
import { msg } from '@holdfast/api/contract/node-text'
import { seesChannel, topicRefusal, unknownChannel } from '@holdfast/api/contract/permissions/channels'
import { demand, errorOf } from '@holdfast/api/contract/permissions/refusal'
import { mayDisconnect } from '@holdfast/api/contract/permissions/sources'
import type Database from 'better-sqlite3'
import type { Part } from '../../../data/part.ts'
import type { RemoteCore } from '../../../data/standing.ts'
import type { Proposer } from '../../../log/proposer.ts'
import { newId } from '../../../platform/random.ts'
import { AlarmRows } from '../../../state/alarms/alarm-rows.ts'
import { demandDirectSize } from '../../../state/apply/channels.ts'
import { callerActor } from '../../../state/commands.ts'
import { factsOf } from '../../../state/conversation.ts'
import type { ChannelRecord, Directory, PersonRecord } from '../../../state/directory.ts'
import { nameOrder } from '../../../state/directory-indexes.ts'
import { facilitySettings } from '../../../state/facility-settings.ts'
import { refuseLookAlike } from '../../../trust/look-alikes.ts'
import { nameFilter } from '../../identity/people/name-filter.ts'
import { groupIds, personIds } from '../../identity/people/people.ts'
import { type ChannelViews, isFound } from './channel-views.ts'
import { demandProvisional, findDirectGroup, openDirect } from './direct-channels.ts'
import { callerAndManagers, memberViews, sortedMembers } from './member-list.ts'
import { archiveRefusal, demandCreator, mayCreate } from './self-service.ts'

/** Channels: who talks with whom, and for how long it is kept. */
export class ChannelsService implements Part {
  readonly name = 'channels'
  readonly service = 'channels'
  /** A grant is carried out in the process where it is used, and may set a retention. */
  readonly isEverywhere = true
  readonly api = { channels: this }
  private readonly directory: Directory
  private readonly proposer: Proposer
  private readonly views: ChannelViews
  private readonly alarms: AlarmRows
  private readonly isEdge: boolean
  private readonly creators = new Set<string>()

  constructor(options: {
    db: Database.Database
    directory: Directory
    proposer: Proposer
    views: ChannelViews
    remoteCore: RemoteCore | null
  }) {
    this.directory = options.directory
    this.proposer = options.proposer
    this.views = options.views
    this.alarms = AlarmRows.of(options.db)
    this.isEdge = options.remoteCore !== null
  }

  async list(query: ListQuery, caller: Caller): Promise<Page<ChannelView>> {
    const me = this.person(caller)
    return this.page(
      query,
      caller,
      (c) => c.members.has(me.no) || (c.kind === 'open' && c.archivedAt === null),
    )
  }

  async listAll(query: ChannelsQuery, caller: Caller): Promise<Page<ChannelView>> {
    const { rows, total } = this.page(
      query,
      caller,
      (c) =>
        c.kind !== 'direct' &&
        (query.kind === undefined || c.kind === query.kind) &&
        (query.archived === undefined || (c.archivedAt !== null) === query.archived),
    )
    return {
      rows,
      total,
    }
  }

  async get({ id, maxMembers = Infinity }: ChannelGet, caller: Caller): Promise<ChannelDetail> {
    const channel = this.visible(id, caller)
    const people =
      channel.members.size <= maxMembers
        ? sortedMembers(this.directory, channel, nameOrder)
        : callerAndManagers(this.directory, channel, this.person(caller)).slice(0, maxMembers)
    return this.detail(channel, people, caller)
  }

  async members(
    { id, person, text = '', offset, limit }: ChannelMembersQuery,
    caller: Caller,
  ): Promise<Page<ChannelMember>> {
    const channel = this.visible(id, caller)
    const hasName = nameFilter(text)
    const found = sortedMembers(this.directory, channel).filter(
      (each) => (person === undefined || each.id === person) && hasName(each),
    )
    return {
      rows: memberViews(this.directory, this.views, channel, found.slice(offset, offset + limit)),
      total: found.length,
    }
  }

  private detail(channel: ChannelRecord, people: readonly PersonRecord[], caller: Caller): ChannelDetail {
    const groups = this.views.groupsOf(channel.id).flatMap((groupId) => {
      const group = this.directory.groups.get(groupId)
      return group
        ? [{ id: group.id, name: group.name, ...this.views.sources.ofGroup(channel, groupId) }]
        : []
    })
    const source = this.views.sources.ofChannel(channel)
    const mayArchive =
      archiveRefusal(this.directory, channel, caller, this.alarms) === null &&
      (channel.archivedAt !== null || mayDisconnect(caller, source))
    return {
      ...this.view(channel, caller),
      ...source,
      members: memberViews(this.directory, this.views, channel, people),
      groups,
      ...(mayArchive && { mayArchive }),
    }
  }

  async create(value: ChannelCreate, caller: Caller): Promise<ChannelView> {
    await refuseLookAlike(value.name, this.directory.channels.values())
    const id = newId('c')
    const retentionDays =
      value.retentionDays === undefined
        ? facilitySettings(this.directory).defaultRetentionDays
        : value.retentionDays
    await this.proposer.propose('channel.create', callerActor(caller), {
      ...value,
      id,
      directKey: null,
      retentionDays,
      members: this.newMembers(value.members),
      groups: groupIds(this.directory, value.groups),
    })
    return this.view(this.find(id), caller)
  }

  async mayCreate(caller: Caller): Promise<boolean> {
    return mayCreate(this.directory, caller)
  }

  async createOwn(value: ChannelCreateOwn, caller: Caller): Promise<ChannelView> {
    demandCreator(this.directory, caller)
    // Concurrent calls would all pass the quota check.
    if (this.creators.has(caller.personId))
      throw new HoldfastError('conflict', msg`Your previous channel is still being created. Try again.`)
    this.creators.add(caller.personId)
    try {
      return await this.create({ ...value, groups: [], fileRetentionDays: null }, caller)
    } finally {
      this.creators.delete(caller.personId)
    }
  }

  async setTopic({ id, topic }: ChannelTopic, caller: Caller): Promise<ChannelView> {
    const me = this.person(caller)
    demand(topicRefusal(me, factsOf(this.visible(id, caller), me)))
    return this.update({ id, topic }, caller)
  }

  async setArchived(value: ChannelArchived, caller: Caller): Promise<void> {
    demand(archiveRefusal(this.directory, this.visible(value.id, caller), caller, this.alarms))
    await this.proposer.propose('channel.archive', callerActor(caller), value)
  }

  async direct({ person }: { person: string }, caller: Caller): Promise<ChannelView> {
    const [other] = personIds(this.directory, [person]) as [string]
    const { directory, proposer } = this
    if (this.isEdge) demandProvisional(directory, caller.personId, other)
    const id = await openDirect({ directory, proposer }, callerActor(caller), other)
    return this.view(this.find(id), caller)
  }

  async directGroup({ people }: { people: string[] }, caller: Caller): Promise<ChannelView> {
    const { directory, proposer } = this
    const others = [...new Set(personIds(directory, people))].filter((id) => id !== caller.personId)
    if (others.length < 2) return this.direct({ person: others[0] ?? caller.personId }, caller)
    demandDirectSize(others.length + 1)
    const known = findDirectGroup(directory, this.person(caller), others)
    if (known !== undefined) return this.view(known, caller)
    if (this.isEdge)
      throw new HoldfastError(
        'conflict',
        msg`The link to the core is down. A conversation of 3 or more people can be started when the link is restored.`,
      )
    const id = await proposer.propose('channel.directGroup', callerActor(caller), {
      id: newId('c'),
      people: others,
      retentionDays: facilitySettings(directory).defaultRetentionDays,
    })
    return this.view(this.find(id as string), caller)
  }

  async setDefault(value: ChannelDefault, caller: Caller): Promise<ChannelView> {
    await this.proposer.propose('channel.setDefault', callerActor(caller), value)
    return this.view(this.find(value.id), caller)
  }

  async update(value: ChannelUpdate, caller: Caller): Promise<ChannelView> {
    if (value.name !== undefined)
      await refuseLookAlike(value.name, this.directory.channels.values(), value.id)
    await this.proposer.propose('channel.update', callerActor(caller), value)
    return this.view(this.find(value.id), caller)
  }

  async archive({ id }: { id: string }, caller: Caller): Promise<void> {
    await this.proposer.propose('channel.archive', callerActor(caller), { id, archived: true })
  }

  async unarchive({ id }: { id: string }, caller: Caller): Promise<void> {
    await this.proposer.propose('channel.archive', callerActor(caller), { id, archived: false })
  }

  async addMembers(value: ChannelMembers, caller: Caller): Promise<ChannelDetail> {
    await this.proposer.propose('channel.addMembers', callerActor(caller), {
      ...this.membersPayload(value, caller),
      members: this.newMembers(value.members),
    })
    return this.detailOrView(value.id, caller, value.omitMembers)
  }

  async removeMembers(value: ChannelMembers, caller: Caller): Promise<ChannelDetail> {
    await this.proposer.propose(
      'channel.removeMembers',
      callerActor(caller),
      this.membersPayload(value, caller),
    )
    return this.detailOrView(value.id, caller, value.omitMembers)
  }

  async setMemberRole(
    { id, person, role, omitMembers }: ChannelMemberRole,
    caller: Caller,
  ): Promise<ChannelDetail> {
    this.visible(id, caller)
    await this.proposer.propose('channel.setMemberRole', callerActor(caller), {
      id,
      person,
      role,
    })
    return this.detailOrView(id, caller, omitMembers)
  }

  async join({ id }: { id: string }, caller: Caller): Promise<ChannelView> {
    await this.proposer.propose('channel.join', callerActor(caller), { id })
    return this.view(this.find(id), caller)
  }

  async leave({ id }: { id: string }, caller: Caller): Promise<void> {
    this.visible(id, caller)
    await this.proposer.propose('channel.leave', callerActor(caller), { id })
  }

  private visible(id: string, caller: Caller): ChannelRecord {
    const channel = this.directory.channels.get(id)
    const me = this.person(caller)
    if (channel && seesChannel(me, factsOf(channel, me))) return channel
    throw errorOf(unknownChannel)
  }

  /** Somebody who cannot sign in would be taken for somebody who reads what is written there. */
  private newMembers(members: readonly string[]): string[] {
    const ids = personIds(this.directory, members)
    const away = ids.flatMap((id) => {
      const person = this.directory.people.get(id)
      return person?.status === 'suspended' ? [person.name] : []
    })
    if (away.length === 0) return ids
    throw new HoldfastError(
      'conflict',
      msg`Suspended people cannot be added to a channel: ${away.join(', ')}.`,
    )
  }

  private membersPayload({ id, members, groups }: ChannelMembers, caller: Caller) {
    this.visible(id, caller)
    return {
      id,
      members: personIds(this.directory, members),
      groups: groupIds(this.directory, groups),
    }
  }

  /** Managers who removed themselves get the channel once more, as they left it. */
  private async detailOrView(id: string, caller: Caller, omitMembers = false): Promise<ChannelDetail> {
    try {
      return omitMembers ? this.detail(this.visible(id, caller), [], caller) : await this.get({ id }, caller)
    } catch {
      return { ...this.view(this.find(id), caller), members: [], groups: [] }
    }
  }

  private page(
    query: ListQuery,
    caller: Caller,
    matches: (channel: ChannelRecord) => boolean,
  ): Page<ChannelView> {
    const text = searchText(query.text ?? '')
    const found = [...this.directory.channels.values()]
      .filter(matches)
      .map((channel) => this.view(channel, caller))
      .filter((channel) => isFound(channel, text))
      .sort((a, b) => (a.title < b.title ? -1 : 1))
    return { rows: found.slice(query.offset, query.offset + query.limit), total: found.length }
  }

  private view(channel: ChannelRecord, caller: Caller): ChannelView {
    return this.views.view(channel, this.person(caller))
  }

  private find(id: string): ChannelRecord {
    const channel = this.directory.channels.get(id)
    if (channel === undefined) throw new HoldfastError('not-found', msg`There is no such channel.`)
    return channel
  }

  private person(caller: Caller): PersonRecord {
    const person = this.directory.people.get(caller.personId)
    if (person === undefined)
      throw new HoldfastError('session-ended', msg`This session has ended; sign in again.`)
    return person
  }
}
