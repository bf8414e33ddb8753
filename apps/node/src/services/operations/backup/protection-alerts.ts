/** Alerts for unprotected data. They are warnings, because the node itself works: `holdfast doctor` fails only on the level `alert`. */
import { type BackupTarget, targetLocation } from '@holdfast/api/contract/backup-target'
import type { FailedBackupTest } from '@holdfast/api/contract/backup-test'
import type { BackupSchedule } from '@holdfast/api/contract/backups'
import { joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { Alerts } from '../../../platform/alerts.ts'
import { faultText } from './test-result.ts'

const hourMs = 3600_000
/** The age of a facility from which it should have a backup. */
const graceMs = hourMs
const drillText = msg`This node is a restore drill: backup copies, alert mail, outgoing webhooks, audit forwarding and discovery are paused. If it replaces the live node, end the drill on the Backups page, or run: holdfast backup end-drill`

export interface Protection {
  now: number
  /** Only the leader reports the conditions of the whole facility. */
  leads: boolean
  setUpAt: number
  hasKey: boolean
  /** Someone has shown that the secret key was kept. */
  isKeySaved: boolean
  hasBackup: boolean
  /** The schedule is about to create one, such as after a restore or with a new key. */
  isFirstBackupDue: boolean
  schedule: BackupSchedule
  target: BackupTarget | null
  /** The later of the newest off-node backup and the last change of the target. */
  copiedAt: number
  failedTest: Pick<FailedBackupTest, 'file' | 'fault' | 'lostFiles'> | null
  /** The reason for this node's last failed copy. */
  copyProblem: Text | null
  /** Problems that did not prevent this node's last copy. */
  copyWarnings: readonly Text[]
  isDrill: boolean
}

export function updateProtectionAlerts(alerts: Pick<Alerts, 'raise' | 'clear'>, state: Protection): void {
  const messages = {
    'backup-missing': missing(state),
    'backup-copy': copyFailed(state),
    'backup-copy-overdue': copyOverdue(state),
    'backup-target': copyWarning(state),
    'backup-test': testFailed(state),
    'restore-drill': state.isDrill && state.leads ? drillText : null,
  }
  for (const [code, message] of Object.entries(messages)) {
    if (message === null) alerts.clear(code)
    else alerts.raise('warning', code as keyof typeof messages, message)
  }
}

function missing({
  now,
  leads,
  setUpAt,
  hasKey,
  isKeySaved,
  hasBackup,
  isFirstBackupDue,
}: Protection): NodeText | null {
  if (!leads || now - setUpAt < graceMs) return null
  if (!hasKey) return msg`The facility has no backup. Create a backup key to start daily backups.`
  if (!hasBackup) return isFirstBackupDue ? null : msg`The facility has no backup. Create one now.`
  return isKeySaved
    ? null
    : msg`No backup can be restored without the backup key, and nobody has confirmed that it was saved. Test a backup with the recovery kit from set-up. If you do not have the kit, create a new backup key.`
}

function testFailed({ leads, failedTest }: Protection): NodeText | null {
  if (!leads || failedTest === null) return null
  return msg`The test of ${failedTest.file} failed. ${faultText(failedTest)}`
}

function copyFailed({ target, copyProblem }: Protection): NodeText | null {
  if (target === null || copyProblem === null) return null
  return msg`The latest backup was not copied to ${targetLocation(target)}. ${copyProblem}`
}

function copyWarning({ target, copyWarnings }: Protection): NodeText | null {
  if (target === null || copyWarnings.length === 0) return null
  return msg`Backups are copied to ${targetLocation(target)}, but need attention. ${joinTexts(copyWarnings)}`
}

/** Independent of this node's failures, so that every leader reaches the same result. */
function copyOverdue({ now, leads, schedule, target, copiedAt, isDrill }: Protection): NodeText | null {
  if (target === null || !leads || isDrill || schedule.kind === 'off') return null
  const overdueHours = 2 * (schedule.kind === 'daily' ? 24 : schedule.every)
  if (now - copiedAt <= overdueHours * hourMs) return null
  return msg`The backup copy on ${targetLocation(target)} is overdue: none is newer than ${overdueHours} hours. Check the backups and the target.`
}
