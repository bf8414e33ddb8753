/**
 * Audit files that the database does not continue are the only record of the changes that a rollback, recovery or restore has undone.
 * They are moved to `audit-replaced-TIME`, with a marker file that stays until the log has recorded those changes.
 */
import { createReadStream, existsSync, readdirSync, readFileSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { OpenError, openDatabase } from '@holdfast/db'
import Database from 'better-sqlite3'
import * as z from 'zod'
import { type FileSteps, fileSteps } from '../peer/file-steps.ts'
import { nextHash } from '../state/audit/chain.ts'
import { AuditDamageError } from './audit-files/errors.ts'
import { type AuditRow, listSegments, parseLine } from './audit-files/segment-format.ts'
import { SegmentTail } from './audit-files/segment-tail.ts'

const folderPrefix = 'audit-replaced-'
const markerFile = (folder: string): string => join(folder, 'pending.json')
/** Audit events have no password hashes, so the marker holds those of the replaced database that differ, by person ID. */
const markerSchema = z.object({ passwords: z.record(z.string(), z.string()) })
export type Passwords = Record<string, string>

/** `ahead`: the database ends before the files do. `forked`: it has another event in place of their last one. */
export type AuditFit = 'continued' | 'ahead' | 'forked' | 'damaged'

const hashAt = (db: Database.Database, seq: number): Buffer | undefined =>
  db.prepare('SELECT hash FROM audit_event WHERE seq = ?').pluck().get(seq) as Buffer | undefined

function reading<T>(database: string, read: (db: Database.Database) => T): T {
  const db = openDatabase(database, { role: 'reader' })
  try {
    return read(db)
  } finally {
    db.close()
  }
}

/** How the audit files in a folder, which may be missing, relate to a database. */
export async function auditFit(folder: string, database: string): Promise<AuditFit> {
  if (!existsSync(folder)) return 'continued'
  const tail = new SegmentTail({ folder, segmentBytes: 0, facility: () => '', openFile: open })
  try {
    await tail.recover()
  } catch (error) {
    if (error instanceof AuditDamageError) return 'damaged'
    throw error
  } finally {
    await tail.close()
  }
  const { seq, hash } = tail.position
  if (seq === 0) return 'continued'
  const stored = reading(database, (db) => hashAt(db, seq))
  if (stored === undefined) return 'ahead'
  return stored.equals(hash) ? 'continued' : 'forked'
}

async function* rowsOf(segment: string): AsyncGenerator<AuditRow> {
  const input = createReadStream(segment)
  try {
    for await (const line of createInterface({ input })) {
      const row = parseLine(line)
      if (row !== null) yield row
    }
  } finally {
    input.destroy()
  }
}

async function firstRow(segment: string): Promise<AuditRow | null> {
  for await (const row of rowsOf(segment)) return row
  return null
}

const segmentsIn = async (folder: string): Promise<string[]> =>
  existsSync(folder) ? (await listSegments(folder)).map((name) => join(folder, name)) : []

/** Whether the files and the database begin with the same event. */
export async function isSameFacility(folder: string, database: string): Promise<boolean> {
  const [segment] = await segmentsIn(folder)
  const row = segment === undefined ? null : await firstRow(segment)
  return row !== null && reading(database, (db) => hashAt(db, row.seq))?.equals(row.hash) === true
}

/** The events of the files after the last one that the database shares, up to any break in their hash chain. */
export async function* displacedRows(folder: string, db: Database.Database): AsyncGenerator<AuditRow> {
  const stored = db.prepare<[number], Buffer>('SELECT hash FROM audit_event WHERE seq = ?').pluck()
  const isShared = (row: AuditRow | null) => row !== null && stored.get(row.seq)?.equals(row.hash) === true
  const segments = await segmentsIn(folder)
  let first = segments.length - 1
  while (first >= 0 && !isShared(await firstRow(segments[first] as string))) first -= 1
  if (first < 0) return
  let previous: Uint8Array = new Uint8Array()
  for (const segment of segments.slice(first))
    for await (const row of rowsOf(segment)) {
      if (!isShared(row)) {
        if (!nextHash(previous, row.event).equals(row.hash)) return
        yield row
      }
      previous = row.hash
    }
}

function changedPasswords(before: string, after: string): Passwords {
  const sql = 'SELECT id, passwordHash FROM person WHERE passwordHash IS NOT NULL'
  const read = (file: string) => reading(file, (db) => db.prepare<[], [string, string]>(sql).raw().all())
  if (!existsSync(before)) return {}
  try {
    const present = new Map(read(after))
    return Object.fromEntries(read(before).filter(([id, hash]) => present.get(id) !== hash))
  } catch (error) {
    // A damaged database is a common reason for replacing it.
    if (error instanceof OpenError || error instanceof Database.SqliteError) return {}
    throw error
  }
}

export interface Displacement {
  /** The folder of the audit files. */
  audit: string
  /** The database that they belong to, and the one that takes its place. Absent: the first is gone. */
  databases?: { before: string; after: string }
  /** For the new folder's name, in ms since 1970. */
  at: number
}

/** Moves the files into the data folder, as evidence. @returns their new folder */
export async function displaceAudit(
  dataFolder: string,
  { audit, databases, at }: Displacement,
  steps: FileSteps = fileSteps,
): Promise<string> {
  const passwords = databases ? changedPasswords(databases.before, databases.after) : {}
  await steps.write(markerFile(audit), JSON.stringify({ passwords }))
  const name = folderPrefix + new Date(at).toISOString().replaceAll(/[-:]|\.\d+/g, '')
  let replaced = join(dataFolder, name)
  for (let n = 2; existsSync(replaced); n++) replaced = join(dataFolder, `${name}-${n}`)
  await steps.rename(audit, replaced)
  await steps.syncFolder(dataFolder)
  return replaced
}

/**
 * A single node's database is durable before its audit files are written, so files that are ahead prove that an older database was put
 * back. Files that differ in another way may show tampering: they stay, and the audit log raises an alert.
 */
export async function displaceNewerAudit(dataFolder: string, nowMs: number): Promise<void> {
  const [audit, database] = [join(dataFolder, 'audit'), join(dataFolder, 'cluster.db')]
  if ((await auditFit(audit, database)) === 'ahead' && (await isSameFacility(audit, database)))
    await displaceAudit(dataFolder, { audit, at: nowMs })
}

/** The displaced folders whose changes the log has yet to record, oldest first. */
export const pendingAudits = (dataFolder: string): string[] =>
  readdirSync(dataFolder)
    .filter((name) => name.startsWith(folderPrefix))
    .sort()
    .map((name) => join(dataFolder, name))
    .filter((folder) => existsSync(markerFile(folder)))

export const pendingPasswords = (folder: string): Passwords =>
  markerSchema.parse(JSON.parse(readFileSync(markerFile(folder), 'utf8'))).passwords

export const finishAudit = (folder: string): Promise<void> => fileSteps.remove(markerFile(folder))
