import { resolve } from 'node:path'
import { Command } from 'commander'
import type { Machine } from '../../machine/update/machine.ts'
import { characters } from '../arguments.ts'
import { exitCodes } from '../errors.ts'
import { facts, print, printJson, printRows, say } from '../output.ts'
import { stopClusterCommand, updateClusterCommand } from './cluster.ts'
import { showFinding } from './findings.ts'
import { checkRefusal, mustBeRoot } from './refusals.ts'
import { updateSitesCommand } from './sites.ts'
import { unpackCommand } from './unpack.ts'

/** As the journal of updates takes it. */
const updateByCharacters = 200

interface Flags {
  json?: boolean
  again?: boolean
  allowPause?: boolean
  by?: string
}

export function updateCommand(): Command {
  const command = new Command('update').addHelpText(
    'after',
    '\nA bundle is a signed update file from the vendor: see docs/operating/update.md. Installing requires root, on the appliance\nor on a machine with the Debian package.',
  )
  command
    .command('check')
    .description('verify a bundle and check that this machine can install it, without making changes')
    .argument('<bundle>', 'update bundle file')
    .option('--json', 'print one JSON value')
    .action(check)
  command
    .command('install')
    .description('install a bundle on this machine; a version that does not become healthy is rolled back')
    .argument('<bundle>', 'update bundle file')
    .option('--again', 'install even if this bundle was rolled back before')
    .option(
      '--allow-pause',
      'allow the update in a 2-node cluster, where writes pause while this node restarts',
    )
    .option('--by <who>', 'name of the requester, for the audit log', characters(1, updateByCharacters))
    .action(install)
  command.addCommand(updateClusterCommand())
  command.addCommand(stopClusterCommand())
  command.addCommand(updateSitesCommand())
  command.addCommand(unpackCommand())
  command
    .command('status')
    .description('show the running version and the result of the latest update')
    .option('--json', 'print one JSON value')
    .action(status)
  command
    .command('history')
    .description('list previous updates and their results')
    .option('--json', 'print JSON, one value per line')
    .action(history)
  command
    .command('stick')
    .description('install the newest bundle in a folder, such as a mounted USB stick; run by a systemd unit')
    .argument('<folder>', 'folder with bundles')
    .action(stick)
  command
    .command('requested')
    .description('install the bundle that was uploaded to the node; run by a systemd unit')
    .action(requested)
  command
    .command('run')
    .description('install the requested update on a machine with the Debian package; run by a systemd unit')
    .action(run)
  command
    .command('settle')
    .description('finish or roll back an interrupted update before the node starts; run by a systemd unit')
    .action(settle)
  return command
}

async function thisMachine(): Promise<Machine> {
  const { appliancePaths } = await import('../../machine/paths.ts')
  const { machine } = await import('../../machine/update/machine.ts')
  return machine(appliancePaths(), say)
}

async function check(file: string, flags: Flags): Promise<void> {
  const { paths, updater } = await thisMachine()
  const { readRelease } = await import('../../machine/release.ts')
  const { bundle, findings } = await updater.check(file).catch((error: unknown) => {
    throw checkRefusal(error, readRelease(paths).kind)
  })
  if (findings.some((finding) => finding.level === 'stop')) process.exitCode = exitCodes.refused
  if (flags.json)
    return printJson({ version: bundle.version, id: bundle.id, contents: bundle.contents, findings })
  print(
    `Holdfast ${bundle.version} (${bundle.contents.date.slice(0, 10)}): the bundle is intact and signed by the vendor.`,
  )
  for (const finding of findings) showFinding(finding)
}

