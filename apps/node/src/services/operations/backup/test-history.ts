/** The results of backup tests, from the state and the audit log, which every member has. */
import type { BackupTestFault, FailedBackupTest } from '@holdfast/api/contract/backup-test'
import type { BackupList, BackupStatus } from '@holdfast/api/contract/backups'
import { prepared } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { wording } from '../../../platform/texts.ts'
import { isSameBackup } from '../../../state/apply/backup.ts'
import type { Directory } from '../../../state/directory.ts'
import { faultText } from './test-result.ts'

interface TestEvent {
  seq: number
  at: number
  actor: string
  detail: string
}

const latestSql = `SELECT seq, at, actor, event ->> '$.detail' AS detail FROM audit_event WHERE action = ? ORDER BY seq DESC LIMIT 1`
/** A backup contains the event that set its key, so a backup with an earlier audit log has an earlier key. */
const keyTestedSql = `SELECT 1 FROM audit_event WHERE action = 'backup.proven' AND seq > @seq AND event ->> '$.detail.auditSeq' >= @seq LIMIT 1`

function viewOf({
  at,
  file,
  fault,
  lostFiles,
}: BackupTestFault & { at: number; file: string }): FailedBackupTest {
  return { at, file, fault, lostFiles, ...wording(faultText({ fault, lostFiles })) }
}

/** The newest backup that failed its test, until it or a newer backup passes one. */
export function openFailure({ settings }: Pick<Directory, 'settings'>): FailedBackupTest | null {
  const [newest] = settings
    .get('backup-failures')
    .filter(({ isSuperseded }) => !isSuperseded)
    .toSorted((a, b) => b.index - a.index)
  return newest === undefined ? null : viewOf(newest)
}

export function testStatus(
  db: Database.Database,
  directory: Pick<Directory, 'people' | 'settings'>,
): Pick<BackupStatus, 'proven' | 'failedTest' | 'incompleteTest' | 'isKeyTested' | 'isKeySaved'> {
  const latest = (action: string) => prepared(db, latestSql).get(`backup.${action}`) as TestEvent | undefined
  const [passed, failed, incomplete, keySet] = ['proven', 'test-failed', 'test-incomplete', 'key-set'].map(
    latest,
  )
  const [proof] = Object.values(directory.settings.get('backup-proofs')).toSorted((a, b) => b.at - a.at)
  const by = directory.people.get(passed?.actor ?? '')?.displayName ?? null
  const isIncomplete =
    incomplete !== undefined && incomplete.seq > Math.max(passed?.seq ?? 0, failed?.seq ?? 0)
  const isKeyTested = prepared(db, keyTestedSql).get({ seq: keySet?.seq ?? 0 }) !== undefined
  return {
    proven: proof === undefined ? null : { ...proof, by },
    failedTest: openFailure(directory),
    incompleteTest: isIncomplete ? viewOf({ ...JSON.parse(incomplete.detail), at: incomplete.at }) : null,
    isKeyTested,
    // People set a key after saving it. The key from set-up has no such event until then.
    isKeySaved: keySet !== undefined || isKeyTested,
  }
}

/** Adds each backup's last completed test to the list. */
export function withTestResults(list: BackupList, { settings }: Pick<Directory, 'settings'>): BackupList {
  const files = list.files.map((backup) => {
    const failure = settings.get('backup-failures').find((each) => isSameBackup(each, backup))
    return failure === undefined
      ? { ...backup, provenAt: settings.get('backup-proofs')[backup.sha256]?.at ?? null }
      : { ...backup, failedTest: viewOf(failure) }
  })
  return { ...list, files }
}

/** The facility's public backup keys, the oldest first. The key from set-up has no event of its own. */
export function publicKeyHistory(db: Database.Database, current: string | null): string[] {
  const sql = `SELECT event ->> '$.detail.recipient.before', event ->> '$.detail.recipient.after' FROM audit_event WHERE action = 'backup.key-set' ORDER BY seq`
  const changes = db.prepare(sql).raw().all() as (string | null)[][]
  return [...new Set([...changes.flat(), current].toReversed())].filter((key) => key !== null).toReversed()
}
