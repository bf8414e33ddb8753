/** Channels: inputs, views, and the service behind the procedures. */

import * as z from 'zod'
import { type Caller, type ListQuery, listQuery, type Page, reference, references } from './calls.ts'
import { limits } from './limits.ts'
import {
  channelKindSchema,
  idSchema,
  lineSchema,
  type MemberRole,
  memberRoles,
  nameSchema,
  retentionDaysSchema,
} from './names.ts'
import type { UserChannel } from './permissions/facts.ts'
import type { SourceFacts } from './permissions/sources.ts'

export const channelsQuery = z
  .object({
    ...listQuery.unwrap().shape,
    kind: channelKindSchema.optional(),
    archived: z.boolean().optional(),
  })
  .prefault({})
export type ChannelsQuery = z.infer<typeof channelsQuery>

export const channelGet = z.object({
  id: idSchema,
  /** If the channel has more members, `members` lists only the caller and the managers, up to this number. */
  maxMembers: z.int().min(1).max(limits.listRows).optional(),
})
export type ChannelGet = z.infer<typeof channelGet>

export const channelMembersQuery = listQuery.unwrap().extend({ id: idSchema, person: idSchema.optional() })
export type ChannelMembersQuery = z.infer<typeof channelMembersQuery>

export const channelCreate = z.object({
  name: nameSchema,
  kind: z.enum(['group', 'open', 'announcement']),
  topic: lineSchema(limits.topicLength).default(''),
  members: references.default([]),
  groups: references.default([]),
  retentionDays: retentionDaysSchema.optional(),
  fileRetentionDays: retentionDaysSchema.default(null),
})
export type ChannelCreate = z.infer<typeof channelCreate>

export const channelUpdate = z.object({
  id: idSchema,
  name: nameSchema.optional(),
  topic: lineSchema(limits.topicLength).optional(),
  retentionDays: retentionDaysSchema.optional(),
  fileRetentionDays: retentionDaysSchema.optional(),
})
export type ChannelUpdate = z.infer<typeof channelUpdate>

/** The channel gets the facility's default retention. */
export const channelCreateOwn = channelCreate.pick({ name: true, kind: true, topic: true, members: true })
export type ChannelCreateOwn = z.infer<typeof channelCreateOwn>

export const channelTopic = z.object({ id: idSchema, topic: lineSchema(limits.topicLength) })
export type ChannelTopic = z.infer<typeof channelTopic>

export const channelArchived = z.object({ id: idSchema, archived: z.boolean() })
export type ChannelArchived = z.infer<typeof channelArchived>

export const directInput = z.object({ person: reference })

/** The other people; the caller is always included. */
export const directGroupInput = z.object({ people: references.min(1) })

export const channelDefault = z.object({
  id: idSchema,
  isDefault: z.boolean(),
  /** With `isDefault`: also adds all active people who can chat. */
  addEveryone: z.boolean().default(false),
})
export type ChannelDefault = z.infer<typeof channelDefault>

export const channelMembers = z.object({
  id: idSchema,
  members: references.default([]),
  groups: references.default([]),
  /** Returns an empty `members`, whose cost would grow with their number. */
  omitMembers: z.boolean().optional(),
})
export type ChannelMembers = z.infer<typeof channelMembers>

export const channelMemberRole = z.object({
  id: idSchema,
  person: idSchema,
  role: z.enum(memberRoles),
  /** Returns an empty `members`, whose cost would grow with their number. */
  omitMembers: z.boolean().optional(),
})
export type ChannelMemberRole = z.infer<typeof channelMemberRole>

/** What everybody who sees a channel sees of it. */
export interface ChannelFacts extends UserChannel {
  id: string
  /** Null for a direct channel. */
  name: string | null
  topic: string
  /** Sequence of the newest entry. */
  head: number
  /** Oldest sequence that the person reads: what retention has left, and what came after a role put them in. */
  floor: number
}

/** Only `channels.listAll` and a channel's details have `source`, which concerns archiving. */
export interface ChannelView extends ChannelFacts {
  /** What to show: the name, or for a direct channel the people's names. */
  title: string
  lastAt: number | null
  retentionDays: number | null
  /** Null: files are kept as long as their messages. */
  fileRetentionDays: number | null
  memberCount: number
  /** Whether the caller is a member. */
  joined: boolean
  /** Set when new people join it. */
  isDefault?: true
  createdAt: number
}

export interface ChannelMember extends SourceFacts {
  id: string
  name: string
  displayName: string
  role: MemberRole
  /** Name of the group that brings the person in; null: added by name. */
  via: string | null
  /** A device, an outgoing webhook or a heartbeat that does not use this channel, until an owner or security officer adds it. */
  isUnassigned?: true
  isProgram?: true
  /** It posts the node's alerts or escalations. */
  isBuiltIn?: true
  isSuspended?: true
  /** The earliest time at which the membership can have begun. */
  joinedAt?: number
  delivered: number
  read: number
}

export interface ChannelDetail extends ChannelView, SourceFacts {
  members: ChannelMember[]
  groups: ({ id: string; name: string } & SourceFacts)[]
  /** Set when the caller may archive and unarchive it. */
  mayArchive?: true
}

/** A channel's details without the fields that every message changes. */
export interface ChannelMembership extends Omit<ChannelDetail, 'head' | 'floor' | 'lastAt' | 'members'> {
  members: Omit<ChannelMember, 'delivered' | 'read'>[]
}

export interface ChannelsApi {
  /** Channels the caller is in, and open ones. */
  list(query: ListQuery, caller: Caller): Promise<Page<ChannelView>>
  /** Every channel that is not direct. */
  listAll(query: ChannelsQuery, caller: Caller): Promise<Page<ChannelView>>
  get(value: ChannelGet, caller: Caller): Promise<ChannelDetail>
  members(query: ChannelMembersQuery, caller: Caller): Promise<Page<ChannelMember>>
  create(value: ChannelCreate, caller: Caller): Promise<ChannelView>
  mayCreate(caller: Caller): Promise<boolean>
  createOwn(value: ChannelCreateOwn, caller: Caller): Promise<ChannelView>
  setTopic(value: ChannelTopic, caller: Caller): Promise<ChannelView>
  setArchived(value: ChannelArchived, caller: Caller): Promise<void>
  direct(value: { person: string }, caller: Caller): Promise<ChannelView>
  directGroup(value: { people: string[] }, caller: Caller): Promise<ChannelView>
  setDefault(value: ChannelDefault, caller: Caller): Promise<ChannelView>
  update(value: ChannelUpdate, caller: Caller): Promise<ChannelView>
  archive(value: { id: string }, caller: Caller): Promise<void>
  unarchive(value: { id: string }, caller: Caller): Promise<void>
  addMembers(value: ChannelMembers, caller: Caller): Promise<ChannelDetail>
  removeMembers(value: ChannelMembers, caller: Caller): Promise<ChannelDetail>
  setMemberRole(value: ChannelMemberRole, caller: Caller): Promise<ChannelDetail>
  join(value: { id: string }, caller: Caller): Promise<ChannelView>
  leave(value: { id: string }, caller: Caller): Promise<void>
}
