import type { DiskKeys } from '@holdfast/api/contract/security'
import { t } from '@lingui/core/macro'
import { formatDateTime } from '../../../lib/format.ts'
import { diskKeyLines } from './disk-key-text.ts'

/** What an owner keeps under lock: the codes are shown once, and nobody can show them again. */
export interface RecoveryKit {
  facility: string
  nodeName: string
  /** Where the node is in the facility's domain. */
  url?: string
  owner: string
  caFingerprint: string
  recoveryCodes: string[]
  /** Only the kit from set-up has it. */
  secretBackupKey?: string | null
  /** Milliseconds since 1970. */
  madeAt: number
}

export const backupKeyNote = (): string =>
  t`No backup can be restored without this key, and no node stores it. Keep a second copy in another place, and keep the key when you replace the recovery codes.`

/** The recovery kit as plain text with CR LF line ends, so that any program on any machine shows it properly. */
export function kitText(kit: RecoveryKit, diskKeys: DiskKeys): string {
  const row = (label: string, value: string) => `${label.padEnd(10)} ${value}`
  return [
    t`HOLDFAST RECOVERY KIT`,
    '',
    row(t`Facility:`, kit.facility),
    row(t`Node:`, kit.nodeName),
    ...(kit.url === undefined ? [] : [row(t`Address:`, kit.url)]),
    row(t`Account:`, kit.owner),
    row(t`Created:`, formatDateTime(kit.madeAt)),
    '',
    t`Recovery codes. Each works once: choose "Use a recovery code" on the sign-in page.`,
    '',
    ...kit.recoveryCodes.map((code, index) => `${String(index + 1).padStart(4)}.  ${code}`),
    '',
    t`Compare this fingerprint before you trust the node on a new computer.`,
    t`Fingerprint of the certificate authority (SHA-256):`,
    '',
    `  ${kit.caFingerprint}`,
    '',
    ...(kit.secretBackupKey ? [t`Backup key`, backupKeyNote(), '', `  ${kit.secretBackupKey}`, ''] : []),
    ...diskKeyLines(diskKeys),
    t`Keep this kit where only you can access it.`,
    t`Anyone who has it can take over the account, with all its permissions.`,
    '',
  ].join('\r\n')
}
