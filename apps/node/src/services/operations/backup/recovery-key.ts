/** Reads the backup key from a key file or a recovery kit. */
import { recoveryKeysIn } from '@holdfast/api/contract/recovery-key-text'
import { Decrypter } from 'age-encryption'
import { type RecoveryKey, recoveryKeyOf } from '../../../trust/recovery-key.ts'
import { RestoreRefusedError } from './errors.ts'

export { newRecoveryKey, type RecoveryKey } from '../../../trust/recovery-key.ts'

/** The key in a recovery kit, in a key file as age writes it, or as it was typed. @throws RestoreRefusedError */
export async function parseRecoveryKey(text: string): Promise<RecoveryKey> {
  const found = recoveryKeysIn(text)
  if (found.length !== 1)
    throw new RestoreRefusedError(
      `The key file contains ${found.length === 0 ? 'no backup key' : 'several keys'}. It must contain exactly 1 key, starting with AGE-SECRET-KEY-1.`,
    )
  const [secret = ''] = found
  try {
    new Decrypter().addIdentity(secret)
    return await recoveryKeyOf(secret)
  } catch {
    // The library's error quotes the key, so it is not kept as the cause.
    throw new RestoreRefusedError(
      'The backup key is mistyped: its checksum does not match. Compare each character with your paper copy.',
    )
  }
}
