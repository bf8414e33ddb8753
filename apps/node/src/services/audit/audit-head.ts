import type Database from 'better-sqlite3'
import type { Status } from '../../data/part.ts'

/** The newest audit event, whichever process keeps the files. */
export function auditHead(db: Database.Database): () => Partial<Status> {
  const head = db.prepare('SELECT auditSeq AS seq, lower(hex(auditHash)) AS hash FROM applied WHERE id = 1')
  return () => {
    const audit = db.open ? (head.get() as Status['audit'] | undefined) : undefined
    return audit === undefined ? {} : { audit }
  }
}
