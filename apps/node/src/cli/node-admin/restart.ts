import type { Command } from 'commander'
import { print, printJson } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'

interface RestartFlags extends RemoteFlags {
  node?: string
  force?: boolean
}

export function nodeRestartCommand(): Command {
  return remoteCommand('restart')
    .description('Restart the Holdfast service of a node, which then reads its settings again.')
    .option('--node <name>', 'the node to restart; default: the node that you are connected to')
    .option('--force', 'restart even if the cluster loses its quorum meanwhile')
    .action(restart)
}

async function restart(flags: RestartFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { node, force = false } = flags
  const plan = await remote.api.nodes.restart.mutate({ ...(node !== undefined && { node }), force })
  if (flags.json) printJson(plan)
  else print(`${plan.node} is restarting.`)
}
