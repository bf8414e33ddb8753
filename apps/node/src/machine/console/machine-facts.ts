import { existsSync, readFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { isProvisional, lanAddresses } from '../../platform/addresses.ts'
import { systemClock } from '../../platform/clock.ts'
import { bootStatus } from '../boot/boot-status.ts'
import { appliancePort, LocalNode, type NodeReadiness } from '../local-node.ts'
import type { AppliancePaths } from '../paths.ts'
import { readRelease, runningSlot } from '../release.ts'
import { setupState } from '../setup/join-offer.ts'
import { UpdateJournal, type UpdateState } from '../update/update-state.ts'
import type { MachineFacts } from './console-view.ts'
import { paced } from './paced.ts'

export type ReadFacts = () => Promise<MachineFacts>

interface NodeState {
  readiness: NodeReadiness
  known: WellKnown | null
}

/** Screens share one reader, because each request to the node costs a TLS handshake. */
export function factsReader(paths: AppliancePaths): ReadFacts {
  const node = new LocalNode(paths)
  const nodeState = paced(async (): Promise<NodeState> => {
    const readiness = await node.readiness()
    return { readiness, known: readiness.ready ? await wellKnown(node) : null }
  }, systemClock)
  return async () => machineFacts(paths, node, await nodeState())
}

/** Gathers what the console shows; whatever cannot be read yet is null. */
function machineFacts(paths: AppliancePaths, node: LocalNode, { readiness, known }: NodeState): MachineFacts {
  return {
    version: readRelease(paths).version,
    slot: runningSlot(paths),
    hostName: hostname(),
    addresses: shownAddresses(),
    port: appliancePort,
    fault: readiness.ready ? null : readiness.reason,
    readOnly: (readiness.ready && readiness.readOnly) || null,
    facility: known?.setUp ? (known.facility ?? null) : null,
    nodeName: known?.node?.name ?? null,
    caFingerprint: node.authority()?.fingerprint256 ?? null,
    certificateFingerprint: node.certificate()?.fingerprint256 ?? null,
    hasSetupStick: existsSync(paths.setupStick),
    setup: known?.setUp ? null : setupState(paths),
    setupCode: textOf(join(paths.node, 'setup-code')),
    encryption: bootStatus(paths)?.encryption ?? 'none',
    update: updateSentence(new UpdateJournal(paths.update).current()),
  }
}

interface WellKnown {
  facility?: string
  setUp?: boolean
  node?: { name?: string }
}

async function wellKnown(node: LocalNode): Promise<WellKnown | null> {
  try {
    return JSON.parse((await node.get('/.well-known/holdfast')).body)
  } catch {
    return null
  }
}

/** Link-local addresses only if there is no other. */
function shownAddresses(): string[] {
  const all = lanAddresses()
  const lasting = all.filter((address) => !isProvisional(address))
  return lasting.length > 0 ? lasting : all
}

function textOf(file: string): string | null {
  try {
    return readFileSync(file, 'utf8').trim() || null
  } catch {
    return null
  }
}

const sentences: Record<UpdateState['phase'], (state: UpdateState) => string> = {
  installed: ({ to }) => `${to} is installed; restart pending`,
  trial: ({ to }) => `${to} is on trial; clients can connect once it is healthy`,
  confirmed: ({ from, to }) => `updated from ${from} to ${to}`,
  'rolled-back': ({ to, reason }) => `${to} was rolled back: ${reason ?? 'reason unknown'}`,
  refused: ({ reason }) => `refused: ${reason ?? 'reason unknown'}`,
  failed: ({ reason }) => `failed: ${reason ?? 'reason unknown'}`,
}

export function updateSentence(state: UpdateState | null): string | null {
  return state === null ? null : sentences[state.phase](state)
}
