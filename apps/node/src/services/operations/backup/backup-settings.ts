/** The facility's backup settings, with their defaults. */
import { type BackupSettings, backupKeep } from '@holdfast/api/contract/backups'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { recoveryRecipient } from '../../../state/apply/backup.ts'
import type { Directory } from '../../../state/directory.ts'
import { defaultSchedule } from './schedule.ts'

export function backupSettings(directory: Pick<Directory, 'settings'>): BackupSettings {
  const { schedule, nodes, keep, stick, files } = directory.settings.get('backup')
  const recipient = recoveryRecipient(directory)
  return {
    recipient,
    signed: signingKeyOf(directory) !== null,
    schedule: schedule ?? (recipient === null ? { kind: 'off' } : defaultSchedule),
    nodes: nodes ?? 'leader',
    keep: keep ?? backupKeep.usual,
    stick: stick ?? false,
    files: files ?? true,
    version: directory.settings.version('backup'),
  }
}

/** Null: the present recovery key came without one. */
export function signingKeyOf(directory: Pick<Directory, 'settings'>): string | null {
  const known = directory.settings.get('backup-signing')
  return known !== null && known.recipient === recoveryRecipient(directory) ? known.signingKey : null
}

/** A key that has the right form and a wrong checksum would make backups that nobody can open. @throws HoldfastError `bad-request` */
export async function checkRecipient(recipient: string): Promise<void> {
  const { Encrypter } = await import('age-encryption')
  try {
    new Encrypter().addRecipient(recipient)
  } catch {
    throw new HoldfastError('bad-request', 'The public backup key is mistyped: its checksum does not match.')
  }
}

export const noKey = (): HoldfastError =>
  new HoldfastError(
    'conflict',
    'The facility has no backup key to encrypt backups with. Create one on the Backups page, or with: holdfast backup key create',
  )
