import type { LineClass } from '@holdfast/api/contract/edges'
import type {
  Answer,
  ReplicaPosition,
  StateFrame,
  WireEntries,
  WireRecord,
} from '../../../../edge/link/protocol.ts'
import { replicated } from '../../../../edge/link/replicated-tables.ts'
import type { Log } from '../../../../log/log.ts'
import type { Clock } from '../../../../platform/clock.ts'
import type { ChannelRecord, Directory, EdgeRecord } from '../../../../state/directory.ts'
import { isInScope } from '../../../../state/edge-scope.ts'
import type { MovedReceipt } from '../../../../state/effects.ts'
import { channelNoOf, seqOf } from '../../../../state/keys.ts'
import type { ReceiptRow } from '../../../../state/receipt-row.ts'
import { keyOf } from '../../../../state/record-key.ts'
import { channelOfSetting } from '../../../../state/settings/table.ts'
import { isSiteAlertSource } from '../../../../state/site-alert-rules.ts'
import type { LostAtEdge } from '../../../messaging/messages/lost-entries.ts'
import { SitePrograms, type SiteProgramsOptions } from '../../../messaging/tokens/site-programs.ts'
import { AlarmRecords, isAlarmKind } from './alarm-records.ts'
import { ChannelCursors } from './channel-cursors.ts'
import type { Change, Feed, ReceiptCursor } from './feed.ts'
import { LinkSessions } from './link-sessions.ts'
import { MemberDeltas } from './member-deltas.ts'
import { ProfileFeed } from './profile-feed.ts'

/** In one frame: reading them stops everybody else at this node. */
const mostRecords = 200
const maxReceipts = 1000
/** What one takes on the line, compressed: about so many bytes, for frames that have little room. */
const recordBytes = 60
const receiptBytes = 5
/** Text becomes smaller by this on the line. */
const compression = 2
const dayMs = 86_400_000

/** What an answer is about, by channel and sequence: the edge gets it after that. `all`: after everything. */
export type About = readonly [channelNo: number, seq: number] | 'all' | null

export interface ReplicatorOptions {
  edgeId: string
  feed: Feed
  log: Pick<Log, 'index'>
  directory: Directory
  clock: Pick<Clock, 'now'>
  /** Version of this program: another one may have records of another kind. */
  version: string
  /** Whether the line has carried what it may in an hour: only urgent messages go on. */
  isTextUsedUp: () => boolean
  snmpUsers?: SiteProgramsOptions['snmpUsers']
  /** The edge has entries that this state lacks. */
  onLost?: (lost: LostAtEdge) => void
}

/**
 * What one edge node lacks. It is read whenever a frame can leave, so changes gather on a slow line, and a live edge, one that
 * was cut off and a new one are served alike.
 */
export class Replicator {
  /** The edge node's heads when the link opened, by channel number. */
  firstHeads: ReadonlyMap<number, number> = new Map()
  readonly sessions: LinkSessions
  readonly #o: ReplicatorOptions
  /** The site's users, who have a session there or can sign in during an outage; and the people whose devices it has. */
  readonly #people = new Set<string>()
  readonly #met = new Set<string>()
  /** A full copy also has the approved devices of the site's signed-out users, who need them to sign in during an outage. */
  readonly #copiedDevices = new Set<string>()
  readonly #entries: ChannelCursors
  readonly #programs: SitePrograms
  readonly #profiles: ProfileFeed
  readonly #alarms: AlarmRecords
  readonly #members: MemberDeltas
  /** The edge node's heads of channels that are empty there or have returned to its scope, until their backfill starts. */
  readonly #dormant = new Map<number, number>()
  /** When the changes were looked at last, and the time before: `due` is about what happened in between. */
  #looked = { at: 0, before: 0 }
  #due: Change[] = []
  #isRescoped = false
  /** The last frame had no index, so the edge node waits for the rest. */
  #isPartial = false
  /** Index up to which `due` reaches. */
  #until = 0
  /** Index from which the edge goes on after a cut, and whether it has to be told a newer one. */
  #since = 0
  #owesIndex = false
  /** Ranges of entries that changed although no newer one says so. */
  readonly #again: string[] = []
  readonly #receipts = new Map<string, ReceiptRow>()
  /** Where the marks go on that moved while the edge was away; null: it has them. */
  #receiptsAfter: ReceiptCursor | null = null
  /** Numbers of channels whose marks the edge lacks. */
  #unmarked: number[] = []
  #answers: { answer: Answer; about: About }[] = []
  #first: Pick<StateFrame, 'all' | 'copiedFor' | 'branches' | 'back' | 'edgeNo' | 'records'> = {}
  #isLive = false

