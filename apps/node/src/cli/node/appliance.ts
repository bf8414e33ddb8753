import { existsSync } from 'node:fs'
import { Command } from 'commander'
import { readEnvironment } from '../../config/env.ts'
import { exitCodes } from '../errors.ts'
import { say } from '../output.ts'

export function applianceCommand(): Command {
  const command = new Command('appliance').addHelpText(
    'after',
    "\nThe appliance's systemd units run these commands as root. On other machines they do nothing.",
  )
  command
    .command('prepare')
    .description('prepare the data folder before the node starts: finish an update, run unattended set-up')
    .action(prepare)
  command
    .command('join')
    .description('join the cluster named in the set-up file, retrying until it succeeds')
    .action(join)
  command
    .command('health')
    .description('confirm the running version once it is healthy, or roll back')
    .action(health)
  command
    .command('console')
    .argument('<terminals...>', 'terminal devices, such as /dev/tty1')
    .description('show the status, address, CA fingerprint, set-up code and menu on terminals')
    .action(showConsole)
  command
    .command('set-clock')
    .description('set the clock to the time requested in the browser; run by a systemd unit')
    .action(setClock)
  command
    .command('request')
    .description('handle a network, time server or power request from the node')
    .action(serveRequest)
  command.command('load-network').description('load the saved network settings at boot').action(loadNetwork)
  command
    .command('revert-network')
    .description('revert an unconfirmed network change')
    .action(revertPendingNetwork)
  command
    .command('open-inputs')
    .description('open the firewall for the inputs that the settings file enables')
    .action(openInputs)
  command
    .command('shared-address')
    .description("configure keepalived for the cluster's shared address; also used by the Debian package")
    .action(configureAddress)
  command
    .command('stick')
    .description(
      'copy the latest backup to the backup USB stick, or handle a USB stick request from the node',
    )
    .action(useStick)
  return command
}

async function setClock(): Promise<void> {
  const { serveClockRequest } = await import('../../machine/machine-clock.ts')
  const { appliancePaths } = await import('../../machine/paths.ts')
  const { runTool } = await import('../../machine/tools.ts')
  await serveClockRequest(appliancePaths(), runTool)
}

/** The options of the programs that change the machine; null on other platforms, whose network and firewall are not ours. */
async function onAppliance() {
  const { appliancePaths } = await import('../../machine/paths.ts')
  const { runningSlot } = await import('../../machine/release.ts')
  const { runTool } = await import('../../machine/tools.ts')
  const paths = appliancePaths()
  return runningSlot(paths) === null ? null : { paths, run: runTool, say }
}

async function serveRequest(): Promise<void> {
  const { serveMachineRequest } = await import('../../machine/serve-machine-request.ts')
  const options = await onAppliance()
  if (options) await serveMachineRequest(options)
}

async function loadNetwork(): Promise<void> {
  const { writeNetworkd } = await import('../../machine/network/networkd.ts')
  const { savedCards } = await import('../../machine/network/saved-network.ts')
  const options = await onAppliance()
  if (options) await writeNetworkd(options.paths, savedCards(options.paths))
}

async function revertPendingNetwork(): Promise<void> {
  const { revertNetwork } = await import('../../machine/serve-machine-request.ts')
  const options = await onAppliance()
  if (options) await revertNetwork(options, 'The change was interrupted.')
}

async function openInputs(): Promise<void> {
  const { openInputPorts } = await import('../../machine/input-ports.ts')
  const options = await onAppliance()
  if (options) await openInputPorts(options.paths, options.run)
}

async function configureAddress(): Promise<void> {
  const { configureSharedAddress } = await import('../../machine/shared-address/configure.ts')
  const { appliancePaths } = await import('../../machine/paths.ts')
  const { runTool } = await import('../../machine/tools.ts')
  const paths = appliancePaths()
  if (existsSync(paths.sharedAddress)) await configureSharedAddress(paths, runTool)
}

async function prepare(): Promise<void> {
  const { appliancePaths } = await import('../../machine/paths.ts')
  const { prepareMachine } = await import('../../machine/setup/prepare.ts')
  const { credentials } = readEnvironment()
  await prepareMachine({ paths: appliancePaths(), credentials, say })
}

async function join(): Promise<void> {
  const { appliancePaths } = await import('../../machine/paths.ts')
  const { joinUnattended } = await import('../../machine/setup/join-unattended.ts')
  const { LocalNode } = await import('../../machine/local-node.ts')
  const { isProvisional, lanAddresses } = await import('../../platform/addresses.ts')
  const paths = appliancePaths()
  const joined = await joinUnattended({
    paths,
    node: new LocalNode(paths),
    // DHCP may be slower than the machine's link-local address, which no other node can use.
    addresses: () => lanAddresses().filter((address) => !isProvisional(address)),
    say,
  })
  if (joined === false) process.exitCode = exitCodes.refused
}

async function health(): Promise<void> {
  const { appliancePaths } = await import('../../machine/paths.ts')
  const { decideHealth, openPort } = await import('../../machine/update/health.ts')
  const { appliancePort, LocalNode } = await import('../../machine/local-node.ts')
  const { reboot, Slots } = await import('../../machine/update/rauc.ts')
  const { runningSlot } = await import('../../machine/release.ts')
  const { runTool } = await import('../../machine/tools.ts')
  const { UpdateJournal } = await import('../../machine/update/update-state.ts')
  const paths = appliancePaths()
  const healthy = await decideHealth({
    node: new LocalNode(paths),
    slots: new Slots(),
    journal: new UpdateJournal(paths.update),
    slot: runningSlot(paths),
    open: async () => {
      await openPort(runTool, appliancePort)
      await openInputs().catch((error: Error) => say(`The input ports could not be opened: ${error.message}`))
    },
    reboot,
    say,
  })
  const { BootLoader } = await import('../../machine/boot/boot-loader.ts')
  const { upgradeBootMenu } = await import('../../machine/boot/boot-menu.ts')
  if (healthy) {
    await upgradeBootMenu(paths, runTool).catch((error: Error) =>
      say(`The boot menu could not be updated: ${error.message}; will retry at the next start`),
    )
    say(`BOOT-LOADER ${await new BootLoader(paths, runTool).settle()}`)
  } else process.exitCode = exitCodes.refused
}

async function showConsole(terminals: string[]): Promise<void> {
  const { runConsole } = await import('../../machine/console/console.ts')
  const { appliancePaths } = await import('../../machine/paths.ts')
  const { backupMenu } = await import('../../services/operations/backup/stick-menu.ts')
  await runConsole(terminals, [backupMenu(appliancePaths())])
}

async function useStick(): Promise<void> {
  const { LocalNode } = await import('../../machine/local-node.ts')
  const { appliancePaths } = await import('../../machine/paths.ts')
  const { MachineSticks } = await import('../../services/operations/backup/machine-sticks.ts')
  const paths = appliancePaths()
  await new MachineSticks({ paths, node: new LocalNode(paths) }).serve()
}
