/** Keeps the import path `@holdfast/api/backup-services` of 0.1.0 working. New code imports the modules below. */
export type {
  BackupFile,
  BackupList,
  BackupMade,
  BackupProgress,
  BackupSettings,
  BackupStatus,
  BackupsApi as BackupService,
} from '../contract/backups.ts'
