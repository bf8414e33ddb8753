/** Updates every node of a cluster, from any machine that is signed in. */
import { setTimeout as sleep } from 'node:timers/promises'
import { checkBundle } from '@holdfast/api/client/check-bundle'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { RolloutView, UpdateStatusView } from '@holdfast/api/contract/updates'
import type { Command } from 'commander'
import { CommandError, exitCodes } from '../errors.ts'
import { note, print, printJson } from '../output.ts'
import { openRemote, type Remote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { showFinding } from './findings.ts'
import { uploadBundle } from './upload.ts'

const lookEveryMs = 1_000
/** How long no node may answer while nodes restart. */
const silenceMs = 10 * 60_000

interface Flags extends RemoteFlags {
  again?: boolean
  allowPause?: boolean
}

export function updateClusterCommand(): Command {
  return remoteCommand('cluster')
    .description('install a bundle on all cluster nodes, one at a time, and show the progress')
    .argument('<bundle>', 'update bundle file on this machine')
    .option('--again', 'install even if this bundle was rolled back before')
    .option('--allow-pause', 'allow the update in a 2-node cluster, where writes pause while a node restarts')
    .action(updateCluster)
}

export function stopClusterCommand(): Command {
  return remoteCommand('stop').description('stop the cluster update after the current node').action(stop)
}

async function updateCluster(file: string, flags: Flags): Promise<void> {
  await using remote = await openRemote(flags)
  if ((await remote.api.updates.status.query()).nodes < 2)
    throw new CommandError(
      'This is a single node: run holdfast update install on its machine, or use the browser.',
    )
  const { updates, checked } = await uploadBundle(
    remote,
    { purpose: 'updates', path: file },
    async ({ updates }) => ({
      updates,
      checked: await checkBundle(updates),
    }),
  )
  const { id, version, findings } = checked
  for (const finding of findings) if (!flags.json) showFinding(finding)
  const allowPause = flags.allowPause === true
  const stopping = findings.find(({ level }) => level === 'stop' || (level === 'confirm' && !allowPause))
  if (stopping !== undefined) throw new CommandError(`${stopping.found} ${stopping.mend ?? ''}`.trim())
  await updates.install.mutate({ id, again: flags.again === true, allowPause })
  if (!flags.json) print(`Installing Holdfast ${version} on all nodes, one at a time.`)
  await follow(remote, flags)
}

async function follow({ api }: Remote, flags: Flags): Promise<void> {
  const told = new Set<string>()
  let heardAt = performance.now()
  for (;;) {
    const status = await api.updates.status.query().catch((error: unknown) => {
      if (error instanceof HoldfastError && error.code === 'session-ended') throw error
      if (performance.now() - heardAt > silenceMs) throw error
      return null
    })
    if (status !== null) {
      heardAt = performance.now()
      if (tell(status, told, flags.json === true)) return
    }
    await sleep(lookEveryMs)
  }
}

/** Prints what is new. @returns whether it has ended */
function tell({ rollout }: Pick<UpdateStatusView, 'rollout'>, told: Set<string>, json: boolean): boolean {
  if (rollout === null) return true
  for (const node of rollout.nodes) {
    const line = `${node.name}: ${node.state}${node.reason === null ? '' : `, ${node.reason}`}`
    if (node.state === 'waiting' || told.has(line)) continue
    told.add(line)
    note(line)
  }
  const waits = rollout.waits === null ? null : `waiting: ${rollout.waits}`
  if (waits !== null && !told.has(waits)) note(waits)
  if (waits !== null) told.add(waits)
  if (rollout.state === 'running' || rollout.state === 'stopping') return false
  if (json) printJson(rollout)
  else print(sentence(rollout))
  if (rollout.state !== 'done') process.exitCode = exitCodes.refused
  return true
}

function sentence({ state, version, nodes, reason }: RolloutView): string {
  const updated = nodes.filter((node) => node.state === 'updated').length
  if (state === 'done') return `All nodes are running ${version}.`
  return `Stopped after ${updated} of ${nodes.length} nodes: ${reason ?? 'reason unknown'}.`
}

async function stop(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  await remote.api.updates.stopRollout.mutate()
  if (flags.json) printJson({ stopping: true })
  else print('No more nodes will be updated.')
}
