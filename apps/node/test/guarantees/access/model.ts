/**
 * The access rules of the manual (docs/concepts/roles.md and channels.md) as plain data and pure functions. This file imports
 * nothing from the product. Time is `Model.clock`, which counts messages.
 */

export type Role = 'owner' | 'security' | 'operator' | 'helpdesk' | 'installer' | 'auditor' | 'member'
export type ChannelRole = 'member' | 'poster' | 'manager'

export interface Account {
  name: string
  /** A `program` reads and posts, a `device` only posts, and a `webhook` reads and forwards. */
  kind: 'person' | 'program' | 'device' | 'webhook'
  role: Role
  isSuspended: boolean
  signIn: 'password' | 'linked' | 'none'
  /** After an unconfirmed password reset: the first readable time, by channel name. */
  closedBefore: Map<string, number> | null
}

export interface Credential {
  id: string
  account: string
  kind: 'session' | 'token' | 'pager' | 'receiver'
  isRevoked: boolean
  /** Created while the account was linked to an identity provider. */
  isSinceLink: boolean
}

export interface Channel {
  name: string
  kind: 'group' | 'announcement' | 'open' | 'direct'
  named: Set<string>
  groups: Set<string>
  roles: Map<string, ChannelRole>
  /** The first readable time of each current member. */
  readsFrom: Map<string, number>
  /** Programs that someone who manages tokens has added. */
  assigned: Set<string>
}

export interface Message {
  channel: string
  at: number
  sender: string
  /** The original text and the file have the first marker; each edit adds one. */
  markers: string[]
  isUrgent?: boolean
  /** The text names everyone, which mentions those who are members at that time. */
  mentioned?: string[]
  /** Also by retention. */
  isDeleted?: boolean
  /** Members for whom it became readable after it was sent. */
  lateReaders?: string[]
  /** An escalation has the markers of its alarm, and ends with it. */
  original?: Message
  /** It is a device's input, of which each of its channels has a copy. */
  isInput?: boolean
  alarm?: 'open' | 'closed'
  /** Assigned by the product. The rules do not use these. */
  seq: number
  replyTo?: number
  file?: string
}

export interface DutyRole {
  name: string
  channel: string
  /** Stands for the calendar, which has no free text. */
  marker: string
  /** The planned holder, and then the overrides and the take, oldest first. All cover the whole run. */
  claims: { person: string; isTake?: true }[]
}

export interface Silence {
  id: string
  channel: string
  /** Its reason, which is also in a notice at the time `at`. */
  marker: string
  at: number
  isActive: boolean
  /** Its notice has expired. */
  isDeleted?: boolean
}

export interface Model {
  clock: number
  accounts: Map<string, Account>
  credentials: Map<string, Credential>
  groups: Map<string, Set<string>>
  channels: Map<string, Channel>
  messages: Message[]
  /** By channel name. */
  dutyRoles: Map<string, DutyRole>
  silences: Silence[]
  /** Markers that serve as names of people. Everyone may see them until the person is erased. */
  names: string[]
  /** Only their senders see these. */
  undelivered: Pick<Message, 'channel' | 'sender' | 'markers'>[]
}

export function get<T>(map: ReadonlyMap<string, T>, key: string): T {
  const value = map.get(key)
  if (value === undefined) throw new Error(`${key} is unknown`)
  return value
}

export const canChat = ({ isSuspended, role }: Account): boolean =>
  !isSuspended && role !== 'auditor' && role !== 'installer'

export const managesTokens = ({ role }: Account): boolean => role === 'owner' || role === 'security'

export const isMember = (channel: Channel, name: string): boolean => channel.readsFrom.has(name)

/** Whether the credential gives access to any conversation. */
export function isUsable(model: Model, id: string): boolean {
  const credential = model.credentials.get(id)
  return credential !== undefined && !credential.isRevoked && canChat(get(model.accounts, credential.account))
}

function firstReadable(model: Model, channel: Channel, name: string): number {
  const closedBefore = get(model.accounts, name).closedBefore?.get(channel.name) ?? 0
  return Math.max(channel.readsFrom.get(name) ?? Infinity, closedBefore)
}

/** Whether the message is in the history that the credential may read. */
export function inHistory(
  model: Model,
  id: string,
  message: Pick<Message, 'channel' | 'at' | 'isDeleted'>,
): boolean {
  if (!isUsable(model, id) || message.isDeleted) return false
  const { account, kind } = get(model.credentials, id)
  const channel = get(model.channels, message.channel)
  if (get(model.accounts, account).kind === 'device') return false
  if (kind === 'receiver' && !channel.assigned.has(account)) return false
  return message.at >= firstReadable(model, channel, account)
}

/** The recipients of an open alarm see its text, even if they joined later. */
export function isRecipient(model: Model, id: string, message: Message): boolean {
  if (!isUsable(model, id) || message.alarm !== 'open') return false
  const { name, kind } = get(model.accounts, get(model.credentials, id).account)
  return kind === 'person' && name !== message.sender && isMember(get(model.channels, message.channel), name)
}

/** Whether the credential may read the channel's next message. */
const isReader = (model: Model, id: string, channel: string): boolean =>
  inHistory(model, id, { channel, at: model.clock })

export const readableCalendars = (model: Model, id: string): DutyRole[] =>
  [...model.dutyRoles.values()].filter(({ channel }) => isReader(model, id, channel))

