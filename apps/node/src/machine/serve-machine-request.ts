/**
 * Root's side of machine-request.ts. A network change takes these steps:
 *
 * 1. Validate the request again, because the daemon is not trusted.
 * 2. Apply the settings from /run only. A power cut therefore boots the saved settings.
 * 3. Wait for the confirmation in the same process, which the path unit does not start twice.
 * 4. Save the settings if confirmed; otherwise apply the saved ones again.
 *
 * If the process dies after step 2, its unit calls `revertNetwork`.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { confirmWithinMs } from '@holdfast/api/contract/machine'
import { BootLoader } from './boot/boot-loader.ts'
import {
  type MachineRequest,
  machineStatus,
  monotonicMs,
  reportStatus,
  takeMachineRequest,
} from './machine-request.ts'
import { networkCards } from './network/cards.ts'
import { lockOutFault, settingsFault, timeServersFault } from './network/check.ts'
import { completeSettings } from './network/complete-settings.ts'
import { applyNetwork } from './network/networkd.ts'
import { networkVersion, saveCards, savedCards, setTimeServers } from './network/saved-network.ts'
import type { AppliancePaths } from './paths.ts'
import type { RunTool } from './tools.ts'

export interface ServeOptions {
  paths: AppliancePaths
  run: RunTool
  say: (line: string) => void
  /** For tests. */
  confirmMs?: number
  graceMs?: number
}

/** Lets the daemon's response reach the browser before the address or the machine goes away. */
const responseGraceMs = 1000
const pollMs = 100
const changedMeanwhile = 'The network settings were changed elsewhere in the meantime.'

export async function serveMachineRequest(options: ServeOptions): Promise<void> {
  const request = await takeMachineRequest(options.paths)
  if (request?.do === 'network') await tryNetwork(request, options)
  else if (request !== null) await serveOther(request, options)
}

async function serveOther(request: MachineRequest, options: ServeOptions): Promise<void> {
  const { paths, run, say, graceMs = responseGraceMs } = options
  const answer = (problem: string | null) => reportStatus(paths, { answer: { id: request.id, problem } })
  try {
    if (request.do === 'time') {
      const fault = timeServersFault(request.servers)
      if (fault === null) await setTimeServers(paths, request.servers, run)
      await answer(fault)
    } else if (request.do === 'boot-loader') {
      await new BootLoader(paths, run).update()
      await answer(null)
    } else if (request.do === 'power') {
      say(`POWER ${request.action} requested by the node`)
      await answer(null)
      await sleep(graceMs)
      await run('systemctl', ['--no-block', request.action === 'reboot' ? 'reboot' : 'poweroff'])
    }
  } catch (error) {
    say(`REQUEST-FAILED ${(error as Error).message}`)
    await answer((error as Error).message)
  }
}

async function tryNetwork(
  { id, version, cards: requested }: Extract<MachineRequest, { do: 'network' }>,
  options: ServeOptions,
): Promise<void> {
  const { paths, run, say, confirmMs = confirmWithinMs, graceMs = responseGraceMs } = options
  const deadlineMs = monotonicMs() + graceMs + confirmMs
  const cards = completeSettings(paths, requested)
  const change = { id, cards, deadlineMs }
  const present = networkCards(paths)
  const fault =
    version === networkVersion(paths)
      ? (settingsFault(cards, present) ?? lockOutFault(cards, present, null))
      : changedMeanwhile
  if (fault !== null)
    return await reportStatus(paths, {
      network: { ...change, cards: requested, state: 'failed', problem: fault },
    })

  await reportStatus(paths, { network: { ...change, state: 'pending', problem: null } })
  try {
    await sleep(graceMs)
    await applyNetwork(paths, cards, run)
    await reportStatus(paths, { network: { ...change, state: 'pending', isApplied: true, problem: null } })
    say('NETWORK-PENDING the new settings await confirmation')
    if (!(await isConfirmed(change, options))) return await revertNetwork(options, null)
    // The console may have saved other settings meanwhile.
    if (version !== networkVersion(paths)) return await revertNetwork(options, changedMeanwhile)
    await saveCards(paths, cards, run)
  } catch (error) {
    return await revertNetwork(options, (error as Error).message)
  }
  await reportStatus(paths, { network: { ...change, state: 'confirmed', problem: null } })
  say('NETWORK-CONFIRMED the new settings are saved')
}

async function isConfirmed(
  change: { id: string; deadlineMs: number },
  options: ServeOptions,
): Promise<boolean> {
  while (monotonicMs() < change.deadlineMs) {
    const request = await takeMachineRequest(options.paths)
    if (request === null) await sleep(pollMs)
    else if (request.id === change.id) return request.do === 'confirm'
    else await serveOther(request, options)
  }
  return false
}

/** Applies the saved settings if a change is pending. @param problem null: the change was cancelled or timed out */
export async function revertNetwork(
  { paths, run, say }: ServeOptions,
  problem: string | null,
): Promise<void> {
  const { network } = machineStatus(paths)
  if (network?.state !== 'pending') return
  await applyNetwork(paths, savedCards(paths), run)
  await reportStatus(paths, {
    network: { ...network, state: problem === null ? 'reverted' : 'failed', problem },
  })
  say(`NETWORK-REVERTED ${problem ?? 'the new settings were not confirmed'}`)
}
