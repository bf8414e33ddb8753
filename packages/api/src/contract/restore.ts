/** Restoring a backup as the first set-up of a node: inputs, views, and the service behind the procedures. */
import * as z from 'zod'
import type { BackupContent, BackupFile } from './backups.ts'
import type { Origin } from './calls.ts'
import type { ReceivesUploads } from './upload-receiver.ts'

/** Bytes of a backup that a node takes: more than its disk can have. */
export const maxBackupBytes = 2 ** 48
const restoreCode = z.string().max(32)

/** A call about a restore on a node that is not set up; the code is the one on its console. */
export const restoreCodeInput = z.object({ code: restoreCode })
export type RestoreCode = z.output<typeof restoreCodeInput>

export const restoreTake = z.object({
  code: restoreCode,
  /** As `sticks` names them. */
  device: z.string().min(1).max(100),
  file: z.string().min(1).max(255),
})
export type RestoreTake = z.output<typeof restoreTake>

export const restoreBegin = z.object({
  code: restoreCode,
  /** The recovery key, or the text of its file. */
  key: z.string().min(1).max(4096),
  /** The person trusts the backup although it is not signed. */
  allowUnsigned: z.boolean().optional(),
  /** The live facility keeps running, so the node contacts none of its servers until `backups.endDrill`. */
  drill: z.boolean().optional(),
})
export type RestoreBegin = z.output<typeof restoreBegin>

/** What the head of a backup says, which everybody can read. */
export type BackupFacts = Pick<
  BackupFile,
  'facility' | 'nodeName' | 'version' | 'createdAt' | 'index' | 'recipient' | 'signed' | 'bytes' | 'files'
>

export interface StickBackupView {
  device: string
  /** Of the stick; may be empty. */
  label: string
  file: string
  facility: string
  nodeName: string
  createdAt: number
  bytes: number
  files: BackupContent | null
}

export interface RestoreProgress {
  /** What is being done; null: nothing. */
  step: string | null
  /** Why the last try failed; null: it did not, or there was none. */
  failure: string | null
  /** The node restarts with what was restored. */
  isDone: boolean
}

/** Restores a backup on a node that is not set up; each call brings the set-up code. */
export interface RestoreApi extends ReceivesUploads {
  /** The backups on the sticks that are plugged in; null: this machine reads no sticks. */
  sticks(value: RestoreCode, origin: Origin): Promise<StickBackupView[] | null>
  /** Begins to copy a backup from a stick; `progress` tells when it is here. */
  take(value: RestoreTake, origin: Origin): Promise<void>
  /** What was uploaded; null: nothing. */
  look(value: RestoreCode, origin: Origin): Promise<BackupFacts | null>
  begin(value: RestoreBegin, origin: Origin): Promise<void>
  progress(value: RestoreCode, origin: Origin): RestoreProgress
}
