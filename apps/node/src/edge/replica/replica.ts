import { kindsWith } from '@holdfast/api/contract/operations'
import { prepared, type Row } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { version } from '../../platform/version.ts'
import { removeAlarms } from '../../state/alarms/alarm-rows.ts'
import { AuthorsBetween, type RowReader } from '../../state/authors.ts'
import { noteResentSql } from '../../state/changes.ts'
import type { Effect, MovedReceipt } from '../../state/effects.ts'
import { entryText, lostNodeOf } from '../../state/entry-text.ts'
import { maxChannelNo, messageKey, seqOf } from '../../state/keys.ts'
import { keptDataSql } from '../../state/operations/thread-only-sql.ts'
import { profilesPlace } from '../../state/profiles.ts'
import type { ReceiptRow } from '../../state/receipt-row.ts'
import { hasKeySql, idSql, keyOf, keySql, recordId } from '../../state/record-key.ts'
import type { SettingKey } from '../../state/settings/table.ts'
import { currentTimeline } from '../../state/timelines.ts'
import { markReplicatedLogs, storeFormerSetting } from '../../upgrade/source-settings.ts'
import { decodeEntry, type ReplicatedEntry } from '../link/entry-codec.ts'
import {
  maxUnrecorded,
  type ReplicaPosition,
  type StateFrame,
  unrecordedMark,
  type WireEntries,
  type WireRecord,
  type WireTimelines,
} from '../link/protocol.ts'
import {
  columnsOf,
  encodedTables,
  type ReplicatedKind,
  replicated,
  replicatedKinds,
} from '../link/replicated-tables.ts'
import { newestOf } from '../outbox/write-context.ts'
import { invalidatePassword } from '../sessions/session-store.ts'
import { Changed } from './changed.ts'
import { channelLists } from './channel-lists.ts'
import { clearGroupSql, fillGroupSql } from './group-members.ts'
import { storeMemberDeltas } from './member-deltas.ts'
import { StaleEntries } from './stale-entries.ts'

const lostNodeSql = `SELECT ${lostNodeOf('message')} AS name FROM message WHERE key = ?`

/** What the main thread is told of a frame. */
export interface Followed {
  index: number
  effects: Effect[]
  /** Some messages are needed again, which the next line asks for. */
  hasStale: boolean
}

/**
 * The state of the core as an edge has it: rows are stored as they come, and nothing is decided here. The database has the schema of
 * the core's, so that whatever reads it works at both.
 */
export class Replica implements RowReader {
  readonly #db: Database.Database
  readonly #lists: ((channel: { id: string; no: number }, items: unknown[]) => void)[]
  readonly #stale = new StaleEntries(
    { get: () => this.#ownSetting('stale'), set: (value) => this.#setOwn('stale', value) },
    this,
  )
  #index = 0

  constructor(db: Database.Database) {
    this.#db = db
    // Rows come in the order of their last change, which is not that of their references.
    db.pragma('foreign_keys = OFF')
    this.#lists = channelLists.map((list) => list.writer(db))
    db.prepare(
      'INSERT INTO applied (id, "index", chain, at, auditSeq, auditHash) VALUES (1, 0, ?, 0, 0, ?) ON CONFLICT DO NOTHING',
    ).run(Buffer.alloc(32), Buffer.alloc(32))
    this.#index = this.#one<{ index: number }>('SELECT "index" FROM applied').index
  }

  get at(): number {
    return this.#one<{ at: number }>('SELECT at FROM applied').at
  }

  /** Why the core does not accept this edge any more; null: it does. */
  get refused(): string | null {
    return this.#ownSetting('refused')
  }

  set refused(reason: string | null) {
    this.#setOwn('refused', reason)
  }

