/**
 * Timelines. After its data folder, disk or virtual machine is rolled back, a node reuses sequence numbers that clients may have seen
 * with other entries, and it cannot detect that. Every process that writes alone therefore starts a timeline, and a client names the
 * timeline of its positions. The client continues where both histories agree, and rewinds to their fork point where they do not.
 * This trusts no client, and costs 1 row per start. A cluster has one agreed log, and starts a timeline only when it is recovered
 * without some of its members.
 */

import { createHash } from 'node:crypto'
import { prepared, type Row } from '@holdfast/db'
import type Database from 'better-sqlite3'

/** The timeline of a state that has recorded none. */
export const firstTimeline = '0'
/** A position on an older timeline than these cannot be used. */
export const keptTimelines = 1000
/** A run's ID ends with markers of the timelines at these distances before it, so a node can find an ancestor of an unknown run. */
const ancestors = [1, 2, 3, 5, 9, 17, 33, 65]

type Timeline = Row<'branch', 'no' | 'id' | 'entries'>

const none: Timeline = { no: 0, id: firstTimeline, entries: 0 }

const newest = (db: Database.Database): Timeline =>
  (prepared(db, 'SELECT no, id, entries FROM branch ORDER BY no DESC LIMIT 1').get() as
    | Timeline
    | undefined) ?? none

const byNumber = (db: Database.Database, no: number): Timeline | undefined =>
  no === 0
    ? none
    : (db.prepare('SELECT no, id, entries FROM branch WHERE no = ?').get(no) as Timeline | undefined)

/** Starts a timeline at the current state, in the open transaction. Repeating the latest ID does nothing. */
export function beginTimeline(db: Database.Database, { id, at }: { id: string; at: number }): void {
  const { no, id: known } = newest(db)
  if (id === known) return
  insertTimeline(db, { no: no + 1, id, entries: entriesOf(db) }, at)
  db.prepare(
    `INSERT INTO branch_head (branchNo, channelNo, head) SELECT ?, no, head FROM channel
     WHERE head > coalesce((SELECT max(head) FROM branch_head WHERE channelNo = channel.no), 0)`,
  ).run(no + 1)
}

/** Starts a timeline for a state that forked from another one earlier. `shared` has the fork point of each channel. */
export function beginForkedTimeline(
  db: Database.Database,
  { id, at, shared }: { id: string; at: number; shared: readonly [channelNo: number, head: number][] },
): void {
  beginTimeline(db, { id, at })
  const { no } = newest(db)
  const store = db.prepare(
    'INSERT INTO branch_head (branchNo, channelNo, head) VALUES (?, ?, ?) ON CONFLICT (channelNo, branchNo) DO UPDATE SET head = min(head, excluded.head)',
  )
  for (const [channelNo, head] of shared) store.run(no, channelNo, head)
}

/** Starts the timeline of a process that writes alone, and returns its ID. @param random 8 characters, unique to this run */
export function beginRun(db: Database.Database, { random, at }: { random: string; at: number }): string {
  const id = runName(db, random)
  beginTimeline(db, { id, at })
  return id
}

/**
 * Starts a timeline in a run that was rolled back together with its memory. The fork point is unknown, so only the entries from
 * before the run count as shared.
 */
export function beginRunAgain(db: Database.Database, { random, at }: { random: string; at: number }): void {
  insertTimeline(db, { no: newest(db).no + 1, id: runName(db, random), entries: entriesOf(db) }, at)
}

/** True when a process that writes alone stops in order, which completes its timeline. False when a cluster continues it. */
export function setWhole(db: Database.Database, isWhole: boolean): void {
  db.prepare('UPDATE branch SET isWhole = ? WHERE no = (SELECT max(no) FROM branch)').run(Number(isWhole))
}

/** Whether the state has every entry that was delivered on the timeline, so that no client has to rewind. */
export const isWhole = (db: Database.Database, timeline: string): boolean =>
  db.prepare('SELECT isWhole FROM branch WHERE id = ?').pluck().get(timeline) === 1

export const currentTimeline = (db: Database.Database): string => newest(db).id

/** When a timeline began, in ms since 1970; null if unknown. A restored node's timeline has the node's ID. */
export const beganAt = (db: Database.Database, id: string): number | null =>
  (db.prepare('SELECT at FROM branch WHERE id = ?').pluck().get(id) as number | undefined) ?? null

