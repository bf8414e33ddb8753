import { rmSync } from 'node:fs'
import type { Caller, Origin } from '@holdfast/api/contract/calls'
import type { ClusterApi, ClusterCreate, ClusterRequest, ClusterView } from '@holdfast/api/contract/cluster'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { checkKeyProof, keyHolder } from '../../../cluster/join/join-key.ts'
import { assertMemberServices } from '../../../cluster/membership/member-services.ts'
import { singleView } from '../../../cluster/membership/view.ts'
import { nextGeneration } from '../../../data/membership.ts'
import { httpsUrl, ownAddress, raftUrl } from '../../../platform/addresses.ts'
import { type Actor, callerActor } from '../../../state/commands.ts'
import { createInterconnect } from '../../../trust/interconnect.ts'
import { Newcomer, type NewcomerOptions } from './newcomer.ts'

export interface SingleClusterOptions extends NewcomerOptions {
  startedAt: number
}

/** What the API does about clusters on a node that is alone: it founds one, or joins one. */
export class SingleCluster extends Newcomer<SingleClusterOptions> implements ClusterApi {
  readonly #alone = (): Promise<never> => {
    const why = this.o.setup.setUp
      ? 'This is a single node. Create a cluster first.'
      : 'This node has no facility yet.'
    return Promise.reject(new HoldfastError('conflict', why))
  }
  readonly invite = this.#alone
  readonly revokeInvitation = this.#alone
  readonly admit = this.#alone
  readonly add = this.#alone
  readonly remove = this.#alone
  readonly renewKeys = this.#alone
  readonly setAddress = this.#alone
  readonly recoveryPlan = this.#alone
  readonly recover = this.#alone
  readonly recoverAsRoot = this.#alone
  /** Stays set until the node has restarted as a member. */
  #creation: Promise<{ address: string }> | null = null

  status(): Promise<ClusterView> {
    const { core, config, startedAt, httpsPort } = this.o
    const url = httpsUrl(config.clusterAddress ?? 'localhost', httpsPort())
    return Promise.resolve(singleView(core, startedAt, { url, address: config.clusterAddress }))
  }

  /** @throws HoldfastError `conflict` when the node has no address, or no etcd */
  create(value: ClusterCreate, caller: Caller): Promise<{ address: string }> {
    return this.#createOnce(value, callerActor(caller))
  }

  /** The first node that asks makes this one a cluster, and asks again after the restart. */
  async requestInvitation({ proof }: ClusterRequest, origin: Origin): Promise<never> {
    const { core, config, setup } = this.o
    await checkKeyProof(proof, config.setupFile, core.folder.caFingerprint.hex)
    if (!setup.setUp) throw new HoldfastError('conflict', 'This node has no facility yet.')
    await this.#createOnce({}, keyHolder(origin))
    throw new HoldfastError('busy', 'The node is restarting as the first member of a cluster.', {
      retryAfterMs: 1000,
    })
  }

  #createOnce(value: ClusterCreate, actor: Actor): Promise<{ address: string }> {
    this.#creation ??= this.#create(value, actor).catch((error: unknown) => {
      this.#creation = null
      throw error
    })
    return this.#creation
  }

  async #create(value: ClusterCreate, actor: Actor): Promise<{ address: string }> {
    const { core, config, restart } = this.o
    const { folder, clock, directory } = core
    // Before anything is changed: a cluster without its program would not start.
    const { findEtcd } = await import('../../../log/etcd/etcd-binary.ts')
    try {
      findEtcd(config.etcdPath)
    } catch (cause) {
      throw new HoldfastError('conflict', (cause as Error).message, { cause })
    }
    assertMemberServices(config.services)
    const address = ownAddress(value.address, config)
    const generation = nextGeneration(null)
    const { nodeId } = folder.identity
    await createInterconnect(folder.path, {
      facility: directory.settings.get('facility'),
      nodeName: nodeId,
      ...folder.names(),
      nowMs: clock.now(),
    })
    rmSync(folder.etcdFolder, { recursive: true, force: true })
    await core.proposer.propose('cluster.created', actor, { generation, node: nodeId })
    folder.membership.write({
      generation,
      address,
      initialCluster: `${nodeId}=${raftUrl(address, config.raftPort)}`,
      initialState: 'new',
      forceNew: false,
      peers: [],
      fencedBecause: null,
      joinedAt: clock.now(),
    })
    restart('the node becomes the first member of a cluster')
    return { address }
  }
}
