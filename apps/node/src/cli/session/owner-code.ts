import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { Command } from 'commander'
import { callAsRoot, isRunning, portOption } from '../as-root.ts'
import { CommandError } from '../errors.ts'
import { note, print, printJson } from '../output.ts'

interface OwnerCode {
  owner: string
  code: string
}

interface OwnerCodeFlags {
  data: string
  port: string
  json?: boolean
}

export function ownerCodeCommand(): Command {
  return new Command('owner')
    .description(
      "Create a recovery code for an owner who has lost their password and all recovery codes. Run this on the node's machine.",
    )
    .argument('[name]', 'login name of the owner; required if there are several owners')
    .requiredOption('--data <dir>', "the node's data folder")
    .addOption(portOption('HTTPS port of the node, if it is running'))
    .option('--json', 'print JSON')
    .addHelpText(
      'after',
      "\nRun as root or as the user that runs the node. The owner's previous codes become invalid. The action is recorded in the audit log and raises an alert on the Overview page.",
    )
    .action(makeOwnerCode)
}

async function makeOwnerCode(name: string | undefined, flags: OwnerCodeFlags): Promise<void> {
  const dataDir = resolve(flags.data)
  if (!existsSync(join(dataDir, 'cluster.db'))) throw new CommandError(`${dataDir} contains no node.`)
  const made = (await isRunning(dataDir))
    ? await callAsRoot<OwnerCode>({ dataDir, port: flags.port }, 'local.ownerCode', { name })
    : await makeOffline(dataDir, name)
  if (flags.json) return printJson(made)
  print(`${made.owner}  ${made.code}`)
  note(
    'The code works once. Choose "Use a recovery code" in the browser, or run holdfast login --recover. Then renew the recovery kit.',
  )
}

async function makeOffline(dataDir: string, name?: string): Promise<OwnerCode> {
  const { openDataFolder } = await import('../../data/data-folder.ts')
  const { workOffline } = await import('../../roles/offline.ts')
  const { newOwnerCode } = await import('../../services/identity/auth/owner-code.ts')
  const { systemClock } = await import('../../platform/clock.ts')
  const { createLogger } = await import('../../platform/logger.ts')
  const { statSync } = await import('node:fs')
  const { uid, gid } = statSync(dataDir)
  // Files that root made here would keep the node from starting.
  if (process.getuid?.() === 0) {
    process.setgid?.(gid)
    process.setuid?.(uid)
  }
  const folder = await openDataFolder({
    dataDir,
    facility: '',
    nodeName: null,
    publicNames: [],
    clock: systemClock,
  })
  if (folder.membership.read() !== null) {
    folder.close()
    throw new CommandError('This node is a cluster member. Start it and run the command again.')
  }
  return await workOffline(folder, { logger: createLogger({ level: 'error' }) }, (core) =>
    newOwnerCode(core, name),
  )
}
