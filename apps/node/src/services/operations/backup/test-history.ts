/** Reads the history of backup tests and keys from the audit log, which every member has. */
import type { BackupTestFault, FailedBackupTest } from '@holdfast/api/contract/backup-test'
import { prepared } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { wording } from '../../../platform/texts.ts'
import type { Directory } from '../../../state/directory.ts'
import { faultText } from './test-result.ts'

interface TestEvent {
  seq: number
  at: number
  actor: string
  detail: string
}

const latestSql = `SELECT seq, at, actor, event ->> '$.detail' AS detail FROM audit_event WHERE action = ? ORDER BY seq DESC LIMIT 1`

/** @returns the user who ran the latest successful test, and the latest test if it failed */
export function latestTests(
  db: Database.Database,
  { people }: Pick<Directory, 'people'>,
): { passedBy: string | null; failed: FailedBackupTest | null } {
  const latest = (action: string) => prepared(db, latestSql).get(action) as TestEvent | undefined
  const userOf = (event?: TestEvent) => people.get(event?.actor ?? '')?.displayName ?? null
  const [passed, failed] = [latest('backup.proven'), latest('backup.test-failed')]
  const passedBy = userOf(passed)
  if (failed === undefined || failed.seq < (passed?.seq ?? 0)) return { passedBy, failed: null }
  const detail = JSON.parse(failed.detail) as BackupTestFault & { file: string }
  return { passedBy, failed: { ...detail, at: failed.at, by: userOf(failed), ...wording(faultText(detail)) } }
}

/** The facility's public backup keys, the oldest first. */
export function publicKeyHistory(db: Database.Database): string[] {
  const sql = `SELECT event ->> '$.detail.recipient.after' FROM audit_event WHERE action = 'backup.key-set' ORDER BY seq`
  return db.prepare(sql).pluck().all() as string[]
}
