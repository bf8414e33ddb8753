/**
 * Prepares a set-up file for signing: `check-setup.ts FILE TO_SIGN KEY_FILE`. A file that a machine would refuse gets one line and exit code 1.
 * A new facility without a backup key gets one here, because this is the last moment at which a person can receive it.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { recoveryKeyText } from '@holdfast/api/contract/recovery-key-text'
import { decodeEdgeCode, decodeJoinCode, isEdgeCode } from '../../apps/node/src/cluster/join/join-code.ts'
import { checkBackupKey, parseSetupFile } from '../../apps/node/src/machine/setup/setup-file.ts'
import { newRecoveryKey } from '../../apps/node/src/trust/recovery-key.ts'

async function prepared(file: string, keyFile: string): Promise<string | Buffer> {
  const bytes = readFileSync(file)
  const setup = parseSetupFile(bytes, file)
  if ('join' in setup) {
    // A machine reads the code only when it joins.
    ;(isEdgeCode(setup.join) ? decodeEdgeCode : decodeJoinCode)(setup.join)
    return bytes
  }
  await checkBackupKey(setup, file)
  if (setup.backupKey !== undefined) return bytes
  const key = await newRecoveryKey()
  // An existing key may be the only one for another facility's backups.
  writeFileSync(keyFile, recoveryKeyText(key, setup.facility, Date.now()), {
    mode: 0o600,
    flag: 'wx',
    flush: true,
  })
  return JSON.stringify({ ...setup, backupKey: key.recipient, backupSigningKey: key.signingKey })
}

const [file = '', toSign = '', keyFile = ''] = process.argv.slice(2)
try {
  writeFileSync(toSign, await prepared(file, keyFile), { mode: 0o600 })
} catch (error) {
  const { code, message } = error as NodeJS.ErrnoException
  console.error(
    code === 'EEXIST' ? `${keyFile} exists: move it, or name a new file with --backup-key-out.` : message,
  )
  process.exitCode = 1
}
