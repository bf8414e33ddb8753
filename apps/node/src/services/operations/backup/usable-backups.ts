/** The newest backups and off-node copy that can be restored. The state has only the newest, so the audit log supplies the previous ones. */
import type { BackupCopy, BackupMade } from '@holdfast/api/contract/backups'
import { prepared } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { isUnusable } from '../../../state/apply/backup.ts'
import { systemActor } from '../../../state/commands.ts'
import type { Directory } from '../../../state/directory.ts'

type State = Pick<Directory, 'people' | 'settings'>

const searchedEvents = 200
const recentSql = `SELECT at, actor, target, event ->> '$.detail' AS detail FROM audit_event WHERE action = ? ORDER BY seq DESC LIMIT ${searchedEvents}`

function recent<Detail>(db: Database.Database, action: string) {
  const rows = prepared(db, recentSql).all(action) as {
    at: number
    actor: string
    target: string
    detail: string
  }[]
  return rows.map((row) => ({ ...row, detail: JSON.parse(row.detail) as Detail }))
}

/** One for each node, the newest first. */
export function lastUsableBackups(db: Database.Database, directory: State): BackupMade[] {
  const usable = Object.values(directory.settings.get('backup-made')).flatMap((made) => {
    if (!isUnusable(directory, made)) return made
    const previous = recent<BackupMade>(db, 'backup.created').find(
      ({ target, detail }) => target === made.node && !isUnusable(directory, detail),
    )
    if (previous === undefined) return []
    const { file, bytes, index, sha256 } = previous.detail
    return { ...made, at: previous.at, file, bytes, index, sha256 }
  })
  return usable.toSorted((a, b) => b.at - a.at)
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
