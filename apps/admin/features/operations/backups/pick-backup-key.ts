import { HoldfastError } from '@holdfast/api/contract/errors'
import { recoveryKeysIn } from '@holdfast/api/contract/recovery-key-text'
import { t } from '@lingui/core/macro'

/**
 * The key to send for a backup, out of a key file or typed text. Only a key with a valid checksum leaves the browser: a key that lacks
 * characters would include the text after it, which may be another secret.
 *
 * @param recipient the public key of the backup, which decides between several keys
 * @throws HoldfastError `wrong-key`
 */
export async function pickBackupKey(text: string, recipient: string): Promise<string> {
  const { identityToRecipient } = await import('age-encryption')
  const keys = recoveryKeysIn(text)
  if (keys.length === 0) throw new HoldfastError('wrong-key', noKeyText(text))
  const recipients = await Promise.all(keys.map((key) => identityToRecipient(key).catch(() => null)))
  const key = keys[recipients.indexOf(recipient)] ?? (recipients.includes(null) ? undefined : keys[0])
  if (key !== undefined) return key
  throw new HoldfastError(
    'wrong-key',
    t`The backup key is mistyped or incomplete. It has 74 characters: compare each one with your paper copy.`,
  )
}

function noKeyText(text: string): string {
  if (text.startsWith('%PDF')) return t`This is a PDF file. Open it, copy the secret key and paste it here.`
  if (/\bage1/i.test(text))
    return t`This is the public key. Enter the secret key, which starts with AGE-SECRET-KEY-1.`
  return t`This text contains no backup key. The key starts with AGE-SECRET-KEY-1, and is in the recovery kit from set-up or in the file holdfast-recovery.key. Recovery codes do not open backups.`
}
