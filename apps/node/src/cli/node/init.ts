import { Command } from 'commander'
import type { BackupKeyFields } from '../../machine/setup/setup-file.ts'
import { readShortFile } from '../files.ts'
import { facts, print, printJson } from '../output.ts'
import { readNewPassword } from '../secrets.ts'
import { printStartCommand } from './start-command.ts'

interface InitFlags {
  data: string
  facility: string
  domain?: string
  permit?: string[]
  node: string
  admin: string
  displayName?: string
  adminPasswordFile?: string
  everyoneChannel?: boolean
  backupKeyFrom?: string
  json?: boolean
}

export function initCommand(): Command {
  return new Command('init')
    .requiredOption('--data <dir>', 'data folder of the node; created if missing')
    .requiredOption('--facility <name>', 'name of the facility')
    .option(
      '--domain <name>',
      'domain for the host names of the nodes, such as kaldvik.internal; default: derived from the facility name',
    )
    .option(
      '--permit <name...>',
      'additional public host names, addresses or networks that the CA may sign for; the publicNames setting is always included',
    )
    .requiredOption('--node <name>', 'name of this node')
    .requiredOption('--admin <user>', 'login name of the first owner')
    .option('--display-name <name>', "the owner's display name")
    .option(
      '--admin-password-file <file>',
      "file with the owner's password; - reads standard input; prompts if omitted",
    )
    .option('--everyone-channel', 'create the open channel "everyone", which new people join')
    .option(
      '--backup-key-from <file>',
      'use the public backup key of this set-up file instead of creating a key; if the file has none, the facility gets none',
    )
    .option('--json', 'print one JSON value')
    .addHelpText(
      'after',
      "\nShows the recovery kit once: the owner's recovery codes and the backup key. Print it, and keep it away from the node.\nNext step: holdfast serve --data DIR",
    )
    .action(init)
}

async function init(flags: InitFlags): Promise<void> {
  const adminPassword = await readNewPassword({
    file: flags.adminPasswordFile,
    flag: '--admin-password-file',
    prompt: `New password for ${flags.admin}: `,
  })
  const { initNode } = await import('../../roles/init-node.ts')
  const made = await initNode({
    dataDir: flags.data,
    facility: flags.facility,
    nodeName: flags.node,
    admin: flags.admin,
    adminPassword,
    everyoneChannel: flags.everyoneChannel,
    backupKeys: flags.backupKeyFrom === undefined ? undefined : await backupKeysIn(flags.backupKeyFrom),
    ...(flags.domain === undefined ? {} : { domain: flags.domain }),
    ...(flags.permit === undefined ? {} : { permit: flags.permit }),
    ...(flags.displayName === undefined ? {} : { displayName: flags.displayName }),
  })
  if (flags.json) {
    printJson(made)
    return
  }
  const lines = facts([
    ['Facility', flags.facility],
    ['Node', `${flags.node} (${made.nodeId})`],
    ['Address', made.host],
    ['Owner', flags.admin],
    ['CA fingerprint', made.caFingerprint],
  ])
  for (const line of lines) print(line)
  print("\nThe owner's recovery codes. Each works once. Print them and store them securely:")
  for (const code of made.recoveryCodes) print(`  ${code}`)
  if (made.secretBackupKey !== null) {
    print('\nThe backup key. No node stores it, and no backup can be restored without it. Keep 2 copies:')
    print(`  ${made.secretBackupKey}`)
  }
  printStartCommand('\nStart the node', flags.data)
}

async function backupKeysIn(file: string): Promise<BackupKeyFields> {
  const { maxSetupBytes, parseBackupKeys } = await import('../../machine/setup/setup-file.ts')
  return await parseBackupKeys(Buffer.from(await readShortFile(file, maxSetupBytes, 'set-up')), file)
}
