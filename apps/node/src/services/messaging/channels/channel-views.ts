import type { ChannelFacts, ChannelView } from '@holdfast/api/contract/channels'
import type { ChannelState, Entry } from '@holdfast/api/contract/frames'
import type { MemberReceipt } from '@holdfast/api/contract/messages'
import { searchText } from '@holdfast/api/contract/name-text'
import { type ChannelPreferences, isUnreadReply } from '@holdfast/api/contract/preferences'
import type { Row } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { factsOf, firstReadable, may, mayRead } from '../../../state/conversation.ts'
import { isDirectGroup, peerIdOf, peopleIn } from '../../../state/direct-pairs.ts'
import type { ChannelRecord, Directory, PersonRecord } from '../../../state/directory.ts'
import { retentionDaysOf } from '../../../state/facility-settings.ts'
import { isProvisional, messageKey, seqOf } from '../../../state/keys.ts'
import {
  type AccountPreferences,
  accountScope,
  preferenceSql,
  type StoredPreferences,
} from '../../../state/preferences.ts'
import { SourceMarks } from '../../../state/sources.ts'
import { currentTimeline, isWhole, sharedWith } from '../../../state/timelines.ts'
import { HistoryVersions } from './history-versions.ts'
import { JoinTimes } from './join-times.ts'
import { activityTimes, LastMessages } from './last-messages.ts'
import { type Scan, scanFor, UnreadCounts } from './unread-counts.ts'

type ReceiptRow = Row<'mark', 'channelNo' | 'delivered' | 'read'>

/** The newest entries that `backlog` examines. */
const backlogEntries = 200

/** How people see channels: live, in `ready` and `channel` frames, and through the API. */
export class ChannelViews {
  readonly joinTimes: JoinTimes
  readonly sources: SourceMarks
  private readonly directory: Directory
  private readonly db: Database.Database
  private readonly ofPerson: Database.Statement
  private readonly ofChannel: Database.Statement
  private readonly ofMembers: Database.Statement<[string, number], [number, number, number]>
  private readonly groups: Database.Statement
  private readonly lastMessages: LastMessages
  private readonly historyVersions: HistoryVersions
  private readonly pins: Database.Statement
  private readonly preferences: Database.Statement<[string, string], { value: string }>
  private readonly counts: UnreadCounts

  constructor(directory: Directory, db: Database.Database) {
    this.directory = directory
    this.db = db
    this.sources = new SourceMarks(directory, db)
    this.joinTimes = new JoinTimes(db)
    this.historyVersions = new HistoryVersions(db)
    this.lastMessages = new LastMessages(db)
    this.ofPerson = db.prepare('SELECT channelNo, delivered, read FROM mark WHERE personNo = ?')
    this.ofChannel = db.prepare(
      'SELECT channelNo, delivered, read FROM mark WHERE personNo = ? AND channelNo = ?',
    )
    this.ofMembers = db.prepare(
      'SELECT personNo, delivered, read FROM json_each(?) CROSS JOIN mark ON personNo = value AND channelNo = ?',
    )
    this.counts = new UnreadCounts(db)
    this.pins = db.prepare('SELECT key FROM pin WHERE key > ? AND key < ? ORDER BY key').pluck()
    this.preferences = db.prepare(preferenceSql)
    this.groups = db.prepare('SELECT groupId FROM channel_group WHERE channelId = ?').pluck()
  }

  /** On which branch of the past the heads stand. */
  timeline(): string {
    return currentTimeline(this.db)
  }

  /** Whether all is still here that a client can have on that branch. */
  keeps(timeline: string): boolean {
    return isWhole(this.db, timeline)
  }

  /** @param timeline of the client’s positions, if it is known */
  all(person: PersonRecord, timeline?: string): ChannelState[] {
    const receipts = new Map(
      (this.ofPerson.all(person.no) as ReceiptRow[]).map((mark) => [mark.channelNo, mark]),
    )
    this.historyVersions.refresh()
    const scan = this.scanOf(person)
    const shared = timeline === undefined ? null : sharedWith(this.db, timeline)
    return [...this.directory.channelsOf(person.no)].map((channel) => ({
      ...this.state(channel, person, { mark: receipts.get(channel.no), scan }),
      ...(shared !== null && { shared: shared(channel.no) }),
    }))
  }

