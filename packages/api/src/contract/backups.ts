/** Backups: inputs, views, and the service behind the procedures. */

import * as z from 'zod'
import type { BackupTestFailedInput, FailedBackupTest, RunningBackupTest } from './backup-test.ts'
import type { Caller } from './calls.ts'
import type { NodeText } from './node-text.ts'
import { timeOfDaySchema } from './time-schemas.ts'

export const backupScheduleSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('off') }),
  z.object({
    kind: z.literal('daily'),
    /** Local time of the node. */
    at: timeOfDaySchema,
  }),
  z.object({ kind: z.literal('hours'), every: z.int().min(1).max(168) }),
])
export type BackupSchedule = z.output<typeof backupScheduleSchema>

/** Public half of an age X25519 key: Bech32 of 32 bytes. */
export const recipientSchema = z
  .string()
  .trim()
  .regex(/^age1[02-9ac-hj-np-z]{58}$/, 'must be a public backup key: 62 characters, starting with age1')

export const backupKeep = { least: 1, usual: 7, most: 365 } as const

export const backupSettingsInput = z.object({
  /** Refuses a stale writer. */
  version: z.int().min(0),
  schedule: backupScheduleSchema.optional(),
  /** `leader`: one node, which is the leader at that time. `all`: every node for itself. */
  nodes: z.enum(['leader', 'all']).optional(),
  /** Newest backups of a node that its folder keeps. */
  keep: z.int().min(backupKeep.least).max(backupKeep.most).optional(),
  /** Copies each new backup to a labelled USB stick; only appliances do. */
  stick: z.boolean().optional(),
  /** Whether backups contain the files of messages. */
  files: z.boolean().optional(),
})
export type BackupSettingsInput = z.output<typeof backupSettingsInput>

export const backupKeyInput = z.object({
  version: z.int().min(0),
  recipient: recipientSchema,
  /** As `backupSigningKey` gives it. Without it backups are not signed. */
  signingKey: z
    .string()
    .regex(/^[0-9a-f]{64}$/)
    .optional(),
})
export type BackupKeyInput = z.output<typeof backupKeyInput>

export const backupFileInput = z.object({
  /** Its name in the folder: no path, and no file that is still being written. */
  file: z
    .string()
    .max(255)
    .regex(/^[^./\\\0][^/\\\0]*\.hfbackup$/, 'is not a backup file name'),
})
export type BackupFileInput = z.output<typeof backupFileInput>

export const backupTestInput = backupFileInput.extend({
  /** The secret backup key, or the text of its file. */
  key: z.string().min(1).max(4096),
  allowUnsigned: z.boolean().optional(),
})
export type BackupTestInput = z.output<typeof backupTestInput>

export const backupProofInput = z.object({
  file: z.string().min(1).max(255),
  /** Of the file, as its last line has it. */
  sha256: z.string().regex(/^[0-9a-f]{64}$/),
  index: z.int().min(0),
  auditSeq: z.int().min(0),
})
export type BackupProofInput = z.output<typeof backupProofInput>

export interface BackupSettings {
  /** Public half of the recovery key; null: none was made, and no backup can be. */
  recipient: string | null
  /** Whether backups are signed; they are not if the backup key has no signing key. */
  signed: boolean
  schedule: BackupSchedule
  nodes: 'leader' | 'all'
  keep: number
  stick: boolean
  /** Whether backups contain the files of messages. */
  files: boolean
  /** Refuses a stale writer. */
  version: number
}

/** What a person has to know before restoring a backup that is not signed. */
export const unsignedBackupText =
  'Either its backup key is from version 0.1, or someone with write access to its folder or USB stick forged it.'

/** Files of messages that a backup has. */
export interface BackupContent {
  count: number
  /** Of their content. */
  bytes: number
  /** Files that the state knows and the backup lacks. */
  missing: number
}

/** `with 132 files, 1.2 GB`, as lists and the command say it. */
export function contentText(content: BackupContent | null, formatBytes: (bytes: number) => string): string {
  if (content === null) return 'without files'
  const { count, bytes, missing } = content
  const size = formatBytes(bytes)
  if (count === 0 && missing === 0) return 'with 0 files'
  if (count === 0) return missing === 1 ? 'without its 1 file' : `without its ${missing} files`
  if (missing > 0) return `with ${count} of ${count + missing} files, ${size}`
  return count === 1 ? `with 1 file, ${size}` : `with ${count} files, ${size}`
}

export const backupMade = z.object({
  node: z.string(),
  nodeName: z.string(),
  at: z.number(),
  file: z.string(),
  bytes: z.number(),
  index: z.number(),
  sha256: z.string(),
})
export type BackupMade = z.infer<typeof backupMade>