  /** What a new line goes on from. */
  place(): ReplicaPosition {
    const left = this.all<{ no: number }>(
      'SELECT no FROM channel WHERE NOT EXISTS (SELECT 1 FROM channel_member WHERE channelId = channel.id)',
    ).map(({ no }) => no)
    const unrecorded = this.all<{ tokenHash: string }>(
      'SELECT tokenHash FROM session WHERE instr(shownOn, ?) > 0 LIMIT ?',
      ` ${unrecordedMark} `,
      maxUnrecorded,
    ).map(({ tokenHash }) => tokenHash)
    const wordings = this.all<{ id: string }>('SELECT DISTINCT sourceId AS id FROM wording').map(
      ({ id }) => id,
    )
    return {
      ...this.#stale.place,
      ...(wordings.length > 0 && { wordings }),
      ...(unrecorded.length > 0 && { unrecorded }),
      ...(left.length > 0 && { left }),
      ...newestOf(this),
      edgeVersion: version,
      copiedFor: this.#ownSetting('copiedFor') ?? undefined,
      profiles: profilesPlace(this),
      at: this.at,
      index: this.#index,
      version: this.#ownSetting('followed') ?? '',
      branch: currentTimeline(this.#db),
      heads: this.all<{ no: number; head: number }>(
        'SELECT no, head FROM channel WHERE no <= ?',
        maxChannelNo,
      ).map(({ no, head }) => [no, head]),
    }
  }

  /** What belongs together comes in several frames; the last one has the index. */
  store(frames: readonly StateFrame[]): Followed {
    const changes = new Changed()
    this.#db.transaction(() => {
      for (const id of this.peopleGoneWith(frames)) {
        this.#run('DELETE FROM person WHERE id = ?', id)
        changes.note('person', id)
      }
      for (const frame of frames) this.#store(frame, changes)
      if (frames.some(({ records }) => records?.some(([kind]) => kind === 'person')))
        for (const id of markReplicatedLogs(this.#db)) changes.note('source', id)
    })()
    this.#index = frames.at(-1)?.index ?? this.#index
    return { index: this.#index, effects: changes.effects(), hasStale: changes.hasStale }
  }

  /** Marks that people moved here; they only grow, so both sides may move them. */
  move(receipts: readonly ReceiptRow[]): MovedReceipt[] {
    const authors = new AuthorsBetween(this)
    return this.#db.transaction(() => receipts.flatMap((mark) => this.#storeReceipt(mark, authors) ?? []))()
  }

  /** Where an entry stands, by its sender's own id for it; null: it is not here. */
  placeOf({ personNo, clientId }: { personNo: number; clientId: string }): {
    seq: number
    at: number
  } | null {
    const [row] = this.all<{ key: number; at: number }>(
      'SELECT key, at FROM message WHERE sender = ? AND clientId = ?',
      personNo,
      clientId,
    )
    return row === undefined ? null : { seq: seqOf(row.key), at: row.at }
  }

  receiptsOf(positions: readonly [channelNo: number, personNo: number][]): ReceiptRow[] {
    return positions.flatMap(([channelNo, personNo]) =>
      this.all<{ delivered: number; read: number }>(
        'SELECT delivered, read FROM mark WHERE channelNo = ? AND personNo = ?',
        channelNo,
        personNo,
      ).map(({ delivered, read }): ReceiptRow => [channelNo, personNo, delivered, read]),
    )
  }

  all<T>(sql: string, ...args: unknown[]): T[] {
    return prepared(this.#db, sql).all(...args) as T[]
  }

  #store(frame: StateFrame, changed: Changed): void {
    const { at, index, all, branches: timelines, back, records, entries, marks: receipts } = frame
    if (all !== undefined) this.#forgetRecords(changed)
    if (timelines) this.#storeTimelines(timelines, changed)
    for (const [channelNo, head] of back ?? []) this.#goBack(channelNo, head, changed)
    for (const record of records ?? []) this.#storeRecord(record, changed)
    for (const each of entries ?? []) this.#storeEntries(each, at, changed)
    const authors = new AuthorsBetween(this)
    const moved = (receipts ?? []).flatMap((mark) => this.#storeReceipt(mark, authors) ?? [])
    if (moved.length > 0) changed.more.push({ e: 'marks', marks: moved })
    if (all !== undefined) this.#setOwn('followed', all)
    if (frame.copiedFor !== undefined) this.#setOwn('copiedFor', frame.copiedFor)
    if (index !== undefined) this.#run('UPDATE applied SET "index" = ?, at = ?', index, at)
  }

  /** All records come, and those that do not are gone. */
  #forgetRecords(changed: Changed): void {
    this.#run('DELETE FROM group_member')
    for (const kind of replicatedKinds) {
      if (replicated[kind].keepsRows) continue
      changed.noteAll(kind, this.all(`SELECT ${idSql(kind)} AS id FROM "${kind}"`))
      this.#run(`DELETE FROM "${kind}"`)
    }
  }

  /** Ids of the people who are here and do not come, when these frames have everybody. The others keep their passwords. */
  peopleGoneWith(frames: readonly StateFrame[]): string[] {
    if (frames.every(({ all }) => all === undefined)) return []
    const ids = frames.flatMap(({ records = [] }) =>
      records.flatMap((each) => (each[0] === 'person' ? [each[1][0]] : [])),
    )
    const sql = 'SELECT id FROM person WHERE id NOT IN (SELECT value FROM json_each(?))'
    return this.all<{ id: string }>(sql, JSON.stringify(ids)).map(({ id }) => id)
  }

  #storeTimelines({ rows, heads }: WireTimelines, changed: Changed): void {
    const first = Math.min(...rows.map(([no]) => no))
    this.#run('DELETE FROM branch WHERE no >= ?', first)
    this.#run('DELETE FROM branch_head WHERE branchNo >= ?', first)
    for (const row of rows) {
      this.#run(
        'INSERT INTO branch (no, id, at, entries, "index", isWhole) VALUES (?, ?, ?, ?, ?, ?)',
        ...row,
      )
      changed.note('branch', row[1])
    }
    for (const head of heads)
      this.#run('INSERT INTO branch_head (channelNo, branchNo, head) VALUES (?, ?, ?)', ...head)
  }

