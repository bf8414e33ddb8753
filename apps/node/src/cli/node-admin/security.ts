import { Command } from 'commander'
import { exitCodes } from '../errors.ts'
import { note, print, printJson, printRows } from '../output.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'
import { reportLines } from './security-text.ts'

interface NodeFlags extends RemoteFlags {
  node?: string
}

export function securityCommand(): Command {
  return new Command('security')
    .addCommand(
      remoteCommand('report')
        .description(
          'Show the security state of the facility and of every node, with remedies. This is the default.',
        )
        .addHelpText('after', '\nWarnings do not change the exit code.')
        .action(report),
      { isDefault: true },
    )
    .addCommand(
      provenCommand(remoteCommand('disk-keys'))
        .description('Show the recovery keys of TPM-encrypted disks. Requires the owner role.')
        .option('--node <name>', 'node name or id; default: all nodes')
        .option('--mark-saved', 'confirm that you store the keys, which clears their alerts')
        .addHelpText('after', '\nWith --json, prints one array. Exits with 1 if a node does not answer.')
        .action(diskKeys),
    )
    .addCommand(
      remoteCommand('update-boot-loader')
        .description("Install the running version's boot loader on an appliance.")
        .option('--node <name>', 'node name or id; default: the node that answers')
        .action(updateBootLoader),
    )
}

async function report(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const result = await remote.api.security.report.query()
  if (flags.json) printJson(result)
  else for (const line of reportLines(result)) print(line)
}

async function diskKeys(flags: NodeFlags & { markSaved?: boolean }): Promise<void> {
  await using remote = await openRemote(flags)
  const { security } = remote.api
  const { keys, unreachable } = await security.diskKeys.mutate({ node: flags.node })
  if (flags.json) printJson(keys)
  else
    printRows(keys, {
      empty: 'No disk recovery keys were found. Only an appliance that encrypts with a TPM has one.',
      columns: [
        { title: 'node', value: ({ node }) => node },
        { title: 'recovery key', value: ({ recoveryKey }) => recoveryKey },
      ],
    })
  if (unreachable.length > 0) {
    note(`These nodes did not answer, so their keys are missing: ${unreachable.join(', ')}.`)
    process.exitCode = exitCodes.refused
  }
  if (keys.length === 0) return
  if (flags.markSaved)
    await security.markDiskKeysSaved.mutate({ keys: keys.map(({ nodeId, keyId }) => ({ nodeId, keyId })) })
  else if (!flags.json) note('Store the keys away from the machines. Add --mark-saved to clear their alerts.')
}

async function updateBootLoader(flags: NodeFlags): Promise<void> {
  await using remote = await openRemote(flags)
  await remote.api.machine.updateBootLoader.mutate({ node: flags.node })
  if (flags.json) printJson({ installed: true })
  else print('The boot loader is installed. On a UEFI machine, reboot the node to try it.')
}
