import { pagerPlatform } from '@holdfast/api/contract/pager-link'
import type Database from 'better-sqlite3'
import { encodeEntry, type ReplicatedEntry } from '../../../../edge/link/entry-codec.ts'
import {
  entryNameSql,
  type WireEntries,
  type WireRecord,
  type WireTimelines,
} from '../../../../edge/link/protocol.ts'
import {
  columnsOf,
  type ReplicatedKind,
  replicated,
  replicatedKinds,
} from '../../../../edge/link/replicated-tables.ts'
import { channelLists } from '../../../../edge/replica/channel-lists.ts'
import { groupMembersSql } from '../../../../edge/replica/group-members.ts'
import { keptFrom } from '../../../../state/agreed-time.ts'
import { AlarmRows } from '../../../../state/alarms/alarm-rows.ts'
import type { ChannelRecord, Directory } from '../../../../state/directory.ts'
import { messageKey, seqOf } from '../../../../state/keys.ts'
import { isUrgentSql } from '../../../../state/operations/urgent-sql.ts'
import type { ReceiptRow } from '../../../../state/receipt-row.ts'
import { hasKeySql, idSql, keyOf } from '../../../../state/record-key.ts'
import { declarationOf, type SettingKey } from '../../../../state/settings/table.ts'
import { sharedWith } from '../../../../state/timelines.ts'

/** Derived settings are sent by `SitePrograms`. */
const isSentAsStored = (key: string) => ['all', 'channel'].includes(declarationOf(key)?.edges ?? 'none')
/** So many are looked through: behind more, an urgent one is late anyhow. */
const urgentWithin = 5000

/** A record that changed; `messages` names rows of messages by their keys, `FIRST-LAST`. */
export interface Change {
  kind: ReplicatedKind | 'messages'
  id: string
}

/** A place among the marks: when one moved last, and its row. */
export interface ReceiptCursor {
  index: number
  row: number
}

/** Reads what edge nodes are sent, always as it is now: live, after a cut and for the first copy alike. */
export class Feed {
  readonly alarms: AlarmRows
  readonly #db: Database.Database
  readonly #directory: Directory
  readonly #changed: Database.Statement
  readonly #entries: Database.Statement
  readonly #receipts: Database.Statement
  readonly #receiptsOf: Database.Statement
  readonly #lists: ((channel: ChannelRecord) => unknown[])[]
  readonly #at: Database.Statement
  readonly #revision: Database.Statement
  readonly #urgent: Database.Statement
  readonly #rows = new Map<ReplicatedKind, Database.Statement>()

