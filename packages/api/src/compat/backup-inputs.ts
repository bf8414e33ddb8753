/** Keeps the import path `@holdfast/api/contract/backup-inputs` of 0.1.0 working. New code imports the modules below. */
export {
  type BackupKeyInput,
  type BackupProofInput,
  type BackupSchedule,
  type BackupSettingsInput,
  backupKeep,
  backupKeyInput,
  backupProofInput,
  backupScheduleSchema,
  backupSettingsInput,
  recipientSchema,
} from '../contract/backups.ts'