  /** As `all`, with each channel's last message. */
  allWithLast(person: PersonRecord, timeline?: string): ChannelState[] {
    const channels = [...this.directory.channelsOf(person.no)]
    const found = this.lastMessages.of(channels, person.no)
    const times = activityTimes(channels)
    return this.all(person, timeline).map((state) => {
      const last = found.get(state.id)
      return last === undefined ? { ...state, activeAt: times.get(state.id) ?? 0 } : { ...state, last }
    })
  }

  one(channelId: string, personNo: number): ChannelState | null {
    const channel = this.directory.channels.get(channelId)
    const person = this.directory.peopleByNo.get(personNo)
    if (!person || !channel || !mayRead(channel, personNo)) return null
    this.historyVersions.refresh()
    return this.state(channel, person, { mark: this.mark(channel.no, personNo), scan: this.scanOf(person) })
  }

  /** The channels in which a user has other unread mentions than with the groups that they had before. */
  withOtherMentions(person: PersonRecord, previousGroups: readonly string[]): ChannelState[] {
    const scan = scanFor(person, () => previousGroups)
    const mentionsOf = ({ mentions, mentionDetails }: Partial<ChannelState>) =>
      JSON.stringify([mentions, mentionDetails])
    return this.all(person).filter((state) => {
      const channelNo = this.directory.channels.get(state.id)?.no ?? 0
      return mentionsOf(state) !== mentionsOf(this.counts.of(channelNo, state, scan))
    })
  }

  /** As `one`, with the channel's last message. */
  oneWithLast(channelId: string, personNo: number): ChannelState | null {
    const [state, channel] = [this.one(channelId, personNo), this.directory.channels.get(channelId)]
    const last = state && channel && this.lastMessages.of([channel], personNo).get(channelId)
    return state && last ? { ...state, last } : state
  }

  /** The channel for the API. */
  view(channel: ChannelRecord, person: PersonRecord): ChannelView {
    const { lastAt, fileRetentionDays, createdAt, members } = channel
    return {
      ...channelFacts(channel, person),
      title: this.title(channel, person.id),
      lastAt: lastAt || null,
      retentionDays: retentionDaysOf(this.directory, channel),
      fileRetentionDays,
      memberCount: members.size,
      joined: members.has(person.no),
      ...(this.directory.settings.get('defaultChannels').includes(channel.id) && { isDefault: true }),
      createdAt,
    }
  }

  /** The name; of a direct channel the other people's, and everybody's for a non-member. */
  title(channel: ChannelRecord, forPersonId: string): string {
    if (channel.kind !== 'direct') return channel.name ?? channel.id
    if (isDirectGroup(channel))
      return this.othersIn(channel, forPersonId)
        .map(({ displayName }) => displayName)
        .join(', ')
    const ids = (channel.directKey ?? '').split(':')
    const others = ids.filter((id) => id !== forPersonId)
    const shown = ids.includes(forPersonId) ? [others[0] ?? forPersonId] : ids
    return shown.map((id) => this.directory.people.get(id)?.displayName ?? id).join(' and ')
  }

  mark(channelNo: number, personNo: number): ReceiptRow | undefined {
    return this.ofChannel.get(personNo, channelNo) as ReceiptRow | undefined
  }

  /** The messages after a member's delivery position, without notices. Entries that the scan does not reach count as messages. */
  backlog({ no, head }: ChannelRecord, personNo: number): number {
    const delivered = this.mark(no, personNo)?.delivered ?? 0
    const sql = 'SELECT count(*) FROM message WHERE key > ? AND key <= ? AND kind <> 0'
    const range = [Math.max(delivered, head - backlogEntries), head].map((seq) => messageKey(no, seq))
    return (
      head -
      delivered -
      (this.db
        .prepare(sql)
        .pluck()
        .get(...range) as number)
    )
  }

  /** The delivery and read positions of these people, in their order. */
  receipts(channelNo: number, people: readonly PersonRecord[]): MemberReceipt[] {
    const rows = this.ofMembers.raw().all(JSON.stringify(people.map(({ no }) => no)), channelNo)
    const byNo = new Map(rows.map((row) => [row[0], row]))
    return people.map(({ id, no, displayName }) => {
      const row = byNo.get(no)
      return { person: id, name: displayName, delivered: row?.[1] ?? 0, read: row?.[2] ?? 0 }
    })
  }