  constructor(db: Database.Database, directory: Directory) {
    this.alarms = AlarmRows.of(db)
    this.#db = db
    this.#directory = directory
    this.#changed = db.prepare('SELECT kind, id FROM change WHERE "index" > ? AND "index" <= ?')
    // An edit has no text of its own: it says what its target says now. Only the last does, or short ones would each come with a long text.
    const ofTarget = (column: string) =>
      `CASE WHEN m.kind = 1 THEN (SELECT t.${column} FROM message t WHERE t.key = m.key - m.key % 4294967296 + m.target AND (t.revision <= m.key % 4294967296 OR (t.body = '' AND t.files IS NULL))) ELSE m.${column} END AS ${column}`
    this.#entries = db.prepare(
      `SELECT m.key, m.sender, m.clientId, m.at, m.kind, m.priority, m.target, m.revision, m.writtenAt, m.edge, ${ofTarget('data')}, ${ofTarget('body')}, ${ofTarget('files')}
       FROM message m WHERE m.key > ? AND m.key <= ? ORDER BY m.key LIMIT ?`,
    )
    this.#receipts = db
      .prepare(
        'SELECT channelNo, personNo, delivered, read, "index", rowid FROM mark WHERE ("index", rowid) > (?, ?) ORDER BY "index", rowid LIMIT ?',
      )
      .raw()
    this.#receiptsOf = db
      .prepare(
        'SELECT channelNo, personNo, delivered, read FROM mark WHERE channelNo = ? AND personNo IN (SELECT value FROM json_each(?))',
      )
      .raw()
    this.#lists = channelLists.map((list) => list.reader(db))
    this.#at = db.prepare('SELECT at FROM message WHERE key = ?').pluck()
    this.#revision = db.prepare('SELECT revision FROM message WHERE key = ?').pluck()
    this.#urgent = db
      .prepare(
        `SELECT key FROM message m WHERE key > ? AND key <= ? AND (${isUrgentSql} OR (kind = 1 AND
           (SELECT data ->> 'ack' FROM message WHERE key = m.key - m.key % 4294967296 + m.target) IS NOT NULL)) ORDER BY key DESC LIMIT 1`,
      )
      .pluck()
    for (const kind of replicatedKinds) {
      const names = columnsOf(kind).map((name) => `"${name}"`)
      this.#rows.set(kind, db.prepare(`SELECT ${names} FROM "${kind}" WHERE ${hasKeySql(kind)}`).raw())
    }
  }

  /** Whether it is known what changed since an index of a branch of the past. */
  knowsSince(timeline: string, index: number): boolean {
    const from = this.#db.prepare('SELECT changesFrom FROM applied').pluck().get() as number
    return index > 0 && index >= from && index <= this.#sharedIndex(timeline)
  }

  /** Index up to which a branch is the same as the present one. */
  #sharedIndex(timeline: string): number {
    const row = this.#db
      .prepare('SELECT next."index" FROM branch b LEFT JOIN branch next ON next.no = b.no + 1 WHERE b.id = ?')
      .raw()
      .get(timeline) as [number | null] | undefined
    if (row === undefined) return -1
    // The present branch has no next one.
    return row[0] ?? Number.POSITIVE_INFINITY
  }

  /** What changed after one index, up to another. */
  changes(after: number, until: number): Change[] {
    const rows = this.#changed.all(after, until) as Change[]
    return inOrder(rows.filter(({ kind }) => kind === 'messages' || kind in replicated))
  }

  /** The records to send for a range of indexes, with people before the member lists that name them. */
  due(after: number, until: number): Change[] {
    return inOrder([...this.changes(after, until), ...this.accessChangedAgain(until)])
  }

  /**
   * Known records that decide access, and that the writer thread has changed after `index`. The table keeps only a record's last
   * change, so `changes` misses them: an edge node would refuse a valid token, or get entries before an earlier revocation.
   */
  accessChangedAgain(index: number): Change[] {
    const { sessions, people, devices, channels } = this.#directory
    const known: Partial<Record<Change['kind'], { has(id: string): boolean }>> = {
      setting: new Set<SettingKey>(['programs.paused']),
      session: sessions,
      person: people,
      device: devices,
      channel: channels,
    }
    return this.changes(index, Number.MAX_SAFE_INTEGER).filter(({ kind, id }) => known[kind]?.has(id))
  }

  /** All records, and the entries that were changed: an edge may have them as they were. */
  everything(): Change[] {
    const { settings, sessions, channels } = this.#directory
    const of = (kind: ReplicatedKind, ids: Iterable<string>) => [...ids].map((id) => ({ kind, id }))
    return inOrder([
      ...replicatedKinds.flatMap((kind) => (replicated[kind].scope === 'all' ? this.allOf(kind) : [])),
      ...of('setting', settings.keys()),
      ...of('session', sessions.keys()),
      ...of('channel', channels.keys()),
      ...this.changes(-1, Number.MAX_SAFE_INTEGER).filter(({ kind }) => kind === 'messages'),
    ])
  }

  allOf(kind: ReplicatedKind): Change[] {
    const sql = `SELECT '${kind}' AS kind, ${idSql(kind)} AS id FROM "${kind}" ORDER BY rowid`
    return this.#db.prepare(sql).all() as Change[]
  }

  /** A user's records in the tables of a scope. */
  recordsOf(scope: 'signedIn' | 'siteUsers', personId: string): Change[] {
    return replicatedKinds.flatMap((kind) => {
      if (replicated[kind].scope !== scope) return []
      const sql = `SELECT '${kind}' AS kind, ${idSql(kind)} AS id FROM "${kind}" WHERE personId = ?`
      return this.#db.prepare(sql).all(personId) as Change[]
    })
  }

  /** Ids of the users who have signed in at an edge node and have an approved device, so they can do so again during an outage. */
  offlineUsersOf(edgeId: string): string[] {
    return this.#db
      .prepare(
        `SELECT p.id FROM edge_person e JOIN person p ON p.id = e.personId WHERE e.edgeId = ? AND p.status = 'active'
           AND p.id IN (SELECT personId FROM device WHERE status = 'approved' AND platform <> '${pagerPlatform}')`,
      )
      .pluck()
      .all(edgeId) as string[]
  }

  /** A record as it is now, or that it is gone; null: it does not leave the core. */
  record(kind: ReplicatedKind, id: string): WireRecord | null {
    if (kind === 'setting' && !isSentAsStored(id)) return null
    const values = this.#rows.get(kind)?.get(...keyOf(kind, id)) as unknown[] | undefined
    if (values === undefined) return ['gone', kind, id]
    if (kind === 'group') return [kind, values, this.#db.prepare(groupMembersSql).pluck().all(id) as number[]]
    if (kind !== 'channel') return [kind, values]
    const channel = this.#directory.channels.get(id)
    if (channel === undefined) return null
    return [kind, values, ...this.#lists.map((read) => read(channel))]
  }

  /** The oldest entries of a range, their times counted from `at`; without any, the place behind it. */
  entries(
    channelNo: number,
    { after, until, limit, at }: { after: number; until: number; limit: number; at: number },
  ): WireEntries {
    const range = [messageKey(channelNo, after), messageKey(channelNo, until)]
    const rows = this.#entries.all(...range, limit) as (ReplicatedEntry & { key: number })[]
    const [first] = rows
    return [channelNo, first ? seqOf(first.key) : until + 1, rows.map((row) => encodeEntry(row, at))]
  }

  /** The sequence of the last edit or deletion of the message with a key; 0: there is none. */
  revisionOf(key: number): number {
    return (this.#revision.get(key) as number | null | undefined) ?? 0
  }

  /** Undefined: there is no such entry. */
  nameAt(channelNo: number, seq: number): string | undefined {
    return this.#db.prepare<[number], string>(entryNameSql).pluck().get(messageKey(channelNo, seq))
  }

  /** The sequence of the last urgent message, alarm or edit of an alarm among the newest entries of a range; null: there is none. */
  lastUrgent(channelNo: number, { after, until }: { after: number; until: number }): number | null {
    const range = [Math.max(after, until - urgentWithin), until].map((seq) => messageKey(channelNo, seq))
    const key = this.#urgent.get(...range) as number | undefined
    return key === undefined ? null : seqOf(key)
  }

  /** The first sequence of a channel with an entry since a time. */
  firstSince(channel: Pick<ChannelRecord, 'no' | 'floor' | 'head'>, since: number): number {
    const at = (key: number) => this.#at.get(key) as number | undefined
    return keptFrom({ ...channel, retentionDays: 0 }, since, at)
  }

  /** How far a channel is the same on a branch of the past and the present one; null: it is the present one. */
  sharedWith(timeline: string): ((channelNo: number) => number) | null {
    return sharedWith(this.#db, timeline)
  }

  /** The next marks in the order in which they moved, after a place in that order. */
  marks({ index, row }: ReceiptCursor, limit: number): { marks: ReceiptRow[]; next: ReceiptCursor | null } {
    const rows = this.#receipts.all(index, row, limit) as [...ReceiptRow, number, number][]
    const last = rows.at(-1)
    return {
      marks: rows.map(([channelNo, personNo, delivered, read]) => [channelNo, personNo, delivered, read]),
      next: last === undefined || rows.length < limit ? null : { index: last[4], row: last[5] },
    }
  }

  /** All marks of a channel's members. */
  receiptsOf(channelNo: number): ReceiptRow[] {
    const members = this.#directory.channelsByNo.get(channelNo)?.members.keys() ?? []
    return this.#receiptsOf.all(channelNo, JSON.stringify([...members])) as ReceiptRow[]
  }

  /** Branches of the past after one that the edge has, with that one; all if it has none of them. */
  timelines(known: string): WireTimelines {
    const from =
      (this.#db.prepare('SELECT no FROM branch WHERE id = ?').pluck().get(known) as number | undefined) ?? 0
    return {
      rows: this.#db
        .prepare('SELECT no, id, at, entries, "index", isWhole FROM branch WHERE no >= ? ORDER BY no')
        .raw()
        .all(from) as WireTimelines['rows'],
      heads: this.#db
        .prepare('SELECT channelNo, branchNo, head FROM branch_head WHERE branchNo >= ?')
        .raw()
        .all(from) as WireTimelines['heads'],
    }
  }
}

const inOrder = (changes: Change[]): Change[] => {
  const rank = ({ kind }: Change) =>
    kind === 'messages' ? replicatedKinds.length : replicatedKinds.indexOf(kind)
  return changes.toSorted((a, b) => rank(a) - rank(b))
}
