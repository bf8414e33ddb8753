import type { ChannelFacts } from '@holdfast/api/contract/channels'
import { type LineSettings, lineSettings } from '@holdfast/api/contract/edges'
import type { FactorKind } from '@holdfast/api/contract/factors'
import type { IdentityProvider } from '@holdfast/api/contract/identities'
import { exactName, findByName, plainName } from '@holdfast/api/contract/name-text'
import type { MemberRole } from '@holdfast/api/contract/names'
import { type Ability, allowed, type Role } from '@holdfast/api/contract/policy'
import { prepared, type Row } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { IndexedMap } from '../platform/indexed-map.ts'
import { addressesOf } from '../platform/networks.ts'
import { abilitiesOf } from './abilities.ts'
import { byCategory, byPerson } from './directory-indexes.ts'
import { select, selectMembers } from './directory-queries.ts'
import type { RecordKind } from './effects.ts'
import type { IdentityRecord } from './identities/identity.ts'
import { MemberJournal } from './member-journal.ts'
import { Settings } from './settings/settings.ts'
import { SourceTable } from './source-table.ts'
import { Wordings } from './wordings.ts'

export interface PersonRecord
  extends Omit<PersonRow, 'mustChange' | 'factorOverdue' | 'factors' | 'can' | 'networks' | 'identities'> {
  mustChange: boolean
  /** The time to add it has ended. */
  factorOverdue: boolean
  /** Kinds of second factors that the person has. */
  factors: readonly FactorKind[]
  /** A program: what it may do with its tokens, which are its sessions. Null: it signs in as people do. */
  can: readonly Ability[] | null
  /** A program that may not read until it has a new owner. */
  isPaused?: true
  /** Networks from which its tokens are good; empty: all. */
  networks: readonly string[]
  /** At most one per provider; empty for a local account. */
  identities: readonly IdentityRecord[]
}
export type SessionRecord = Row<'session'>
export interface DeviceRecord
  extends Row<
    'device',
    'id' | 'personId' | 'name' | 'platform' | 'site' | 'thumbprint' | 'extraKeys' | 'expiresAt' | 'lastSeenAt'
  > {
  status: 'pending' | 'approved' | 'revoked'
}
/** The thumbprints of all keys of a device, beginning with the enrolled one. */
export const keysOf = ({
  thumbprint,
  extraKeys,
}: Pick<DeviceRecord, 'thumbprint' | 'extraKeys'>): string[] =>
  extraKeys ? [thumbprint, ...extraKeys.split(' ')] : [thumbprint]
export interface GroupRecord extends Row<'group'> {
  members: Set<string>
}
export interface Membership {
  role: MemberRole
  /** Id of the group that brings the person in; null: added by name. */
  via: string | null
  /** First sequence that the person reads. */
  from: number
  /** The account is not active, or its role cannot chat. */
  isBarred?: boolean
  /** A manager who took that channel role by their own staff role. */
  isSelfAppointed?: true | undefined
}
export interface ChannelRecord extends Row<'channel'> {
  kind: ChannelFacts['kind']
  /** The members by name or through a group, by person number. It changes in place, and its order differs between nodes. */
  members: Map<number, Membership>
}

/** A member of the cluster; on a single node there is one. */
export type NodeRecord = Omit<Row<'node'>, 'certificate'>

/** A node that follows this state without a vote. */
export interface EdgeRecord
  extends Omit<EdgeRow, 'channels' | 'groups' | 'isRelay' | 'isGateway' | 'names' | 'line'> {
  /** Ids of the channels that it gets, and of the groups whose people's channels it gets. Both null: it gets all. */
  channels: ReadonlySet<string> | null
  groups: ReadonlySet<string> | null
  /** It hands on connections, and gets nothing of the state. */
  isRelay: boolean
  /** It stands in for the nodes behind a balancer, under their public names. */
  isGateway: boolean
  /** Names and addresses at which clients reach a relay. */
  names: readonly string[]
  line: LineSettings
}

