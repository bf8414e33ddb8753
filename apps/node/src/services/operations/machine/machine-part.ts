import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import {
  confirmWithinMs,
  type MachineApi,
  machinePlatformSchema,
  networkViewSchema,
  timeServersViewSchema,
} from '@holdfast/api/contract/machine'
import * as z from 'zod'
import type { Config } from '../../../config/config.ts'
import { readEnvironment } from '../../../config/env.ts'
import type { Authority } from '../../../data/authority.ts'
import { nodeCall, noInput, noResult } from '../../../data/calls/definition.ts'
import type { NodeCalls, NodeRef } from '../../../data/calls/node-calls.ts'
import type { CallHandlers } from '../../../data/calls/relay-calls.ts'
import type { Part, Parts } from '../../../data/part.ts'
import { type MachineRequest, machineRequestSchema, monotonicMs } from '../../../machine/machine-request.ts'
import { appliancePaths } from '../../../machine/paths.ts'
import { runTool } from '../../../machine/tools.ts'
import { unmapped } from '../../../platform/address-scope.ts'
import { AlertSet } from '../../../platform/alerts.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { randomToken } from '../../../platform/random.ts'
import { callerActor } from '../../../state/commands.ts'
import type { PowerAudit } from '../../cluster/nodes/power-audit.ts'
import { cardFindings } from './card-alerts.ts'
import { LocalMachine } from './local-machine.ts'

interface MachineOptions
  extends Pick<Authority, 'folder' | 'directory' | 'proposer' | 'machineClock' | 'logger' | 'alerts'> {
  config: Pick<Config, 'trustedProxies'>
  nodeCalls: NodeCalls
  parts: Pick<Parts, 'tell'>
}

const submission = z.object({ request: machineRequestSchema, client: z.string().max(64).nullable() })
const cardCheckMs = 30_000
const idBytes = 9
const tokenBytes = 24
/** Covers the time that root needs to start. Root's own deadline decides whether a confirmation is in time. */
const tokenLifeMs = 2 * confirmWithinMs

const platformCall = nodeCall('machine.platform', noInput, machinePlatformSchema)
const networkCall = nodeCall('machine.network', noInput, networkViewSchema)
const timeServersCall = nodeCall('machine.timeServers', noInput, timeServersViewSchema)
const checkCall = nodeCall('machine.check', submission, noResult, { reachesRelays: true })
const submitCall = nodeCall('machine.submit', submission, noResult, { reachesRelays: true })

function machineOperations({ folder, directory, machineClock, nodeCalls, parts, alerts }: MachineOptions) {
  const { machineRoot, inherited } = readEnvironment()
  const local = new LocalMachine({
    paths: appliancePaths(machineRoot),
    run: runTool,
    clock: machineClock,
    isKubernetes: 'KUBERNETES_SERVICE_HOST' in inherited,
    clusterAddress: () =>
      directory.nodes.size > 1 ? (directory.nodes.get(folder.identity.nodeId)?.address ?? null) : null,
    onNewAddresses: () => void parts.tell('addresses'),
  })
  const cardAlerts = new AlertSet(alerts)
  const checkCards = () => cardAlerts.replace(cardFindings(appliancePaths(machineRoot)))
  return {
    jobs: [...local.jobs, new Job({ name: 'network-cards', everyMs: cardCheckMs, run: checkCards })],
    platform: nodeCalls.handle(platformCall, () => local.platform()),
    network: nodeCalls.handle(networkCall, () => local.network()),
    timeServers: nodeCalls.handle(timeServersCall, () => local.timeServers()),
    check: nodeCalls.handle(checkCall, ({ request, client }) => local.check(request, client)),
    submit: nodeCalls.handle(submitCall, ({ request, client }) => local.submit(request, client)),
  }
}

function auditDetail(request: Exclude<MachineRequest, { do: 'power' }>): Record<string, unknown> {
  switch (request.do) {
    case 'network':
      return { network: 'requested', cards: request.cards }
    case 'confirm':
      return { network: 'confirmed' }
    case 'revert':
      return { network: 'reverted' }
    case 'time':
      return { timeServers: request.servers }
    case 'boot-loader':
      return { bootLoader: 'update requested' }
  }
}