/** An active silence is also listed for those who joined later. */
export const listedSilences = (model: Model, id: string): Silence[] =>
  model.silences.filter(({ channel, isActive }) => isActive && isReader(model, id, channel))

/** An edit replaces the text, but not the file. */
const currentMarkers = ({ markers, file }: Message): string[] =>
  markers.filter((_, at) => at === markers.length - 1 || (at === 0 && file))

export const undeliveredMarkers = (model: Model, id: string): string[] =>
  model.undelivered
    .filter(({ sender }) => isUsable(model, id) && sender === get(model.credentials, id).account)
    .flatMap(({ markers }) => markers)

export const readableMarkers = (model: Model, id: string): string[] => [
  ...model.names,
  ...undeliveredMarkers(model, id),
  ...[
    ...readableCalendars(model, id),
    ...listedSilences(model, id),
    ...model.silences.filter((notice) => inHistory(model, id, notice)),
  ].map(({ marker }) => marker),
  ...model.messages
    .filter((message) => inHistory(model, id, message) || isRecipient(model, id, message))
    .flatMap(currentMarkers),
]

/** The markers of all texts that still exist, for whichever reader. */
export const storedMarkers = (model: Model): string[] => [
  ...model.names,
  ...model.undelivered.flatMap(({ markers }) => markers),
  ...model.silences.map(({ marker }) => marker),
  ...model.messages.filter(({ isDeleted }) => !isDeleted).flatMap(currentMarkers),
]

export const canHold = (model: Model, { channel }: DutyRole, name: string): boolean =>
  canChat(get(model.accounts, name)) && isMember(get(model.channels, channel), name)

export const holderOf = (model: Model, role: DutyRole): string | undefined =>
  role.claims.findLast(({ person }) => canHold(model, role, person))?.person

export function takeRole(role: DutyRole, person: string): void {
  role.claims = [...role.claims.filter(({ isTake }) => !isTake), { person, isTake: true }]
}

export function ringsPager(model: Model, id: string, message: Message): boolean {
  if (!inHistory(model, id, message)) return false
  const { account } = get(model.credentials, id)
  if (message.sender === account || message.lateReaders?.includes(account)) return false
  if (message.alarm !== undefined) return message.alarm === 'open'
  return (
    Boolean(message.isUrgent || message.mentioned?.includes(account)) ||
    get(model.channels, message.channel).kind === 'direct'
  )
}

export function mayPost(model: Model, name: string, channel: Channel): boolean {
  const account = get(model.accounts, name)
  if (!canChat(account) || account.kind === 'webhook' || !isMember(channel, name)) return false
  return channel.kind !== 'announcement' || (channel.roles.get(name) ?? 'member') !== 'member'
}

/** The channels that get a device's alarm if it names none. */
export const alarmChannels = (model: Model, device: string): Channel[] =>
  [...model.channels.values()].filter((each) => each.assigned.has(device) && mayPost(model, device, each))

/** A channel manager opens the history as far back as they can read it. Anyone else opens only later messages. */
function openedBy(model: Model, channel: Channel, actor: string): number {
  if (channel.kind === 'open' || channel.kind === 'direct') return 0
  return channel.roles.get(actor) === 'manager' ? firstReadable(model, channel, actor) : model.clock
}

/** Derives the members from the names and groups, after `actor` has changed those. */
export function updateMembers(model: Model, actor: string): void {
  for (const channel of model.channels.values()) {
    const inGroups = [...channel.groups].flatMap((group) => [...get(model.groups, group)])
    const members = new Set([...channel.named, ...inGroups])
    for (const name of members)
      if (!isMember(channel, name)) channel.readsFrom.set(name, openedBy(model, channel, actor))
    for (const name of channel.readsFrom.keys())
      if (!members.has(name))
        for (const each of [channel.readsFrom, channel.roles, channel.assigned]) each.delete(name)
  }
}

/** Adding a present member again can open more history. */
export function addByName(model: Model, channel: Channel, name: string, actor: string): void {
  const from = openedBy(model, channel, actor)
  channel.named.add(name)
  if (from < firstReadable(model, channel, name) || !isMember(channel, name))
    channel.readsFrom.set(name, from)
  if (channel.kind !== 'direct' && managesTokens(get(model.accounts, actor))) channel.assigned.add(name)
}

export function addChannel(model: Model, name: string, kind: Channel['kind']): Channel {
  const sets = { named: new Set<string>(), groups: new Set<string>(), assigned: new Set<string>() }
  const channel: Channel = { name, kind, roles: new Map(), readsFrom: new Map(), ...sets }
  model.channels.set(name, channel)
  return channel
}

export function addMessage(model: Model, message: Omit<Message, 'at'>): void {
  model.messages.push({ ...message, at: model.clock++ })
}

export function deleteMessage(model: Model, message: Message): void {
  message.isDeleted = true
  if (message.alarm) message.alarm = 'closed'
  for (const copy of model.messages.filter(({ original }) => original === message)) deleteMessage(model, copy)
}

/** Everything in the channel is older than its retention. */
export function expire(model: Model, channel: string): void {
  for (const message of model.messages) if (message.channel === channel) deleteMessage(model, message)
  model.undelivered = model.undelivered.filter((each) => each.channel !== channel)
  for (const silence of model.silences) if (silence.channel === channel) silence.isDeleted = true
}

export function revoke(model: Model, account: string, matches: (credential: Credential) => boolean): void {
  for (const each of model.credentials.values())
    if (each.account === account && matches(each)) each.isRevoked = true
}
