/** The recovery key: an X25519 identity of age (age-encryption.org/v1). The node never has its secret half. */
import { backupSigningKey } from '@holdfast/api/contract/backup-signing-key'
import { recoveryKeysIn } from '@holdfast/api/contract/recovery-key-text'
import { Decrypter, generateX25519Identity, identityToRecipient } from 'age-encryption'
import { RestoreRefusedError } from './errors.ts'

/** A key file with its comments. */
export const keyFileBytes = 4096

export interface RecoveryKey {
  /** AGE-SECRET-KEY-1…; opens every backup made for it. */
  secret: string
  /** age1…; what the node encrypts to. */
  recipient: string
  /** What the node signs backups with; hex. */
  signingKey: string
}

async function keyOf(secret: string): Promise<RecoveryKey> {
  return { secret, recipient: await identityToRecipient(secret), signingKey: await backupSigningKey(secret) }
}

export async function newRecoveryKey(): Promise<RecoveryKey> {
  return await keyOf(await generateX25519Identity())
}

/** The key in the text of a key file, as age and `holdfast backup key create` write it, or as it was typed. @throws RestoreRefusedError */
export async function parseRecoveryKey(text: string): Promise<RecoveryKey> {
  const found = recoveryKeysIn(text)
  if (found.length !== 1)
    throw new RestoreRefusedError(
      `The key file contains ${found.length === 0 ? 'no backup key' : 'several keys'}. It must contain exactly 1 key, starting with AGE-SECRET-KEY-1.`,
    )
  const [secret = ''] = found
  try {
    new Decrypter().addIdentity(secret)
    return await keyOf(secret)
  } catch {
    // The library's error quotes the key, so it is not kept as the cause.
    throw new RestoreRefusedError(
      'The backup key is mistyped: its checksum does not match. Compare each character with your paper copy.',
    )
  }
}
