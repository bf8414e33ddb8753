import { Command } from 'commander'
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
    .option('--json', 'print one JSON value')
    .addHelpText(
      'after',
      "\nShows the owner's recovery codes once. Print them and store them securely.\nNext step: holdfast serve --data DIR",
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
  printStartCommand('\nStart the node', flags.data)
}