/** An edge node only runs the operations; its core answers the API. */
export function edgeMachinePart(options: MachineOptions): Part {
  return { name: 'machine', jobs: machineOperations(options).jobs }
}

/** A relay accepts only the requests that a boot loader update needs. */
export function handleRelayMachine(calls: CallHandlers, clock: MachineOptions['machineClock']): void {
  const local = new LocalMachine({
    paths: appliancePaths(readEnvironment().machineRoot),
    run: runTool,
    clock,
    isKubernetes: false,
    clusterAddress: () => null,
    onNewAddresses: () => {},
  })
  const accepted = (request: MachineRequest): MachineRequest => {
    if (request.do === 'power' || request.do === 'boot-loader') return request
    throw new HoldfastError('conflict', 'This node is a relay. Configure it on its own machine.')
  }
  calls.handle(checkCall, ({ request }) => local.check(accepted(request), null))
  calls.handle(submitCall, ({ request }) => local.submit(accepted(request), null))
}

/** Network, time servers and power of any node's machine. */
export function machinePart(options: MachineOptions & { powerAudit: Pick<PowerAudit, 'record'> }): Part {
  const { folder, proposer, nodeCalls, config, powerAudit } = options
  const operations = machineOperations(options)
  /** The latest network change that was requested through this node, by the ID of its target. */
  const changes = new Map<string, { id: string; token: string; caller: Caller; expiresMs: number }>()

  async function audit({ id: node, name }: NodeRef, request: MachineRequest, caller: Caller): Promise<void> {
    const actor = callerActor(caller)
    // The last node of a cluster has no quorum when its turn to shut down comes.
    if (request.do === 'power')
      await powerAudit.record({ node, name, action: request.action, force: true }, actor)
    else await proposer.propose('settings.node', actor, { node, settings: auditDetail(request) })
  }

  /** The audit event precedes the request, because afterwards the machine may be off or unreachable. */
  async function submit(node: string | undefined, request: MachineRequest, caller: Caller): Promise<void> {
    const target = nodeCalls.find(node)
    const isDirect = target.id === folder.identity.nodeId && config.trustedProxies.length === 0
    const input = { request, client: isDirect ? unmapped(caller.remote) : null }
    await operations.check(target.id, input)
    await audit(target, request, caller)
    await operations.submit(target.id, input)
  }

  const machine: MachineApi = {
    platform: ({ node }) => operations.platform(node, {}),
    network: ({ node }) => operations.network(node, {}),
    timeServers: ({ node }) => operations.timeServers(node, {}),

    async changeNetwork({ node, version, cards }, caller) {
      const [id, token] = [randomToken(idBytes), randomToken(tokenBytes)]
      await submit(node, { do: 'network', id, version, cards }, caller)
      changes.set(nodeCalls.find(node).id, { id, token, caller, expiresMs: monotonicMs() + tokenLifeMs })
      return { id, token }
    },
    confirmNetwork: ({ node, id }, caller) => submit(node, { do: 'confirm', id }, caller),
    revertNetwork: ({ node, id }, caller) => submit(node, { do: 'revert', id }, caller),

    async confirmNetworkByToken({ token }) {
      const found = [...changes].find(
        ([, change]) => change.token === token && monotonicMs() < change.expiresMs,
      )
      if (found === undefined)
        throw new HoldfastError(
          'not-found',
          'This confirmation link is not valid. Sign in and open the Network tab.',
        )
      const [node, { id, caller }] = found
      await machine.confirmNetwork({ node, id }, caller)
      changes.delete(node)
      return { node: nodeCalls.find(node).name }
    },

    async setTimeServers({ node, version, servers }, caller) {
      await submit(node, { do: 'time', id: randomToken(idBytes), version, servers }, caller)
      return await operations.timeServers(node, {})
    },
    power: ({ node, action }, caller) =>
      submit(node, { do: 'power', id: randomToken(idBytes), action }, caller),

    updateBootLoader: ({ node }, caller) =>
      submit(node, { do: 'boot-loader', id: randomToken(idBytes) }, caller),
  }
  return { name: 'machine', api: { machine }, jobs: operations.jobs }
}