  /** Removes a channel's entries after `head`. */
  #goBack(channelNo: number, head: number, changed: Changed): void {
    const range = [messageKey(channelNo, head), messageKey(channelNo + 1, 0)]
    const revised = this.all<{ key: number }>(
      'SELECT DISTINCT ? + target AS key FROM message WHERE key > ? AND key < ? AND kind <> 0 AND data IS NULL AND target <= ?',
      ...[messageKey(channelNo, 0), ...range, head],
    ).map(({ key }) => key)
    this.#stale.add(revised)
    // A new edit may get a lower sequence than the lost one had.
    for (const key of revised)
      this.#run('UPDATE message SET revision = min(revision, ?) WHERE key = ?', head, key)
    changed.hasStale ||= revised.length > 0
    this.#run('DELETE FROM message WHERE key > ? AND key < ?', ...range)
    for (const id of removeAlarms(this, channelNo, head + 1, Number.MAX_SAFE_INTEGER))
      changed.note('alarm', id)
    // What comes next must not lie below the floor.
    const sql = 'UPDATE channel SET head = min(head, ?), floor = min(floor, ?) WHERE no = ?'
    this.#run(sql, head, head + 1, channelNo)
    this.#run(
      'UPDATE mark SET delivered = min(delivered, ?), read = min(read, ?) WHERE channelNo = ?',
      head,
      head,
      channelNo,
    )
    changed.noteAll('channel', this.all('SELECT id FROM channel WHERE no = ?', channelNo))
  }

  #storeRecord(record: WireRecord, changed: Changed): void {
    if (record[0] === 'left') {
      const sql =
        'DELETE FROM channel_member WHERE channelId = (SELECT id FROM channel WHERE no = ?) RETURNING channelId AS id'
      changed.noteAll('channel', this.all(sql, record[1]))
      // Deletions, retention and erasure would no longer reach its messages.
      this.#goBack(record[1], 0, changed)
      return
    }
    if (record[0] === 'members') {
      const people = storeMemberDeltas((sql) => prepared(this.#db, sql), record)
      changed.note(record[1], record[2], people)
      return
    }
    // A newer core may have more tables and columns. They come again in the full copy after this node's update.
    if (!Object.hasOwn(replicated, record[0] === 'gone' ? record[1] : record[0])) return
    const source = this.#storeFormerSetting(record)
    if (source !== null) {
      changed.note('source', source)
      return
    }
    if (record[0] === 'gone') {
      const [, kind, id] = record
      this.#run(`DELETE FROM "${kind}" WHERE ${hasKeySql(kind)}`, ...keyOf(kind, id))
      if (kind === 'group') this.#run(clearGroupSql, id)
      changed.note(kind, id)
      return
    }
    const [kind, values] = record
    // A stored courier file can lack the last columns, which then get their defaults.
    const names: readonly string[] = columnsOf(kind).slice(0, values.length)
    const id = recordId(kind, names, values)
    this.#makeRoom(kind, id, values)
    if (kind === 'person')
      changed.noteAll('session', invalidatePassword(this, id, values[names.indexOf('updatedAt')]))
    // A restored core assigns the number again, and may have another channel for the same pair.
    if (kind === 'channel')
      changed.noteAll(
        kind,
        this.all(
          'DELETE FROM channel WHERE (no = ? OR directKey = ?) AND id <> ? RETURNING id',
          values[names.indexOf('no')],
          values[names.indexOf('directKey')],
          id,
        ),
      )
    this.#run(upsert(kind, names), ...values.slice(0, names.length))
    if (record[0] === 'channel') this.#storeChannel(id, record, changed)
    if (record[0] === 'group') {
      this.#run(clearGroupSql, id)
      this.#run(fillGroupSql, id, JSON.stringify(record[2]))
    }
    changed.note(kind, id)
  }

  /** A core of the previous release sends a source as settings. @returns its ID; null: this is another record */
  #storeFormerSetting(record: WireRecord): string | null {
    if (record[0] === 'setting')
      return storeFormerSetting(this.#db, String(record[1][0]), String(record[1][1]))
    return record[0] === 'gone' && record[1] === 'setting'
      ? storeFormerSetting(this.#db, record[2], 'null')
      : null
  }

  /** What two records exchange comes with one after the other: who had it gets another one in the same transaction, or is gone. */
  #makeRoom(kind: ReplicatedKind, id: string, values: readonly unknown[]): void {
    const column = replicated[kind].unique
    if (column === undefined) return
    const names: readonly string[] = columnsOf(kind)
    const free = kind === 'channel' ? 'NULL' : "'former ' || id"
    this.#run(
      `UPDATE "${kind}" SET "${column}" = ${free} WHERE "${column}" = ? AND id <> ?`,
      values[names.indexOf(column)],
      id,
    )
  }

  /** What belongs to a channel besides its row: its lists, and no entries below its floor. */
  #storeChannel(
    id: string,
    [, values, ...lists]: Extract<WireRecord, { 0: 'channel' }>,
    changed: Changed,
  ): void {
    const no = Number(values[columnsOf('channel').indexOf('no')])
    const floor = Number(values[columnsOf('channel').indexOf('floor')])
    for (const [i, replace] of this.#lists.entries()) replace({ id, no }, lists[i] ?? [])
    this.#run('DELETE FROM message WHERE key > ? AND key < ?', messageKey(no, 0), messageKey(no, floor))
    for (const alarm of removeAlarms(this, no, 0, floor)) changed.note('alarm', alarm)
  }

  #storeEntries([channelNo, first, wire]: WireEntries, at: number, changed: Changed): void {
    const list = wire.map((entry) => decodeEntry(entry, at))
    const channel = this.all<{ id: string; head: number }>(
      'SELECT id, head FROM channel WHERE no = ?',
      channelNo,
    )[0]
    if (channel === undefined) throw new Error(`the core sent entries for unknown channel ${channelNo}`)
    const texts: string[] = []
    for (const [i, entry] of list.entries()) {
      const text = this.#storeEntry({ channelNo, channelId: channel.id, seq: first + i }, entry)
      if (first + i > channel.head) texts.push(text)
    }
    const head = first + list.length - 1
    if (head <= channel.head) {
      this.#stale.remove(messageKey(channelNo, first), messageKey(channelNo, head))
      const id = `${messageKey(channelNo, first)}-${messageKey(channelNo, head)}`
      this.#run(noteResentSql, id)
      changed.more.push({ e: 'changed', kind: 'messages', id })
      return
    }
    // What came before the first entry that is here stays at the core.
    const floor = channel.head < first - 1 ? first : 1
    this.#run(
      'UPDATE channel SET head = ?, lastAt = coalesce(?, lastAt), floor = max(floor, ?) WHERE no = ?',
      head,
      list.at(-1)?.at ?? null,
      floor,
      channelNo,
    )
    if (floor > 1) changed.note('channel', channel.id)
    if (texts.length > 0)
      changed.more.push({ e: 'entries', channelNo, head, count: texts.length, text: texts.join(',') })
  }

  /** Stores an entry, again if the core has changed it; the text of its frame. */
  #storeEntry(
    { channelNo, channelId, seq }: { channelNo: number; channelId: string; seq: number },
    entry: ReplicatedEntry,
  ): string {
    const { sender, kind, target, body, files, data, edge } = entry
    const key = messageKey(channelNo, seq)
    const targetKey = messageKey(channelNo, target ?? 0)
    // A later edit has the text. Until it comes the message stays as it is here, and is asked for: the core may lose that edit.
    const row = { ...entry, key, ...(body === null ? this.#saysNow(targetKey) : { body, files, data }) }
    const revises = revisingKinds.includes(kind)
    this.#run(insertEntrySql, revises ? { ...row, body: '', files: null, data: null } : row)
    if (revises) {
      this.#run(
        `UPDATE message SET body = ?, files = ?, data = coalesce(?, ${keptDataSql}), revision = max(coalesce(revision, 0), ?) WHERE key = ?`,
        ...[row.body, row.files, row.data, seq, targetKey],
      )
      if (body === null) this.#stale.add([targetKey])
      else this.#stale.remove(targetKey)
    }
    const fromId = this.all<{ id: string }>('SELECT id FROM person WHERE no = ?', sender)[0]?.id ?? ''
    const lostNode = edge == null ? null : this.#one<{ name: string | null }>(lostNodeSql, key).name
    return `{"t":"entry",${entryText({ ...row, fromId, lostNode }, channelId)}`
  }

  #saysNow(key: number): Content {
    const sql = 'SELECT body, files, data FROM message WHERE key = ?'
    return this.all<Content>(sql, key)[0] ?? { body: '', files: null, data: null }
  }

  #storeReceipt(
    [channelNo, personNo, delivered, read]: ReceiptRow,
    authors: AuthorsBetween,
  ): MovedReceipt | null {
    const before = this.all<{ delivered: number; read: number }>(
      'SELECT delivered, read FROM mark WHERE channelNo = ? AND personNo = ?',
      channelNo,
      personNo,
    )[0] ?? { delivered: 0, read: 0 }
    const after = { delivered: Math.max(before.delivered, delivered), read: Math.max(before.read, read) }
    if (after.delivered === before.delivered && after.read === before.read) return null
    this.#run(
      'INSERT OR REPLACE INTO mark (channelNo, personNo, delivered, read) VALUES (?, ?, ?, ?)',
      channelNo,
      personNo,
      after.delivered,
      after.read,
    )
    const from = after.read > before.read ? before.read : before.delivered
    return { channelNo, personNo, ...after, authors: authors.of(channelNo, from, after.delivered) }
  }

  #ownSetting(key: SettingKey): string | null {
    const [known] = this.all<{ value: string }>('SELECT value FROM setting WHERE key = ?', key)
    return known === undefined ? null : (JSON.parse(known.value) as string | null)
  }

  #setOwn(key: SettingKey, value: string | null): void {
    this.#run(
      'INSERT OR REPLACE INTO setting (key, value, updatedAt) VALUES (?, ?, ?)',
      ...[key, JSON.stringify(value), this.at],
    )
  }

  #one<T>(sql: string, ...args: unknown[]): T {
    return prepared(this.#db, sql).get(...args) as T
  }

  #run(sql: string, ...args: unknown[]): void {
    prepared(this.#db, sql).run(...args)
  }
}

/** The columns that an edit or a deletion replaces. */
type Content = Row<'message', 'body' | 'files' | 'data'>

const revisingKinds = kindsWith('revises')
const entryColumns = encodedTables.message.columns.join(', ')
const insertEntrySql = `INSERT OR REPLACE INTO message (${entryColumns}) VALUES (${entryColumns.replaceAll(/\w+/g, '@$&')})`

const upsert = (table: ReplicatedKind, names: readonly string[]): string =>
  `INSERT INTO "${table}" (${names.map((name) => `"${name}"`).join(', ')}) VALUES (${names.map(() => '?').join(', ')})
   ON CONFLICT (${keySql(table)}) DO UPDATE SET ${names.map((name) => `"${name}" = ${newValue(table, name)}`).join(', ')}`

/** Less of a channel's history may be here than at the core. */
const newValue = (table: string, name: string): string =>
  name === 'floor' ? `max("${table}".floor, excluded.floor)` : `excluded."${name}"`
