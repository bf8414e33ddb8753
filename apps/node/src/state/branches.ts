/**
 * Branches of the past. A data folder, a disk or a virtual machine that is set back gives sequences again that somebody may
 * have seen with other entries, and does not know it. Therefore every process that may write alone begins a branch of its own,
 * and a client names the one that its places are on: where both have gone the same way, it goes on, and it goes back to there
 * where they have not. Nobody has to be believed for that, and it costs a row for each start. Clusters have one log that
 * all nodes agree on, and begin a branch only when they are recovered without some of them.
 */

import { createHash } from 'node:crypto'
import { prepared, type Row } from '@holdfast/db'
import type Database from 'better-sqlite3'

/** The branch of a facility from before branches had names. */
export const firstBranch = '0'
/** Branches that are remembered; a place on an older one is worth nothing. */
export const keptBranches = 1000
/** A run's name ends with marks of those so many branches before it: of a run that is unknown here, one of them may not be. */
const ancestors = [1, 2, 3, 5, 9, 17, 33, 65]

type Branch = Row<'branch', 'no' | 'id' | 'entries'>

const none: Branch = { no: 0, id: firstBranch, entries: 0 }

const newest = (db: Database.Database): Branch =>
  (prepared(db, 'SELECT no, id, entries FROM branch ORDER BY no DESC LIMIT 1').get() as Branch | undefined) ??
  none

const byNumber = (db: Database.Database, no: number): Branch | undefined =>
  no === 0
    ? none
    : (db.prepare('SELECT no, id, entries FROM branch WHERE no = ?').get(no) as Branch | undefined)

/** The branch begins with the state as it is now; once for each id. Part of the transaction that is open. */
export function beginBranch(db: Database.Database, { id, at }: { id: string; at: number }): void {
  const { no, id: known } = newest(db)
  if (id === known) return
  insertBranch(db, { no: no + 1, id, entries: entriesOf(db) }, at)
  db.prepare(
    `INSERT INTO branch_head (branchNo, channelNo, head) SELECT ?, no, head FROM channel
     WHERE head > coalesce((SELECT max(head) FROM branch_head WHERE channelNo = channel.no), 0)`,
  ).run(no + 1)
}

/** A branch of a state that parted from another one before: `shared` has the places, by channel number, where they did. */
export function beginForkedBranch(
  db: Database.Database,
  { id, at, shared }: { id: string; at: number; shared: readonly [channelNo: number, head: number][] },
): void {
  beginBranch(db, { id, at })
  const { no } = newest(db)
  const store = db.prepare(
    'INSERT INTO branch_head (branchNo, channelNo, head) VALUES (?, ?, ?) ON CONFLICT (channelNo, branchNo) DO UPDATE SET head = min(head, excluded.head)',
  )
  for (const [channelNo, head] of shared) store.run(no, channelNo, head)
}

/** The branch of a process that writes alone; returns its id. @param random what no other run has, 8 characters */
export function beginRun(db: Database.Database, { random, at }: { random: string; at: number }): string {
  const id = runName(db, random)
  beginBranch(db, { id, at })
  return id
}

/**
 * A branch in the middle of a run whose state was set back together with the process, at a moment that nobody knows: only what
 * was there when the run began is sure to be shared.
 */
export function beginRunAgain(db: Database.Database, { random, at }: { random: string; at: number }): void {
  insertBranch(db, { no: newest(db).no + 1, id: runName(db, random), entries: entriesOf(db) }, at)
}

/** The process that writes alone ends in order, and nobody will be told more on its branch; or a cluster goes on with it. */
export function setWhole(db: Database.Database, isWhole: boolean): void {
  db.prepare('UPDATE branch SET isWhole = ? WHERE no = (SELECT max(no) FROM branch)').run(Number(isWhole))
}

/** Whether the state has all that anybody was told on the branch, so that its clients need not go back anywhere. */
export const isWhole = (db: Database.Database, branch: string): boolean =>
  db.prepare('SELECT isWhole FROM branch WHERE id = ?').pluck().get(branch) === 1

export const currentBranch = (db: Database.Database): string => newest(db).id