/** The IDs of the nodes whose backups this node descends from. If one of them still runs, it is another copy of this node. */
export function restoredFrom(db: Database.Database, nodeId: string): ReadonlySet<string> {
  const found = new Set<string>()
  const events = db
    .prepare("SELECT event FROM audit_event WHERE action = 'backup.restored' AND target = ?")
    .pluck()
  const look = (id: string): void => {
    for (const event of events.all(id) as string[]) {
      // An event without `copyOf` does not name them by id.
      const { copyOf = '' } = (JSON.parse(event) as { detail: { copyOf?: string } }).detail
      for (const each of copyOf.split(', ').filter((text) => text !== '' && !found.has(text))) {
        found.add(each)
        look(each)
      }
    }
  }
  look(nodeId)
  return found
}

/**
 * Returns, by channel number, the last sequence that the timeline `from` shares with the current one; null if `from` is current.
 * An unknown timeline shares nothing.
 */
export function sharedWith(db: Database.Database, from: string): ((channelNo: number) => number) | null {
  if (from === currentTimeline(db)) return null
  const until = lastCommon(db, from)
  if (until === null) return () => 0
  const head = db
    .prepare(
      'SELECT head FROM branch_head WHERE channelNo = ? AND branchNo <= ? ORDER BY branchNo DESC LIMIT 1',
    )
    .pluck()
  return (channelNo) => (head.get(channelNo, until) as number | undefined) ?? 0
}

/** The number of the last timeline at whose start this history and that of `from` were identical. */
function lastCommon(db: Database.Database, from: string): number | null {
  const known =
    from === firstTimeline
      ? 0
      : (db.prepare('SELECT no FROM branch WHERE id = ?').pluck().get(from) as number | undefined)
  // The next timeline starts with all entries of this one, unless it has been pruned.
  if (known !== undefined) return byNumber(db, known + 1) === undefined ? null : known + 1
  const run = parseRun(from)
  if (run === null) return null
  for (const [i, distance] of ancestors.entries()) {
    const ancestor = byNumber(db, run.no - distance)
    if (ancestor === undefined || markOf(ancestor.id) !== run.markers[i]) continue
    // The histories forked during the ancestor. The next timeline's start is shared only if the unknown run did not begin before it,
    // because that run may belong to a copy of this node that forked earlier.
    const next = distance === 1 ? byNumber(db, ancestor.no + 1) : undefined
    return next !== undefined && next.entries <= run.entries ? next.no : ancestor.no
  }
  return null
}

function insertTimeline(db: Database.Database, { no, id, entries }: Timeline, at: number): void {
  db.prepare(
    'INSERT INTO branch (no, id, at, entries, "index") VALUES (?, ?, ?, ?, coalesce((SELECT "index" FROM applied), 0))',
  ).run(no, id, at, entries)
  const oldest = no - keptTimelines + 1
  if (db.prepare('DELETE FROM branch WHERE no < ?').run(oldest).changes === 0) return
  db.prepare(
    `DELETE FROM branch_head WHERE branchNo < @oldest AND EXISTS (SELECT 1 FROM branch_head newer
     WHERE newer.channelNo = branch_head.channelNo AND newer.branchNo > branch_head.branchNo AND newer.branchNo <= @oldest)`,
  ).run({ oldest })
}

const entriesOf = (db: Database.Database): number =>
  db.prepare('SELECT coalesce(sum(head), 0) FROM channel').pluck().get() as number

/** rNUMBER.ENTRIES.RANDOM.MARKER.MARKER…, with numbers in base 36: at most `limits.branchLength` characters. */
function runName(db: Database.Database, random: string): string {
  const no = newest(db).no + 1
  const markers = ancestors.flatMap((distance) => {
    const ancestor = byNumber(db, no - distance)
    return ancestor === undefined ? [] : [markOf(ancestor.id)]
  })
  return [`r${no.toString(36)}`, entriesOf(db).toString(36), random, ...markers].join('.')
}

function parseRun(id: string): { no: number; entries: number; markers: string[] } | null {
  const [first = '', entries = '', , ...markers] = id.split('.')
  const no = first.startsWith('r') ? Number.parseInt(first.slice(1), 36) : Number.NaN
  const stored = Number.parseInt(entries, 36)
  return Number.isSafeInteger(no) && Number.isSafeInteger(stored) ? { no, entries: stored, markers } : null
}

const markOf = (id: string): string => createHash('sha256').update(id).digest('base64url').slice(0, 4)
