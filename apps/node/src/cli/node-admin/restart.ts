import { setTimeout as sleep } from 'node:timers/promises'
import { type NodeConfigView, originAfterRestart, settingsTrialMs } from '@holdfast/api/contract/node-config'
import type { Command } from 'commander'
import { CommandError } from '../errors.ts'
import { note, print, printJson } from '../output.ts'
import { rememberUrls } from '../profile.ts'
import { openRemote, type Remote, type RemoteFlags, remoteCommand } from '../remote.ts'

const retryMs = 500
const attemptMs = 10_000

interface RestartFlags extends RemoteFlags {
  node?: string
  force?: boolean
}

export function nodeRestartCommand(): Command {
  return remoteCommand('restart')
    .description(
      'Restart the Holdfast service of a node, which then reads its settings again. If they are on trial, reconnect and confirm them.',
    )
    .option('--node <name>', 'the node to restart; default: the node that you are connected to')
    .option('--force', 'restart even if the cluster loses its quorum meanwhile')
    .action(restart)
}

async function restart(flags: RestartFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { node, force = false } = flags
  // The restart reports a node that cannot be asked.
  const before = await remote.api.nodeConfig.get.query({ node }).catch(() => null)
  const plan = await remote.api.nodes.restart.mutate({ ...(node !== undefined && { node }), force })
  if (flags.json) printJson(plan)
  else print(`${plan.node} is restarting.`)
  if (!before?.trial) return
  const url = await confirmAfterRestart(remote, before, plan.startedAt)
  const { profile } = remote
  if (!profile.urls.includes(url)) await rememberUrls(flags.profile, profile, [url, ...profile.urls])
  note(`Reconnected at ${url}, and confirmed the new settings: ${before.trial.keys.join(', ')}.`)
}

/** @returns the address at which the node's new settings were confirmed */
async function confirmAfterRestart(
  remote: Remote,
  { node, settings }: NodeConfigView,
  startedAt: number,
): Promise<string> {
  const urls = new Set(remote.profile.urls.flatMap((url) => [url, originAfterRestart(url, settings)]))
  for (
    const deadline = performance.now() + settingsTrialMs;
    performance.now() < deadline;
    await sleep(retryMs)
  )
    for (const url of urls) {
      const { nodes, nodeConfig } = remote.at(url)
      const options = { signal: AbortSignal.timeout(attemptMs) }
      try {
        if ((await nodes.restartPlan.query({ node }, options)).startedAt === startedAt) continue
        const after = await nodeConfig.get.query({ node }, options)
        if (after.trial) await nodeConfig.confirm.mutate({ node }, options)
        else if (wasReverted(settings, after.settings))
          throw new CommandError(`${node} has reverted its new settings. Its log has the cause.`)
        return url
      } catch (error) {
        if (error instanceof CommandError) throw error
      }
    }
  throw new CommandError(`${node} cannot be reached with its new settings, so it reverts them.`)
}

const wasReverted = (before: NodeConfigView['settings'], after: NodeConfigView['settings']): boolean =>
  before.some(
    ({ key, configured }) =>
      String(after.find((each) => each.key === key)?.configured) !== String(configured),
  )