/** When a branch began, ms since 1970; null: it is not known. A restored node's branch has its id. */
export const beganAt = (db: Database.Database, id: string): number | null =>
  (db.prepare('SELECT at FROM branch WHERE id = ?').pluck().get(id) as number | undefined) ?? null

/** Ids of the nodes from whose backups a node comes, over all restores: one that runs all the same is another copy of it. */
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
 * How far a channel, by its number, is the same on the branch `from` and on the current one; null when it is the current
 * one. Of a branch of which nothing is known nothing is the same.
 */
export function sharedWith(db: Database.Database, from: string): ((channelNo: number) => number) | null {
  if (from === currentBranch(db)) return null
  const until = lastCommon(db, from)
  if (until === null) return () => 0
  const head = db
    .prepare(
      'SELECT head FROM branch_head WHERE channelNo = ? AND branchNo <= ? ORDER BY branchNo DESC LIMIT 1',
    )
    .pluck()
  return (channelNo) => (head.get(channelNo, until) as number | undefined) ?? 0
}

/** Number of the branch at whose beginning this past and that of `from` were still the same. */
function lastCommon(db: Database.Database, from: string): number | null {
  const known =
    from === firstBranch
      ? 0
      : (db.prepare('SELECT no FROM branch WHERE id = ?').pluck().get(from) as number | undefined)
  // The next branch begins with all that this one had, unless old ones were forgotten.
  if (known !== undefined) return byNumber(db, known + 1) === undefined ? null : known + 1
  const run = parseRun(from)
  if (run === null) return null
  for (const [i, distance] of ancestors.entries()) {
    const ancestor = byNumber(db, run.no - distance)
    if (ancestor === undefined || markOf(ancestor.id) !== run.marks[i]) continue
    // They parted while the ancestor was written. What came next is shared only if the unknown run did not begin before it:
    // that one may be of a copy of this node, which went its own way earlier.
    const next = distance === 1 ? byNumber(db, ancestor.no + 1) : undefined
    return next !== undefined && next.entries <= run.entries ? next.no : ancestor.no
  }
  return null
}

function insertBranch(db: Database.Database, { no, id, entries }: Branch, at: number): void {
  db.prepare(
    'INSERT INTO branch (no, id, at, entries, "index") VALUES (?, ?, ?, ?, coalesce((SELECT "index" FROM applied), 0))',
  ).run(no, id, at, entries)
  const oldest = no - keptBranches + 1
  if (db.prepare('DELETE FROM branch WHERE no < ?').run(oldest).changes === 0) return
  db.prepare(
    `DELETE FROM branch_head WHERE branchNo < @oldest AND EXISTS (SELECT 1 FROM branch_head newer
     WHERE newer.channelNo = branch_head.channelNo AND newer.branchNo > branch_head.branchNo AND newer.branchNo <= @oldest)`,
  ).run({ oldest })
}

const entriesOf = (db: Database.Database): number =>
  db.prepare('SELECT coalesce(sum(head), 0) FROM channel').pluck().get() as number

/** rNUMBER.ENTRIES.RANDOM.MARK.MARK…, numbers to the base of 36: at most `limits.branchLength` characters. */
function runName(db: Database.Database, random: string): string {
  const no = newest(db).no + 1
  const marks = ancestors.flatMap((distance) => {
    const ancestor = byNumber(db, no - distance)
    return ancestor === undefined ? [] : [markOf(ancestor.id)]
  })
  return [`r${no.toString(36)}`, entriesOf(db).toString(36), random, ...marks].join('.')
}

function parseRun(id: string): { no: number; entries: number; marks: string[] } | null {
  const [first = '', entries = '', , ...marks] = id.split('.')
  const no = first.startsWith('r') ? Number.parseInt(first.slice(1), 36) : Number.NaN
  const stored = Number.parseInt(entries, 36)
  return Number.isSafeInteger(no) && Number.isSafeInteger(stored) ? { no, entries: stored, marks } : null
}

const markOf = (id: string): string => createHash('sha256').update(id).digest('base64url').slice(0, 4)