async function install(file: string, flags: Flags): Promise<void> {
  const { paths, journal, updater } = await thisMachine()
  const { installs } = await import('../../machine/release.ts')
  mustBeRoot(installs(paths), process.getuid?.())
  const by = flags.by ?? 'command line'
  const options = { again: flags.again === true, allowPause: flags.allowPause === true }
  if (installs(paths) !== 'deb') return void (await updater.install(file, by, options))
  const { queueInstall } = await import('../../machine/debian/package-queue.ts')
  const { runTool } = await import('../../machine/tools.ts')
  const { updateSentence } = await import('../../machine/console/machine-facts.ts')
  const queued = { file: resolve(file), by, ...options }
  const state = await queueInstall(queued, { paths, journal, run: runTool, say })
  print(updateSentence(state) ?? '')
  if (state.phase !== 'confirmed') process.exitCode = exitCodes.refused
}

async function status(flags: Flags): Promise<void> {
  const { appliancePaths } = await import('../../machine/paths.ts')
  const { readRelease, runningSlot } = await import('../../machine/release.ts')
  const { UpdateJournal } = await import('../../machine/update/update-state.ts')
  const { updateSentence } = await import('../../machine/console/machine-facts.ts')
  const paths = appliancePaths()
  const release = readRelease(paths)
  const slot = runningSlot(paths)
  const update = new UpdateJournal(paths.update).current()
  if (flags.json) return printJson({ release, slot, update })
  for (const line of facts([
    ['Version', release.version],
    ['Slot', slot],
    ['Latest update', updateSentence(update)],
  ]))
    print(line)
}

async function history(flags: Flags): Promise<void> {
  const { appliancePaths } = await import('../../machine/paths.ts')
  const { UpdateJournal } = await import('../../machine/update/update-state.ts')
  printRows(new UpdateJournal(appliancePaths().update).history(), {
    json: flags.json,
    empty: 'No updates have been attempted on this machine.',
    columns: [
      { title: 'time', value: (row) => new Date(row.at).toISOString() },
      { title: 'status', value: (row) => row.phase },
      { title: 'from', value: (row) => row.from },
      { title: 'to', value: (row) => row.to },
      { title: 'by', value: (row) => row.by },
      { title: 'reason', value: (row) => row.reason },
    ],
  })
}

async function stick(folder: string): Promise<void> {
  const { installFromFolder } = await import('../../machine/update/update-request.ts')
  await installFromFolder(folder, { ...(await thisMachine()), say })
}

async function requested(): Promise<void> {
  const { serveRequest } = await import('../../machine/update/update-request.ts')
  const { paths, updater } = await thisMachine()
  await serveRequest(paths, updater)
}

/** The units of the package; both run from a copy of the program. */
async function run(): Promise<void> {
  const { appliancePaths } = await import('../../machine/paths.ts')
  const { isProgramCopy, removeProgramCopy, runProgramCopy } = await import(
    '../../machine/update/program-copy.ts'
  )
  const paths = appliancePaths()
  if (!isProgramCopy(paths)) {
    process.exitCode = await runProgramCopy(paths, ['update', 'run'])
    return
  }
  const { BundleError } = await import('../../machine/bundle/bundle-errors.ts')
  const { packageMachine } = await import('../../machine/update/machine.ts')
  const { ToolError } = await import('../../machine/tools.ts')
  const { dropQueue, serveQueue } = await import('../../machine/debian/package-queue.ts')
  const { hasRequest, serveRequest } = await import('../../machine/update/update-request.ts')
  const machine = packageMachine(paths, say)
  try {
    if (await machine.resume()) dropQueue(paths)
    await serveQueue(paths, machine.updater)
    if (hasRequest(paths)) await serveRequest(paths, machine.updater)
  } catch (error) {
    // The history has the failure. The unit is restarted only to settle an update, and after unexpected errors.
    const isTold = error instanceof BundleError || error instanceof ToolError
    if (machine.isUnderWay || !isTold) throw error
  } finally {
    // The installed program may be incomplete: only the copy can settle the update, also after a reboot.
    if (!machine.isUnderWay) removeProgramCopy(paths)
  }
}

async function settle(): Promise<void> {
  const { appliancePaths } = await import('../../machine/paths.ts')
  const { packageMachine } = await import('../../machine/update/machine.ts')
  await packageMachine(appliancePaths(), say).settle()
}