  constructor(options: ReplicatorOptions) {
    this.#o = options
    this.sessions = new LinkSessions(options.edgeId)
    const serves = (channel: ChannelRecord) => !this.edge?.isGateway && this.#isInScope(channel)
    this.#programs = new SitePrograms({ ...options, serves })
    this.#entries = new ChannelCursors(options)
    this.#members = new MemberDeltas(options.directory)
    this.#profiles = new ProfileFeed(options.feed)
    this.#alarms = new AlarmRecords(options.feed, (no) => this.has(no))
  }

  /** Undefined once it was removed. */
  get edge(): EdgeRecord | undefined {
    return this.#o.directory.edges.get(this.#o.edgeId)
  }

  /** The edge says what it has. */
  begin(position: ReplicaPosition): void {
    const { feed, log, directory, edgeId, version, clock } = this.#o
    const isKnown =
      position.version === version &&
      position.copiedFor === position.edgeVersion &&
      position.index <= log.index &&
      feed.knowsSince(position.branch, position.index)
    const since = isKnown ? position.index : -1
    this.#until = log.index
    this.#members.checkpoint()
    const isNew = position.index === 0 && position.heads.length === 0
    this.#looked = { at: clock.now(), before: isNew ? clock.now() : (position.at ?? 0) }
    this.#since = Math.max(0, since)
    this.#due = isKnown ? feed.due(since, log.index) : feed.everything()
    this.#receiptsAfter = { index: since + 1, row: 0 }
    const due = new Set(this.#due.map(({ id }) => id))
    this.sessions.begin(position, directory)
    this.#programs.begin(position, isKnown)
    for (const session of directory.sessions.values()) {
      if (!this.sessions.has(session)) continue
      this.#people.add(session.personId)
      if (!due.has(session.id)) this.#met.add(session.personId)
    }
    const signedOut = new Set(feed.offlineUsersOf(edgeId).filter((id) => !this.#people.has(id)))
    for (const personId of signedOut) this.#people.add(personId)
    for (const { id, personId, status } of isKnown ? [] : directory.devices.values()) {
      if (status !== 'approved' || !signedOut.has(personId)) continue
      this.#copiedDevices.add(id)
      this.#due.push({ kind: 'device', id })
    }
    if (!isKnown)
      for (const personId of this.#people) this.#due.push(...feed.recordsOf('siteUsers', personId))
    this.#first = {
      ...(!isKnown && { all: version, copiedFor: position.edgeVersion }),
      ...this.#historyOf(position),
    }
    if (!isKnown)
      for (const channel of directory.channels.values()) if (this.has(channel.no)) this.#copyAlarms(channel)
    this.#due.push(...this.#rescoped(), ...this.#profiles.begin(position, isKnown))
    // An edit that is still to come brings the text.
    this.firstHeads = new Map(position.heads)
    for (const key of position.stale ?? [])
      if (feed.revisionOf(key) <= (this.firstHeads.get(channelNoOf(key)) ?? 0))
        this.#again.push(`${key}-${key}`)
  }

  /** Replicates a session whose use at this gateway the log cannot record now. */
  addUnrecorded(id: string): void {
    if (!this.sessions.unrecorded.has(id)) this.#due.push({ kind: 'session', id })
    this.sessions.unrecorded.add(id)
  }

  /** Channels may have come into the scope, or left it, although they have not changed. */
  rescope(): void {
    this.#isRescoped = true
  }

  #rescoped(): Change[] {
    const due = new Set(this.#due.map(({ id }) => id))
    return [...this.#o.directory.channels.values()]
      .filter((each) => !due.has(each.id) && this.has(each.no) !== this.#isInScope(each))
      .map(({ id }) => ({ kind: 'channel', id }))
  }

  /** Whether the edge gets a channel. */
  has(channelNo: number): boolean {
    return this.#entries.headOf(channelNo) !== undefined
  }

  /** Whether somebody has signed in at the edge. */
  knows(personId: string): boolean {
    return this.#people.has(personId)
  }

  /** How many entries the edge does not have yet. */
  get lacks(): number {
    return this.#entries.count
  }

  written(channelNo: number, mayBeUrgent = false): void {
    this.#entries.written(channelNo, mayBeUrgent)
    if (!mayBeUrgent) return
    // It is new, also if a node whose clock is behind this one's has dated it.
    const at = this.#o.directory.channelsByNo.get(channelNo)?.lastAt ?? Number.POSITIVE_INFINITY
    this.#looked = { at: Math.min(this.#looked.at, at), before: Math.min(this.#looked.before, at) }
  }

  moved(receipts: readonly MovedReceipt[]): void {
    for (const { channelNo, personNo, delivered, read } of receipts)
      if (this.has(channelNo))
        this.#receipts.set(`${channelNo} ${personNo}`, [channelNo, personNo, delivered, read])
  }

  answer(answer: Answer, about: About): void {
    this.#answers.push({ answer, about })
  }

  /** What is to be said now of a class, in about so many bytes; null: nothing. */
  next(kind: LineClass, room: number): StateFrame | null {
    if (kind === 'marks') return this.#moreReceipts(room)
    const { clock } = this.#o
    if (kind === 'files') return this.#morePictures()
    if (kind === 'urgent' && !this.#entries.hasUrgent) return null
    const at = clock.now()
    const frame: StateFrame = { t: 'state', at, ...this.#first }
    this.#first = {}
    const { records = [] } = frame
    // Entries also wait for the changes made since the last look: a revocation must not arrive after the entries that followed it.
    this.#takeDue(records, this.#takeDue(records, room, at), at)
    if (records.length > 0) frame.records = records
    const continues = this.#isPartial
    this.#isPartial = this.#due.length > 0
    // More that belongs together comes with the next frame.
    if (this.#isPartial) return frame
    const isHeld = this.#o.isTextUsedUp()
    const changed = this.#again.splice(0).flatMap((range) => this.#changedEntries(range, at))
    const isUrgent = kind === 'urgent' || isHeld
    const entries = [...changed, ...this.#entries.take({ isUrgent, at, room: room * compression })]
    if (entries.length > 0) frame.entries = entries
    const answers = this.#readyAnswers(isHeld)
    if (answers.length > 0) frame.answers = answers
    if (!this.#isLive && (this.#entries.isCaughtUp || isHeld)) {
      frame.live = true
      this.#isLive = true
    }
    if (Object.keys(frame).length === 2 && !continues) return null
    // With something else they cost little.
    if (this.#receipts.size > 0 && this.edge?.line.hourlyKb.marks === null)
      frame.marks = this.#movedReceipts()
    return { ...frame, index: this.#wholeIndex() }
  }

  /** Moves due changes into `records`, and looks for newer ones if none is left. @returns the remaining room */
  #takeDue(records: WireRecord[], room: number, at: number): number {
    let [taken, left] = [0, room]
    for (; taken < this.#due.length && records.length < mostRecords && left > 0; taken++) {
      const { kind, id } = this.#due[taken] as Change
      const found = kind === 'messages' ? [] : this.#records(kind, id)
      if (kind === 'messages') this.#again.push(id)
      const channel = kind === 'channel' && this.#o.directory.channels.get(id)
      if (channel) found.push(...this.#programs.sourcesWith(channel))
      records.push(...found)
      left -= found.reduce((sum, record) => sum + sizeOf(record), 0)
    }
    this.#due.splice(0, taken)
    const { feed, log } = this.#o
    if (this.#due.length === 0 && (this.#until < log.index || this.#isRescoped)) {
      this.#due = feed.due(this.#until, log.index)
      this.#until = log.index
      this.#members.checkpoint()
      this.#looked = { at, before: this.#looked.at }
      // Behind the people who are in them.
      if (this.#isRescoped) this.#due.push(...this.#rescoped())
      this.#isRescoped = false
    }
    return left
  }

  /** What the next line goes on from: while the edge lacks marks of before, it does not move. */
  #wholeIndex(): number {
    this.#owesIndex = this.#receiptsAfter !== null || this.#unmarked.length > 0
    if (!this.#owesIndex) this.#since = this.#until
    return this.#since
  }

  #morePictures(): StateFrame | null {
    const record = this.#isLive && this.#due.length === 0 ? this.#profiles.nextPicture() : null
    if (record === null) return null
    return {
      t: 'state',
      at: this.#o.clock.now(),
      records: [record],
      index: this.#wholeIndex(),
    }
  }

  #moreReceipts(room: number): StateFrame | null {
    const receipts = this.#previousReceipts(Math.min(maxReceipts, Math.ceil(room / receiptBytes)))
    if (receipts.length === 0) receipts.push(...this.#movedReceipts())
    const frame: StateFrame = {
      t: 'state',
      at: this.#o.clock.now(),
      ...(receipts.length > 0 && { marks: receipts }),
    }
    if (this.#due.length > 0) return receipts.length > 0 ? frame : null
    return receipts.length > 0 || this.#owesIndex ? { ...frame, index: this.#wholeIndex() } : null
  }

  #movedReceipts(): ReceiptRow[] {
    const receipts = [...this.#receipts.values()]
    this.#receipts.clear()
    return receipts
  }

  /** Those that moved while the edge was away, and of channels that are new there. */
  #previousReceipts(limit: number): ReceiptRow[] {
    const { feed } = this.#o
    while (this.#receiptsAfter !== null) {
      const { marks: receipts, next } = feed.marks(this.#receiptsAfter, limit)
      this.#receiptsAfter = next
      const known = receipts.filter(([channelNo]) => this.has(channelNo))
      if (known.length > 0) return known
    }
    const receipts: ReceiptRow[] = []
    while (this.#unmarked.length > 0 && receipts.length < limit)
      receipts.push(...feed.receiptsOf(this.#unmarked.shift() ?? 0))
    return receipts
  }

  /** An answer is heard after the entry that it is about, unless that has to wait for another hour. */
  #readyAnswers(isHeld: boolean): Answer[] {
    const isReady = ({ about }: { about: About }) =>
      about === null ||
      (about === 'all'
        ? this.#entries.isCaughtUp
        : isHeld || (this.#entries.headOf(about[0]) ?? Number.POSITIVE_INFINITY) >= about[1])
    const ready = this.#answers.filter(isReady)
    if (ready.length > 0) this.#answers = this.#answers.filter((each) => !isReady(each))
    return ready.map(({ answer }) => answer)
  }

  #records(kind: Exclude<Change['kind'], 'messages'>, id: string): WireRecord[] {
    const { feed, directory } = this.#o
    const { scope } = replicated[kind]
    if (kind === 'profile' || kind === 'picture') return this.#profiles.records(kind, id)
    if (kind === 'source') return this.#programs.source(id)
    if (isAlarmKind(kind)) return this.#alarms.records(kind, id)
    if (kind === 'channel') {
      const channel = directory.channels.get(id)
      if (channel === undefined) return []
      if (!this.#isInScope(channel)) return this.#leave(channel)
      if (!this.has(channel.no)) this.#begin(channel)
      for (const change of this.#programs.dueWith(channel)) this.#due.push(change)
    } else if (kind === 'wording') {
      const [sourceId = ''] = keyOf(kind, id)
      for (const change of this.#programs.missingWordings(sourceId)) this.#due.push(change)
      if (!this.#programs.hasWordings(sourceId)) return []
    } else if (kind === 'setting') {
      if (isSiteAlertSource(id)) return this.#programs.alertRules()
      const policyOf = directory.channels.get(channelOfSetting(id) ?? '')
      if (policyOf !== undefined && !this.#isInScope(policyOf)) return []
    } else if (kind === 'device') {
      const device = directory.devices.get(id)
      // Of somebody who has signed out the edge may still have it, and would let them in with it while its line is cut.
      if (device !== undefined && !this.#met.has(device.personId) && !this.#copiedDevices.delete(id))
        return device.status === 'revoked' ? [['gone', kind, id]] : []
    } else if (kind === 'session') {
      const session = directory.sessions.get(id)
      if (session !== undefined && !this.sessions.has(session)) return this.#programs.token(session)
      if (session !== undefined && !this.#met.has(session.personId)) this.#meet(session.personId)
    }
    if (kind === 'channel' || kind === 'group') {
      const deltas = this.#members.take(kind, id)
      if (deltas !== null) return deltas
    }
    const record = feed.record(kind, id)
    if (record === null) return []
    const owners = scope === 'signedIn' ? this.#met : scope === 'siteUsers' ? this.#people : null
    const isOthers = owners?.has(keyOf(kind, id)[0] ?? '') === false
    if (record[0] === 'session') this.sessions.mark(id, record[1])
    return isOthers && record[0] !== 'gone' ? [] : [record]
  }

  /**
   * Somebody's first session at the edge: their devices, undelivered messages and preferences come with it, and the direct channels
   * that are in scope now.
   */
  #meet(personId: string): void {
    const { directory } = this.#o
    this.#people.add(personId)
    this.#met.add(personId)
    for (const device of directory.devicesOf(personId)) this.#due.push({ kind: 'device', id: device.id })
    for (const scope of ['signedIn', 'siteUsers'] as const)
      this.#due.push(...this.#o.feed.recordsOf(scope, personId))
    for (const channel of directory.channelsOf(directory.people.get(personId)?.no ?? 0))
      if (!this.has(channel.no) && this.#isInScope(channel))
        this.#due.push({ kind: 'channel', id: channel.id })
  }

  /** Whatever its scope, an edge node gets the direct channels of the site's users. */
  #isInScope(channel: ChannelRecord): boolean {
    const { directory } = this.#o
    const { edge } = this
    if (edge === undefined) return false
    const { kind, members } = channel
    return (
      isInScope(directory, edge, channel) ||
      (kind === 'direct' &&
        [...members.keys()].some((no) => this.#people.has(directory.peopleByNo.get(no)?.id ?? '')))
    )
  }

  /** The edge node removes the members and messages of a channel that has left its scope. */
  #leave({ no }: ChannelRecord): WireRecord[] {
    return this.#entries.end(no) ? [['left', no]] : []
  }

  /** The edge gets the newest days of a channel, at least its last entry, or all of it. */
  #begin(channel: ChannelRecord): void {
    const { feed, clock } = this.#o
    const head = this.#dormant.get(channel.no)
    this.#dormant.delete(channel.no)
    this.#members.forget(channel.members)
    this.#unmarked.push(channel.no)
    for (const id of [`alarms.policy.${channel.id}`, `alarms.silences.${channel.id}`] as const)
      if (this.#o.directory.settings.has(id)) this.#due.push({ kind: 'setting', id })
    this.#copyAlarms(channel)
    this.#entries.begin(channel.no, {
      after: Math.max(this.#beforeDays(channel, clock.now()), head ?? 0),
      urgentAfter: head ?? feed.firstSince(channel, this.#looked.before) - 1,
    })
  }

  #copyAlarms(channel: ChannelRecord): void {
    for (const change of this.#alarms.allOf(channel.no, this.#beforeDays(channel) + 1)) this.#due.push(change)
  }

  /** The last sequence before the edge's days, counted back from a time: by default from its invitation, before which it gets nothing. */
  #beforeDays(channel: ChannelRecord, at = this.edge?.createdAt ?? 0): number {
    const days = this.edge?.days ?? null
    const from = days === null ? channel.floor : this.#o.feed.firstSince(channel, at - days * dayMs)
    return Math.max(0, Math.min(from, channel.head) - 1)
  }

  #changedEntries(range: string, at: number): WireEntries[] {
    const [from = 0, to = 0] = range.split('-').map(Number)
    const no = channelNoOf(from)
    const until = Math.min(seqOf(to), this.#entries.headOf(no) ?? 0)
    const channel = this.#o.directory.channelsByNo.get(no)
    if (channel === undefined) return []
    // The edge may have the last entry before its days.
    const after = Math.max(seqOf(from), this.#beforeDays(channel)) - 1
    if (after >= until) return []
    const found = this.#o.feed.entries(no, { after, until, limit: until - after, at })
    return found[2].length === 0 ? [] : [found]
  }

  /** The branches that the edge lacks, and what it has that is no more. What it claims to have gives it no right to anything. */
  #historyOf(position: ReplicaPosition): Pick<StateFrame, 'branches' | 'back' | 'edgeNo' | 'records'> {
    const { feed, directory } = this.#o
    const { branch: timeline, heads, newest, left } = position
    const shared = feed.sharedWith(timeline)
    const back: [number, number][] = []
    const records: WireRecord[] = []
    const lost: LostAtEdge['entries'] = {}
    const outOfScope = new Set(left)
    for (const [no, head] of heads) {
      const channel = directory.channelsByNo.get(no)
      const isOther = newest?.[0] === no && (feed.nameAt(no, newest[1]) ?? newest[2]) !== newest[2]
      const known = Math.min(isOther ? Math.max(0, head - 1) : head, channel?.head ?? 0, shared?.(no) ?? head)
      if (known < head) back.push([no, known])
      if (channel === undefined || !this.#isInScope(channel)) {
        if (head > 0 || !outOfScope.has(no)) records.push(['left', no])
        continue
      }
      // They go back with the entries.
      if (known < head) {
        this.#unmarked.push(no)
        lost[channel.id] = [known + 1, head]
      }
      // An empty channel restarts its backfill, because the site's first entry may be later than the core's.
      if (head === 0 || (outOfScope.has(no) && channel.members.size > 0)) this.#dormant.set(no, known)
      else this.#entries.resume(no, known < channel.head ? Math.max(known, this.#beforeDays(channel)) : known)
    }
    if (Object.keys(lost).length > 0) this.#o.onLost?.({ entries: lost, isInThisRun: shared === null })
    return {
      ...(shared !== null && { branches: feed.timelines(timeline) }),
      ...(back.length > 0 && { back, edgeNo: this.edge?.no ?? 0 }),
      ...(records.length > 0 && { records }),
    }
  }
}

/** About what it takes on the line. */
const sizeOf = (record: WireRecord): number =>
  record[0] === 'set_aside' ? recordBytes + record[1].join('').length / compression : recordBytes