type EdgeRow = Omit<Row<'edge'>, 'hash' | 'grantId'>
type PersonRow = Omit<Row<'person'>, 'passwordHash' | 'heldSince' | 'failedLogins' | 'lockedUntil'> & {
  role: Role
  kind: 'person' | 'service'
  status: 'active' | 'suspended' | 'erased'
  identities: string
  factors: string
}
type ChannelRow = Omit<ChannelRecord, 'members'>
type SettingRow = Row<'setting', 'key' | 'value' | 'version'>

/**
 * The replicated control plane in memory: people, groups, channels, sessions, devices, settings. The writer thread
 * and the node's main thread each hold one; both read rows again when a commit says that they changed, so that
 * memory never holds what the database does not.
 */
export class Directory {
  readonly people = new IndexedMap<PersonRecord>()
  readonly peopleByNo = new Map<number, PersonRecord>()
  /** By the name as it is stored; `personNamed` takes a name as it is typed. */
  readonly peopleByName = new Map<string, PersonRecord>()
  readonly groups = new Map<string, GroupRecord>()
  readonly channels = new Map<string, ChannelRecord>()
  readonly channelsByNo = new Map<number, ChannelRecord>()
  readonly sessions = new IndexedMap<SessionRecord>()
  readonly sessionsByHash = new Map<string, SessionRecord>()
  readonly devices = new IndexedMap<DeviceRecord>()
  readonly devicesByThumbprint = new Map<string, DeviceRecord>()
  readonly settings = new Settings()
  readonly sources: SourceTable
  readonly wordings: Wordings
  readonly nodes = new Map<string, NodeRecord>()
  readonly edges = new Map<string, EdgeRecord>()
  readonly edgesByNo = new Map<number, EdgeRecord>()
  readonly memberJournal = new MemberJournal()
  /** People whose stored name is not in the form NFC. */
  private readonly unnormalised = new Set<PersonRecord>()
  private readonly peopleBySubject = new Map<string, PersonRecord>()
  private readonly channelsOfPerson = new Map<number, Set<ChannelRecord>>()
  private readonly departed = new Set<number>()
  private readonly db: Database.Database

  constructor(db: Database.Database) {
    this.db = db
    this.sources = new SourceTable(db)
    this.wordings = new Wordings(db)
  }

  /** Reads everything; used at start and after a rolled-back batch. */
  load(): void {
    for (const map of [
      this.people,
      this.peopleByNo,
      this.peopleByName,
      this.unnormalised,
      this.peopleBySubject,
      this.groups,
      this.channels,
      this.channelsByNo,
      this.sessions,
      this.sessionsByHash,
      this.devices,
      this.devicesByThumbprint,
      this.settings,
      this.nodes,
      this.edges,
      this.edgesByNo,
      this.channelsOfPerson,
    ]) {
      map.clear()
    }
    for (const row of this.all<SettingRow>(select.setting)) this.settings.load(row.key, row)
    for (const row of this.all<PersonRow>(select.person)) this.putPerson(row)
    for (const row of this.all<Row<'group'>>(select.group)) this.putGroup(row)
    for (const row of this.all<ChannelRow>(select.channel)) this.putChannel(row)
    for (const row of this.all<SessionRecord>(select.session)) this.putSession(row)
    for (const row of this.all<DeviceRecord>(select.device)) this.putDevice(row)
    for (const row of this.all<NodeRecord>(select.node)) this.nodes.set(row.id, row)
    for (const row of this.all<EdgeRow>(select.edge)) this.putEdge(row)
    this.sources.load()
    this.wordings.load()
  }

  /**
   * Reloads 1 record, or forgets it when its row is gone.
   * @param members of a channel or group: IDs of the only people whose membership has changed
   */
  refresh(kind: RecordKind, id: string, members?: readonly string[]): void {
    if (kind === 'person') this.refreshPerson(id)
    else if (kind === 'group') this.refreshGroup(id, members)
    else if (kind === 'channel') this.refreshChannel(id, members)
    else if (kind === 'session') this.refreshSession(id)
    else if (kind === 'device') this.refreshDevice(id)
    else if (kind === 'setting') this.refreshSetting(id)
    else if (kind === 'source') this.sources.refresh(id)
    else if (kind === 'wording') this.wordings.refresh(id)
    else if (kind === 'node') {
      const row = this.one<NodeRecord>(`${select.node} WHERE id = ?`, id)
      if (row) this.nodes.set(id, row)
      else this.nodes.delete(id)
    } else if (kind === 'edge') {
      const row = this.one<EdgeRow>(`${select.edge} WHERE id = ?`, id)
      this.edgesByNo.delete(this.edges.get(id)?.no ?? 0)
      this.edges.delete(id)
      if (row) this.putEdge(row)
    }
  }

