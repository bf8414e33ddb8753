import { randomBytes } from 'node:crypto'
import { rm } from 'node:fs/promises'
import { recoveryKeyText } from '@holdfast/api/contract/recovery-key-text'
import { Command } from 'commander'
import { keepText } from '../files.ts'
import { print } from '../output.ts'
import { readNewPassword } from '../secrets.ts'

interface SetupFileFlags {
  facility: string
  admin: string
  displayName?: string
  domain?: string
  node?: string
  adminPasswordFile?: string
  out: string
  backupKeyOut: string
}

export function setupFileCommand(): Command {
  return new Command('setup-file')
    .requiredOption('--facility <name>', 'name of the facility')
    .requiredOption('--admin <user>', 'login name of the first owner')
    .option('--display-name <name>', "the owner's display name")
    .option(
      '--domain <name>',
      'domain for the host names of the nodes; default: derived from the facility name',
    )
    .option(
      '--admin-password-file <file>',
      "file with the owner's password; - reads standard input; prompts if omitted",
    )
    .option('--node <name>', 'write the file for an appliance with this node name, instead of for containers')
    .option('--out <file>', 'new file for the set-up', 'setup.json')
    .option('--backup-key-out <file>', 'new file for the secret backup key', 'holdfast-recovery.key')
    .addHelpText(
      'after',
      "\nThe set-up file holds the owner's password, the public and signing keys for backups, and for containers a random join key.\nGive it to every container with the setting setupFile, or to the appliance. Keep the backup key away from the nodes.",
    )
    .action(write)
}

async function write(flags: SetupFileFlags): Promise<void> {
  const { facility, admin: owner, displayName, domain, node: nodeName, out, backupKeyOut } = flags
  const password = await readNewPassword({
    file: flags.adminPasswordFile,
    flag: '--admin-password-file',
    prompt: `New password for ${owner}: `,
  })
  const { newRecoveryKey } = await import('../../services/operations/backup/recovery-key.ts')
  const { parseContainerSetup } = await import('../../machine/setup/container-setup.ts')
  const { parseSetupFile } = await import('../../machine/setup/setup-file.ts')
  const key = await newRecoveryKey()
  const keys = {
    backupKey: key.recipient,
    backupSigningKey: key.signingKey,
    joinKey: nodeName === undefined ? randomBytes(32).toString('hex') : undefined,
  }
  const text = `${JSON.stringify({ facility, domain, nodeName, owner, displayName, password, ...keys }, null, 2)}\n`
  await (nodeName === undefined ? parseContainerSetup : parseSetupFile)(Buffer.from(text), 'these options')
  await keepText(backupKeyOut, recoveryKeyText(key, facility, Date.now()))
  await keepText(out, text).catch(async (error: unknown) => {
    await rm(backupKeyOut)
    throw error
  })
  print(`The set-up is in ${out}. It holds the owner's password and secret keys, so delete it after use.`)
  print(
    `The backup key is in ${backupKeyOut}. No backup can be restored without it: keep 2 copies, away from the nodes.`,
  )
}
