/** The result of a trial restore, which is the same for `holdfast backup verify` and for a test on the node. */
import type { BackupTestFault } from '@holdfast/api/contract/backup-test'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { TestResult } from '../../../state/apply/backup.ts'
import { BackupError, type BackupFault, RestoreRefusedError } from './errors.ts'
import type { About, Manifest } from './format.ts'
import type { BackupHead } from './read-backup.ts'
import type { LostFiles } from './restore-files.ts'

type Fault = BackupTestFault['fault']

/** Whether the schedule excluded the files. A backup that records no reason for their absence counts as deliberate. */
export const excludesFiles = ({ files, filesOmitted }: Pick<About, 'files' | 'filesOmitted'>): boolean =>
  files == null && filesOmitted === undefined

export function resultOf({
  head,
  manifest,
  lostFiles,
}: {
  head: BackupHead
  manifest: Manifest
  lostFiles: readonly LostFiles[]
}): TestResult {
  const [lost] = lostFiles.toSorted((a, b) => b.count - a.count)
  if (lost === undefined || excludesFiles(manifest))
    return { sha256: head.sha256, index: manifest.index, auditSeq: manifest.audit.seq }
  return { fault: `files-${lost.cause}`, lostFiles: lostFiles.reduce((sum, { count }) => sum + count, 0) }
}

const faults: Record<BackupFault, Fault> = {
  altered: 'damaged',
  'cut-off': 'damaged',
  'not-a-backup': 'damaged',
  unsound: 'damaged',
  forged: 'forged',
  newer: 'newer',
  // Both are refused before a test starts.
  'wrong-key': 'error',
  unsigned: 'error',
}

export function faultOfError(error: unknown): Fault {
  if (error instanceof BackupError) return faults[error.fault]
  const { code } = error as NodeJS.ErrnoException
  return error instanceof RestoreRefusedError || code === 'ENOSPC' || code === 'SQLITE_FULL'
    ? 'disk-full'
    : 'error'
}

/** The cause and the next step. It names no attached file, because staff may not be members of its channel. */
export function faultText({ fault, lostFiles }: BackupTestFault): NodeText {
  const texts: Record<Fault, NodeText> = {
    damaged: msg`The backup is damaged and cannot be restored. Create a new backup and test it. If that one fails too, check the backup disk.`,
    forged: msg`The backup is forged: no node of the facility signed it. Do not restore it, and check who has write access to the backup folder.`,
    'files-missing': msg`The messages can be restored, but attached files are missing from the backup (${lostFiles} in total). Check that the backup disk has free space, then create a new backup and test it.`,
    'files-damaged': msg`The messages can be restored, but attached files in the backup are damaged (${lostFiles} in total). Check the backup disk, then create a new backup and test it.`,
    'files-wrong-key': msg`The messages can be restored, but attached files in the backup are encrypted with another key (${lostFiles} in total). Create a new backup and test it.`,
    newer: msg`A newer version of Holdfast created the backup. Test it on a node that runs that version.`,
    'disk-full': msg`The node does not have enough free disk space for the test. Delete old backups or enlarge the disk, then test again.`,
    interrupted: msg`The node restarted during the test. Test the backup again.`,
    error: msg`The node could not complete the test. Its log has the cause. Test the backup again.`,
  }
  return texts[fault]
}