  /** The numbers of the people who have left a channel since the last call, without an effect that names them. */
  takeDeparted(): number[] {
    const people = [...this.departed]
    this.departed.clear()
    return people
  }

  /** Channels that the person is a member of. */
  channelsOf(personNo: number): ReadonlySet<ChannelRecord> {
    return this.channelsOfPerson.get(personNo) ?? emptyChannels
  }

  sessionsOf(personId: string): SessionRecord[] {
    return this.sessions.where(byPerson, personId)
  }

  devicesOf(personId: string): DeviceRecord[] {
    return this.devices.where(byPerson, personId)
  }

  /** The accounts with a role other than member, whatever their status. */
  staff(): PersonRecord[] {
    return this.people.where(byCategory, 'staff')
  }

  /** The accounts that use tokens, whatever their status. */
  programs(): PersonRecord[] {
    return this.people.where(byCategory, 'program')
  }

  /** The numbers of a channel's members, in an order that is the same on every node. It reads all their rows. */
  orderedMembers({ id, members }: ChannelRecord): number[] {
    return [...this.readMembers(id).keys()].filter((no) => members.has(no))
  }

  /** The channels that contain a group. An edge node knows none. */
  channelsWithGroup(groupId: string): ChannelRecord[] {
    return this.all<{ channelId: string }>(
      'SELECT channelId FROM channel_group WHERE groupId = ?',
      groupId,
    ).flatMap(({ channelId }) => this.channels.get(channelId) ?? [])
  }

  groupIdsOf(personId: string): string[] {
    const ids: string[] = []
    for (const { id, members } of this.groups.values()) if (members.has(personId)) ids.push(id)
    return ids
  }

  /** A channel by id or name. */
  findChannel(reference: string): ChannelRecord | undefined {
    return this.channels.get(reference) ?? findByName(this.channels.values(), reference)
  }

  /** A person by id or login name. */
  findPerson(reference: string): PersonRecord | undefined {
    return this.people.get(reference) ?? this.personNamed(reference)
  }

  /** A person by login name, in the order of `findNamed`, without a scan of all people. */
  personNamed(typed: string): PersonRecord | undefined {
    const byName = this.peopleByName
    return (
      byName.get(exactName(typed)) ?? byName.get(plainName(typed)) ?? findByName(this.unnormalised, typed)
    )
  }

  /** The person who is linked to a provider's subject. */
  personWithSubject(provider: IdentityProvider, subject: string): PersonRecord | undefined {
    return this.peopleBySubject.get(`${provider} ${subject}`)
  }

  /** The edge node through which somebody with this address comes. */
  edgeOf(remote: string): EdgeRecord | undefined {
    const [, , name] = addressesOf(remote)
    return name === undefined ? undefined : [...this.edges.values()].find((edge) => edge.name === name)
  }

  private refreshSetting(key: string): void {
    this.settings.load(key, this.one<SettingRow>(`${select.setting} WHERE key = ?`, key))
    // An edge node may receive this setting after the channel's members.
    const channel = key.startsWith(selfAppointed) && this.channels.get(key.slice(selfAppointed.length))
    if (channel) this.markSelfAppointed(channel.id, channel.members)
  }

  private markSelfAppointed(channelId: string, members: Map<number, Membership>): void {
    const listed = this.settings.get(`${selfAppointed}${channelId}`)
    for (const [no, membership] of members)
      if (membership.role === 'manager') membership.isSelfAppointed = listed.includes(no) || undefined
  }

