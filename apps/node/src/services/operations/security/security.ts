import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type {
  DiskKey,
  DiskKeys,
  SecurityApi,
  SecurityNode,
  SecurityReport,
} from '@holdfast/api/contract/security'
import type { Config } from '../../../config/config.ts'
import type { Authority } from '../../../data/authority.ts'
import type { NodeCall } from '../../../data/calls/definition.ts'
import type { NodeCalls, NodeRef } from '../../../data/calls/node-calls.ts'
import type { Part } from '../../../data/part.ts'
import type { Standing } from '../../../data/standing.ts'
import { version } from '../../../platform/version.ts'
import { compareVersions, isVersion } from '../../../platform/versions.ts'
import { within } from '../../../platform/within.ts'
import { callerActor } from '../../../state/commands.ts'
import type { EdgeAlertChanges } from '../alerts/edge-alerts.ts'
import { diskKeyCall, factsCall, markSavedCall } from './calls.ts'
import { facilitySecurity } from './facility-security.ts'
import { facilityFindings, nodeFindings } from './findings.ts'
import { demandKey, keyIdOf } from './machine-security.ts'
import { acmePorts, certificateWarnings } from './site-certificate.ts'

/** A silent node delays the answers of the others by at most this time. */
const answerTimeoutMs = 10_000

interface Options extends Pick<Authority, 'folder' | 'directory' | 'proposer' | 'clock'> {
  nodeCalls: Pick<NodeCalls, 'call' | 'find'>
  config: Pick<Config, 'failover'>
  standing: Pick<Standing, 'mode'>
  edgeAlerts: Pick<EdgeAlertChanges, 'heard'>
}

type KnownNode = Pick<SecurityNode, 'id' | 'name' | 'kind' | 'version'>
type Answer<Value> = { node: KnownNode; state: SecurityNode['state']; value: Value | null }

/** On a core node: gathers the security report and the disk recovery keys from all nodes. */
export class SecurityService implements Part, SecurityApi {
  readonly name = 'security'
  readonly api = { securityReport: this }
  readonly #o: Options

  constructor(options: Options) {
    this.#o = options
  }

  async report(): Promise<SecurityReport> {
    const { directory, folder, clock } = this.#o
    const answers = await Promise.all(this.#nodes().map((node) => this.#ask(node, factsCall)))
    const nodes = answers.map(({ node, state, value: facts }) => ({
      ...node,
      version: facts?.version ?? node.version,
      state,
      facts: facts && { ...facts, ports: [...facts.ports, ...acmePorts(directory, node)] },
    }))
    const versions = nodes.map((node) => node.version).filter(isVersion)
    const now = clock.now()
    const facts = facilitySecurity(directory, folder.trust.authority.certificate)
    return {
      facility: directory.settings.get('facility'),
      createdAt: now,
      facts,
      findings: facilityFindings(facts, now),
      nodes: nodes.map((node) => {
        const isBehind =
          isVersion(node.version) && versions.some((other) => compareVersions(other, node.version) > 0)
        const context = {
          now,
          isBehind,
          certificateWarnings: certificateWarnings(directory, node, this.#o.config),
        }
        return { ...node, findings: nodeFindings(node, context) }
      }),
    }
  }

  async diskKeys(input: { node?: string | undefined }, caller: Caller): Promise<DiskKeys> {
    const wanted = input.node === undefined ? null : this.#o.nodeCalls.find(input.node).id
    const nodes = this.#nodes().filter(({ id }) => wanted === null || id === wanted)
    const answers = await Promise.all(nodes.map((node) => this.#ask(node, diskKeyCall)))
    const keys: DiskKey[] = []
    for (const { node, value: recoveryKey } of answers) {
      if (recoveryKey === null) continue
      await this.#audit(node, 'shown', caller)
      keys.push({ node: node.name, nodeId: node.id, recoveryKey, keyId: keyIdOf(recoveryKey) })
    }
    const unreachable = answers.filter(({ state }) => state === 'unreachable').map(({ node }) => node.name)
    return { keys, unreachable }
  }

  async markDiskKeysSaved(
    { keys }: { keys: Pick<DiskKey, 'nodeId' | 'keyId'>[] },
    caller: Caller,
  ): Promise<void> {
    const { nodeCalls, directory, edgeAlerts } = this.#o
    const results = await Promise.allSettled(
      keys.map(async ({ nodeId, keyId }) => {
        const node = nodeCalls.find(nodeId)
        demandKey(await nodeCalls.call(diskKeyCall, node.id, {}), keyId)
        await this.#audit(node, 'saved', caller)
        await nodeCalls.call(markSavedCall, node.id, { keyId })
        // A relay does not announce changes of its alerts.
        if (directory.edges.get(node.id)?.isRelay) edgeAlerts.heard(node.id)
      }),
    )
    for (const result of results) if (result.status === 'rejected') throw result.reason
  }

  async #audit({ id, name }: NodeRef, event: 'shown' | 'saved', caller: Caller): Promise<void> {
    await this.#o.proposer.propose('node.diskKey', callerActor(caller), { node: id, name, event })
  }

  /** Core nodes, then the sites that have joined. Gateways come and go with the load, so only connected ones count. */
  #nodes(): KnownNode[] {
    const { directory, nodeCalls, standing } = this.#o
    const byName = (a: NodeRef, b: NodeRef) => a.name.localeCompare(b.name)
    const self = { ...nodeCalls.find(undefined), version }
    const kind = standing.mode === 'cluster' ? 'member' : 'single'
    const core = [self, ...[...directory.nodes.values()].filter(({ id }) => id !== self.id)].map(
      (node): KnownNode => ({ id: node.id, name: node.name, version: node.version, kind }),
    )
    const sites = [...directory.edges.values()]
      .filter(({ key, isGateway, node }) => key !== null && (!isGateway || node !== null))
      .map(
        (edge): KnownNode => ({
          id: edge.id,
          name: edge.name,
          version: edge.version,
          kind: edge.isRelay ? 'relay' : edge.isGateway ? 'gateway' : 'edge',
        }),
      )
    return [...core.sort(byName), ...sites.sort(byName)]
  }

  async #ask<Value>(node: KnownNode, call: NodeCall<Record<string, never>, Value>): Promise<Answer<Value>> {
    let answer: Answer<Value> = { node, state: 'unreachable', value: null }
    const asking = this.#o.nodeCalls.call(call, node.id, {}).then(
      (value) => {
        answer = { node, state: 'reported', value }
      },
      (error: unknown) => {
        if (!(error instanceof HoldfastError)) throw error
      },
    )
    await within(answerTimeoutMs, asking)
    return answer
  }
}