  channelPreferences(personId: string, channelId: string): ChannelPreferences {
    const { changedAt: _, ...preferences }: StoredPreferences = JSON.parse(
      this.preferences.get(personId, channelId)?.value ?? '{}',
    )
    return preferences
  }

  /** Whether a user has read a stored entry. */
  hasRead(entry: Entry, personNo: number): boolean {
    const { channels, peopleByNo } = this.directory
    const read = this.mark(channels.get(entry.channel)?.no ?? 0, personNo)?.read ?? 0
    if (entry.seq === 0 || entry.seq > read) return false
    const personId = peopleByNo.get(personNo)?.id ?? ''
    return !entry.data?.thread || !isUnreadReply(entry, this.channelPreferences(personId, entry.channel))
  }

  accountPreferences(personId: string): AccountPreferences {
    return JSON.parse(this.preferences.get(personId, accountScope)?.value ?? '{}')
  }

  /** Ids of the groups whose people are in the channel. */
  groupsOf(channelId: string): string[] {
    return this.groups.all(channelId) as string[]
  }

  private state(
    channel: ChannelRecord,
    person: PersonRecord,
    { mark, scan }: { mark: ReceiptRow | undefined; scan: Scan },
  ): ChannelState {
    const facts = channelFacts(channel, person)
    const preferences = this.channelPreferences(person.id, channel.id)
    const read = mark?.read ?? 0
    const state: ChannelState = {
      ...facts,
      delivered: mark?.delivered ?? 0,
      read,
      ...this.counts.of(channel.no, { head: facts.head, floor: facts.floor, read, preferences }, scan),
      mayPost: may('send', channel, person),
    }
    const historyVersion = this.historyVersions.of(channel.no)
    if (historyVersion !== undefined) state.historyVersion = historyVersion
    if (may('pin', channel, person)) state.mayPin = true
    const pins = this.pins.all(
      messageKey(channel.no, facts.floor - 1),
      messageKey(channel.no + 1, 0),
    ) as number[]
    if (pins.length > 0) state.pins = pins.map(seqOf)
    if (Object.keys(preferences).length > 0) state.preferences = preferences
    const peer = channel.kind === 'direct' ? this.peerOf(channel, person) : undefined
    if (peer) state.peer = peer
    if (isDirectGroup(channel)) state.peers = this.othersIn(channel, person.id)
    if (isProvisional(channel.no)) state.provisional = true
    return state
  }

  private scanOf(person: PersonRecord): Scan {
    return scanFor(person, () => this.directory.groupIdsOf(person.id))
  }

  private othersIn(channel: ChannelRecord, personId: string): NonNullable<ChannelState['peers']> {
    return peopleIn(this.directory, channel)
      .filter(({ id }) => id !== personId)
      .map(({ id, name, displayName }) => ({ id, name, displayName }))
  }

  /** The other person of a direct channel; oneself in the channel with oneself. */
  private peerOf(channel: ChannelRecord, self: PersonRecord): ChannelState['peer'] {
    // Never one of the members: a client that took the group for a pair would send that person's private messages to the whole group.
    if (isDirectGroup(channel)) {
      const names = this.othersIn(channel, self.id).map(({ name }) => name)
      return { id: channel.id, name: names.join(',@'), displayName: this.title(channel, self.id) }
    }
    const person = this.directory.people.get(peerIdOf(channel.directKey ?? '', self.id))
    return person && { id: person.id, name: person.name, displayName: person.displayName }
  }
}

const channelFacts = (channel: ChannelRecord, person: PersonRecord): ChannelFacts => {
  const { id, name, topic, head } = channel
  const floor = firstReadable(channel, person.no)
  return { id, name, topic, head, floor, ...factsOf(channel, person) }
}

/** Whether a search for channels finds this one; `text` is in lower case. */
export const isFound = ({ title, topic }: ChannelView, text: string): boolean =>
  searchText(title).includes(text) || searchText(topic).includes(text)