  private refreshPerson(id: string): void {
    const row = this.one<PersonRow>(`${select.person} WHERE id = ?`, id)
    const old = this.people.get(id)
    if (old) {
      this.peopleByNo.delete(old.no)
      this.peopleByName.delete(old.name)
      this.unnormalised.delete(old)
      for (const { provider, subject } of old.identities)
        if (subject !== null) this.peopleBySubject.delete(`${provider} ${subject}`)
      this.people.delete(id)
    }
    if (row === undefined) return
    this.putPerson(row)
    for (const { members } of this.channelsOf(row.no)) {
      const membership = members.get(row.no)
      if (membership) membership.isBarred = isBarred(row)
    }
  }

  private refreshGroup(id: string, people?: readonly string[]): void {
    const members = this.groups.get(id)?.members
    if (members && people) {
      const sql = 'SELECT 1 FROM group_member WHERE groupId = ? AND personId = ?'
      for (const personId of people) {
        if (this.all(sql, id, personId).length > 0) members.add(personId)
        else members.delete(personId)
        this.memberJournal.record(members, personId)
      }
      return
    }
    const row = this.one<Row<'group'>>(`${select.group} WHERE id = ?`, id)
    this.groups.delete(id)
    if (row) this.memberJournal.restart(this.putGroup(row).members)
  }

  private refreshChannel(id: string, people?: readonly string[]): void {
    const row = this.one<ChannelRow>(`${select.channel} WHERE id = ?`, id)
    const old = this.channels.get(id)
    if (old && people && row?.no === old.no && old.kind !== 'direct') {
      // A new member's first readable entry is relative to the stored head.
      Object.assign(old, { head: row.head, lastAt: row.lastAt })
      for (const personId of people) this.refreshMember(old, personId)
      return
    }
    if (old) {
      for (const personNo of old.members.keys()) this.channelsOfPerson.get(personNo)?.delete(old)
      this.channels.delete(id)
      // After a restore, an edge node may already have another channel under this number.
      if (this.channelsByNo.get(old.no) === old) this.channelsByNo.delete(old.no)
    }
    const members = row && this.putChannel(row).members
    if (members) this.memberJournal.restart(members)
    for (const personNo of old?.members.keys() ?? []) if (!members?.has(personNo)) this.departed.add(personNo)
  }

  private refreshMember(channel: ChannelRecord, personId: string): void {
    const no = this.people.get(personId)?.no
    if (no === undefined) return
    const membership = this.readMembers(channel.id, personId).get(no)
    if (membership) {
      channel.members.set(no, membership)
      this.addChannelOf(no, channel)
    } else {
      channel.members.delete(no)
      this.channelsOfPerson.get(no)?.delete(channel)
    }
    this.memberJournal.record(channel.members, personId)
  }

  private refreshSession(id: string): void {
    const row = this.one<SessionRecord>(`${select.session} WHERE id = ?`, id)
    const old = this.sessions.get(id)
    if (old) {
      this.sessions.delete(id)
      this.sessionsByHash.delete(old.tokenHash)
    }
    if (row) this.putSession(row)
  }

  private refreshDevice(id: string): void {
    const row = this.one<DeviceRecord>(`${select.device} WHERE id = ?`, id)
    const old = this.devices.get(id)
    if (old) {
      this.devices.delete(id)
      for (const key of keysOf(old)) this.devicesByThumbprint.delete(key)
    }
    if (row) this.putDevice(row)
  }

  private putPerson(row: PersonRow): void {
    const person: PersonRecord = {
      ...row,
      mustChange: Boolean(row.mustChange),
      factorOverdue: Boolean(row.factorOverdue),
      factors: JSON.parse(row.factors) as FactorKind[],
      can: row.can === null ? null : (words(row.can) as Ability[]),
      networks: words(row.networks),
      ...(row.can !== null && this.settings.get('programs.paused').includes(row.id) && { isPaused: true }),
      identities: JSON.parse(row.identities) as IdentityRecord[],
    }
    for (const { provider, subject } of person.identities)
      if (subject !== null) this.peopleBySubject.set(`${provider} ${subject}`, person)
    this.people.set(person.id, person)
    this.peopleByNo.set(person.no, person)
    this.peopleByName.set(person.name, person)
    if (person.name !== plainName(person.name)) this.unnormalised.add(person)
  }

