/** Backup tests: trial restores that a node runs with a key that it does not keep. */

import * as z from 'zod'
import type { NodeText } from './node-text.ts'

/** The steps of a restore, in order. */
export const restoreSteps = ['checksum', 'decrypt', 'database', 'files', 'adopt', 'audit'] as const
export type RestoreStep = (typeof restoreSteps)[number]

/** The faults of a backup itself. Stored in audit events. */
export const backupFaults = [
  'damaged',
  'forged',
  'files-missing',
  'files-damaged',
  'files-wrong-key',
] as const

export const backupTestFailedInput = z.object({
  file: z.string().min(1).max(255),
  /** The checksum and the log index that the file states. */
  sha256: z.string().regex(/^[0-9a-f]{64}$/),
  index: z.int().min(0),
  fault: z.enum(backupFaults),
  /** The number of attached files that a restore would lack. */
  lostFiles: z.int().min(0),
})
export type BackupTestFailedInput = z.output<typeof backupTestFailedInput>

/** The reason for a failed test: a fault of the backup, or of the node that ran the test. */
export interface BackupTestFault {
  fault: (typeof backupFaults)[number] | 'newer' | 'disk-full' | 'interrupted' | 'error'
  lostFiles: number
}

export interface RunningBackupTest {
  file: string
  startedAt: number
  step: RestoreStep
}

export interface FailedBackupTest extends BackupTestFault {
  at: number
  file: string
  /** The cause and the next step. */
  message: string
  text?: NodeText | undefined
}
