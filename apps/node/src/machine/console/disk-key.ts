/** The console's lock. Without it, switching on an encrypted machine would be enough to become its owner. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { bootStatus } from '../boot/boot-status.ts'
import { recordKeyUse } from '../boot/key-uses.ts'
import type { AppliancePaths } from '../paths.ts'
import { onStick } from '../sticks.ts'
import type { RunTool } from '../tools.ts'
import type { Dialogue } from './dialogue.ts'

const partition = '/dev/disk/by-partlabel/data'
const keyStick = '/dev/disk/by-label/HF-KEY'
const keyDigits = 48

/** Asks for the key of an encrypted disk. @returns whether the person may continue */
export async function hasDiskKey(paths: AppliancePaths, run: RunTool, dialogue: Dialogue): Promise<boolean> {
  if (!existsSync(paths.encryptedData) || isNew(paths)) return true
  return bootStatus(paths)?.encryption === 'stick'
    ? await askForStick(run, dialogue)
    : await askForRecoveryKey(paths, run, dialogue)
}

/** Before set-up there is nothing to protect, and nobody has the recovery key. */
const isNew = ({ node }: AppliancePaths): boolean => existsSync(join(node, 'setup-code'))

async function askForStick(run: RunTool, { ask, tell }: Dialogue): Promise<boolean> {
  await ask('The disk is encrypted. Plug in its HF-KEY stick, then press Enter')
  const file = `${(await run('cryptsetup', ['luksUUID', partition])).trim()}.key`
  const isRight = await onStick({ run, device: keyStick, access: 'ro' }, (folder) =>
    unlocks(run, join(folder, file)),
  ).catch(() => false)
  if (!isRight) await tell(`No HF-KEY stick with the key ${file} was found.`)
  return isRight
}

async function askForRecoveryKey(paths: AppliancePaths, run: RunTool, dialogue: Dialogue): Promise<boolean> {
  for (;;) {
    const typed = await dialogue.ask(
      `The disk is encrypted.\nDisk recovery key (${keyDigits} digits, in the recovery kit), or Enter to go back`,
      { isSecret: true },
    )
    if (typed === '') return false
    const digits = typed.replaceAll(/\D/g, '')
    if (digits.length !== keyDigits)
      dialogue.write(`The key has ${keyDigits} digits; you typed ${digits.length}.`)
    else if (await isRecoveryKey(paths, run, digits.replaceAll(/\d{6}(?!$)/g, '$&-'))) {
      recordKeyUse(paths, 'console', Date.now())
      return true
    } else dialogue.write("That is not this disk's recovery key. Check the digits and the node's name.")
  }
}

async function isRecoveryKey(paths: AppliancePaths, run: RunTool, key: string): Promise<boolean> {
  const folder = mkdtempSync(paths.typedKey)
  try {
    writeFileSync(join(folder, 'key'), key, { mode: 0o600 })
    return await unlocks(run, join(folder, 'key'))
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/** With tokens enabled, the TPM could answer in place of a wrong key. */
function unlocks(run: RunTool, keyFile: string): Promise<boolean> {
  const options = ['--test-passphrase', '--disable-external-tokens', '--key-file', keyFile]
  return run('cryptsetup', ['open', ...options, partition]).then(
    () => true,
    () => false,
  )
}