  private putGroup(row: Row<'group'>): GroupRecord {
    const members = this.all<{ personId: string }>(
      'SELECT personId FROM group_member WHERE groupId = ?',
      row.id,
    )
    const group = { ...row, members: new Set(members.map((member) => member.personId)) }
    this.groups.set(row.id, group)
    return group
  }

  /** The stored members of a channel: all, or only 1 person. */
  private readMembers(...key: [channelId: string, personId?: string]): Map<number, Membership> {
    const { byGroup, byName, firstReadable } = key.length === 1 ? selectMembers.all : selectMembers.one
    const members = new Map<number, Membership>()
    for (const m of this.all<{ no: number; groupId: string }>(byGroup, ...key))
      members.set(m.no, { role: 'member', via: m.groupId, from: 1 })
    for (const m of this.all<{ no: number; role: MemberRole; origin: string | null }>(byName, ...key)) {
      const throughGroup = members.get(m.no)
      if (m.origin === null) members.set(m.no, { role: m.role, via: null, from: 1 })
      else if (throughGroup) throughGroup.role = m.role
    }
    for (const sql of firstReadable)
      for (const { no, seq } of this.all<{ no: number; seq: number }>(sql, ...key)) {
        const membership = members.get(no)
        if (membership) membership.from = Math.max(membership.from, seq)
      }
    for (const [no, membership] of members) {
      const person = this.peopleByNo.get(no)
      membership.isBarred = isBarred(person)
      if (readsNothing(person)) membership.from = afterAll
    }
    this.markSelfAppointed(key[0], members)
    return members
  }

  private putChannel(row: ChannelRow): ChannelRecord {
    const channel: ChannelRecord = { ...row, members: this.readMembers(row.id) }
    this.channels.set(channel.id, channel)
    this.channelsByNo.set(channel.no, channel)
    for (const personNo of channel.members.keys()) this.addChannelOf(personNo, channel)
    return channel
  }

  private addChannelOf(personNo: number, channel: ChannelRecord): void {
    const mine = this.channelsOfPerson.get(personNo)
    if (mine) mine.add(channel)
    else this.channelsOfPerson.set(personNo, new Set([channel]))
  }

  private putSession(session: SessionRecord): void {
    this.sessions.set(session.id, session)
    this.sessionsByHash.set(session.tokenHash, session)
  }

  private putDevice(device: DeviceRecord): void {
    this.devices.set(device.id, device)
    for (const key of keysOf(device)) this.devicesByThumbprint.set(key, device)
  }

  private putEdge({ channels, groups, ...row }: EdgeRow): void {
    const named = (ids: string | null) => (ids === null ? null : new Set(JSON.parse(ids) as string[]))
    const edge: EdgeRecord = {
      ...row,
      channels: named(channels),
      groups: named(groups),
      isRelay: Boolean(row.isRelay),
      isGateway: Boolean(row.isGateway),
      names: JSON.parse(row.names) as string[],
      line: lineSettings.parse(JSON.parse(row.line)),
    }
    this.edges.set(edge.id, edge)
    this.edgesByNo.set(edge.no, edge)
  }

  private all<T>(sql: string, ...args: unknown[]): T[] {
    return prepared(this.db, sql).all(...args) as T[]
  }

  private one<T>(sql: string, id: string): T | undefined {
    return prepared(this.db, sql).get(id) as T | undefined
  }
}

/** No channel gets so far: a program that may only post reads from here on. */
const afterAll = 0xffff_ffff
const selfAppointed = 'channel.selfAppointed.'
const words = (text: string): string[] => text.split(' ').filter((word) => word !== '')
const emptyChannels: ReadonlySet<ChannelRecord> = new Set()

export const isBarred = (person: Pick<PersonRecord, 'status' | 'role'> | undefined): boolean =>
  person?.status !== 'active' || !allowed('frame.sync', person.role)

/** A program without the ability `read` gets no entry, also of channels that it is in. */
export const readsNothing = (person: Pick<PersonRecord, 'can' | 'isPaused'> | undefined): boolean =>
  person !== undefined && abilitiesOf(person)?.includes('read') === false
