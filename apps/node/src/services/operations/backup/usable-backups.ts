/** The newest copy outside its node that can be restored. The state has only the newest, so the audit log supplies the previous ones. */
import type { BackupCopy, BackupMade } from '@holdfast/api/contract/backups'
import { prepared } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { isUnusable } from '../../../state/apply/backup.ts'
import { systemActor } from '../../../state/commands.ts'
import type { Directory } from '../../../state/directory.ts'

type State = Pick<Directory, 'people' | 'settings'>

const searchedEvents = 200
const recentSql = `SELECT at, actor, target, event ->> '$.detail' AS detail FROM audit_event WHERE action = ? ORDER BY seq DESC LIMIT ${searchedEvents}`
const originSql = `SELECT action, event ->> '$.detail.createdAt' AS createdAt FROM audit_event
  WHERE seq = max(coalesce((SELECT max(seq) FROM audit_event WHERE action = 'backup.created'), 0), (SELECT max(seq) FROM audit_event WHERE action = 'backup.restored'))`

function recent<Detail>(db: Database.Database, action: string) {
  const rows = prepared(db, recentSql).all(action) as {
    at: number
    actor: string
    target: string
    detail: string
  }[]
  return rows.map((row) => ({ ...row, detail: JSON.parse(row.detail) as Detail }))
}

/** The creation time of the backup that the facility was restored from, until it has created one itself. */
export function restoredFrom(db: Database.Database): number | null {
  const latest = prepared(db, originSql).get() as { action: string; createdAt: number } | undefined
  return latest?.action === 'backup.restored' ? latest.createdAt : null
}

export function locationOf({ to, place, by }: BackupCopy): string {
  if (to === 'download') return `download by ${by}`
  return to === 'stick' ? `USB stick ${place}` : place
}

export function lastUsableCopy(db: Database.Database, directory: State): BackupCopy | null {
  const newest = directory.settings.get('backup-outside')
  if (newest === null || !isUnusable(directory, newest)) return newest
  const indexes = new Map(
    recent<BackupMade>(db, 'backup.created').map(({ detail }) => [detail.sha256, detail.index]),
  )
  const copies = recent<BackupCopy>(db, 'backup.copied').map(({ at, actor, detail }) => {
    const { file, sha256, createdAt, to, place } = detail
    const by = directory.people.get(actor)?.name ?? systemActor.name
    return { at, file, sha256, createdAt, index: indexes.get(sha256) ?? 0, to, place, by }
  })
  return (
    copies.toSorted((a, b) => b.createdAt - a.createdAt).find((copy) => !isUnusable(directory, copy)) ?? null
  )
}
