/** Uploads that are not attachments. They use tus at `/files/uploads/PURPOSE`. */
import { importLimits } from './imports.ts'
import type { Action } from './policy.ts'
import { maxBackupBytes } from './restore.ts'
import { maxBundleBytes } from './updates.ts'

/** A purpose has the name of the API's area that receives the file. Any other purpose is refused. */
export const uploadPurposes = {
  imports: { action: 'imports.upload', maxBytes: importLimits.fileBytes },
  updates: { action: 'updates.upload', maxBytes: maxBundleBytes },
  siteUpdates: { action: 'siteUpdates.upload', maxBytes: maxBundleBytes },
  restore: { action: 'restore.upload', maxBytes: maxBackupBytes },
} as const satisfies Record<string, { action: Action; maxBytes: number }>
export type UploadPurpose = keyof typeof uploadPurposes

export const isUploadPurpose = (name: string): name is UploadPurpose => Object.hasOwn(uploadPurposes, name)