/** The newest backup that is known to be outside the machine that made it. */
export const backupCopy = z.object({
  /** When it was copied. */
  at: z.number(),
  file: z.string(),
  /** The moment that it holds. */
  createdAt: z.number(),
  index: z.number(),
  sha256: z.string(),
  /** `download`: somebody saved it by a browser or the command · `stick`: it is on a USB stick · others: the kind of backup target. */
  to: z.enum(['download', 'stick', 'smb', 'sftp', 'node']),
  /** Label of the stick, or location of the target; empty for a download. */
  place: z.string(),
  /** Who did it. */
  by: z.string(),
})
export type BackupCopy = z.infer<typeof backupCopy>

/** `copying`: the database is copied · `writing`: the copy is compressed, encrypted and written. */
export interface BackupProgress {
  step: 'copying' | 'writing'
  startedAt: number
  doneBytes: number
  /** Of the copy; 0 while nobody knows. */
  totalBytes: number
}

export interface BackupStatus {
  /** The facility was restored as a drill, and its outgoing connections are paused. */
  isDrill: boolean
  settings: BackupSettings
  /** Of the node that answers. */
  folder: string
  running: BackupProgress | null
  /** The last attempt of this node since it started, when it failed. */
  failure: { at: number; message: string; text?: NodeText | undefined } | null
  /** The newest backup of each node that still exists on a current member. A backup that a test found damaged or forged does not count. */
  last: BackupMade[]
  /** The newest backup that at least 2 cluster members have, and their names. */
  memberCopy: { createdAt: number; nodes: string[] } | null
  /** The creation time of the backup that the facility was restored from; null once it has created a backup itself. */
  restoredFrom: number | null
  /** Label of the USB stick that gets each new backup; null: this machine copies to none. */
  stickLabel: string | null
  /** Null: none is known to be. As in `last`, a damaged or forged backup does not count. */
  outside: BackupCopy | null
  /** The newest off-node copy: the creation time of its backup, and its location for display. */
  lastCopy: { at: number; location: string } | null
  /** When this node makes the next one; null: it makes none by itself. */
  nextAt: number | null
  /** The facility's latest successful test. `by` is the display name of the user who ran it; null: unknown. */
  proven: { at: number; file: string; index: number; by: string | null } | null
  /** The test that this node is running. */
  testing: RunningBackupTest | null
  /** The newest backup that failed its test, until it or a newer backup passes one. */
  failedTest: FailedBackupTest | null
  /** The facility's latest test, if the node could not complete it. It says nothing about the backup. */
  incompleteTest: FailedBackupTest | null
  /** Whether a backup that was created with the current key has passed a test. */
  isKeyTested: boolean
  /** False for the key from set-up, until someone confirms that the recovery kit is saved, or tests a backup with it. */
  isKeySaved: boolean
}

export interface BackupFile {
  file: string
  bytes: number
  facility: string
  /** Of the node that created it. */
  nodeId: string
  nodeName: string
  version: string
  createdAt: number
  index: number
  recipient: string
  /** As its head says; the recovery key shows whether that is true. */
  signed: boolean
  sha256: string
  /** Null: it is without files. */
  files: BackupContent | null
  /** When it was decrypted and checked as a whole; null: never, or it failed a later test. */
  provenAt: number | null
  /** Its last completed test, if it failed. */
  failedTest: FailedBackupTest | null
  /** One line why it cannot be used; null: its ends are where they have to be. */
  problem: string | null
}

export interface BackupList {
  folder: string
  /** The newest first. */
  files: BackupFile[]
  /** Files that were left out, because there are too many. */
  leftOut: number
}

export interface BackupsApi {
  status(): BackupStatus
  list(): Promise<BackupList>
  /** Starts one; `status` shows its progress. */
  create(caller: Caller): Promise<BackupProgress>
  configure(value: BackupSettingsInput, caller: Caller): Promise<BackupSettings>
  setKey(value: BackupKeyInput, caller: Caller): Promise<BackupSettings>
  /** Records that the recovery kit from set-up is saved, and starts the first backup. Does nothing afterwards. */
  markKeySaved(caller: Caller): Promise<void>
  /** Deletes a file of this node's folder. */
  remove(value: BackupFileInput, caller: Caller): Promise<void>
  /** Starts a trial restore of a file in this node's folder; `status` shows its progress and result. */
  test(value: BackupTestInput, caller: Caller): Promise<RunningBackupTest>
  /** Records that a file failed a test elsewhere. */
  testFailed(value: BackupTestFailedInput, caller: Caller): Promise<void>
  /** Records that a file was tested elsewhere, with the key. */
  proven(value: BackupProofInput, caller: Caller): Promise<void>
  /** Resumes everything that a restore drill pauses. Does nothing outside a drill. */
  endDrill(caller: Caller): Promise<void>
}
