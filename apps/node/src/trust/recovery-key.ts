/** The backup key: an X25519 identity of age (age-encryption.org/v1). No node stores its secret half. */
import { backupSigningKey } from '@holdfast/api/contract/backup-signing-key'
import { generateX25519Identity, identityToRecipient } from 'age-encryption'

export interface RecoveryKey {
  /** AGE-SECRET-KEY-1…; opens every backup made for it. */
  secret: string
  /** age1…; what the node encrypts to. */
  recipient: string
  /** What the node signs backups with; hex. */
  signingKey: string
}

export async function recoveryKeyOf(secret: string): Promise<RecoveryKey> {
  return { secret, recipient: await identityToRecipient(secret), signingKey: await backupSigningKey(secret) }
}

export async function newRecoveryKey(): Promise<RecoveryKey> {
  return await recoveryKeyOf(await generateX25519Identity())
}
