import { setTimeout as sleep } from 'node:timers/promises'
import { UnreachableError } from '@holdfast/api/client/errors'
import type { Caller, Origin } from '@holdfast/api/contract/calls'
import type {
  Admission,
  CarriedOut,
  ClusterAdd,
  ClusterAddress,
  ClusterAdmit,
  ClusterApi,
  ClusterInvite,
  ClusterRecover,
  ClusterRecoverAsRoot,
  ClusterRemove,
  ClusterRequest,
  ClusterView,
  RecoveryPlan,
  RequestedInvitation,
} from '@holdfast/api/contract/cluster'
import {
  admissionSchema,
  clusterAddress,
  clusterAdmit,
  clusterInvite,
  clusterRemove,
  clusterRequest,
} from '@holdfast/api/contract/cluster'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import type { Pace } from '@holdfast/api/contract/overview'
import { joinBlockedText } from '@holdfast/api/contract/replace-node'
import * as z from 'zod'
import type { ClusterNode } from '../../../cluster/cluster-node.ts'
import { encodeJoinCode } from '../../../cluster/join/join-code.ts'
import { checkKeyProof, keyHolder } from '../../../cluster/join/join-key.ts'
import { beginAgain } from '../../../cluster/join/rejoin.ts'
import { sealCode } from '../../../cluster/join/sealed-code.ts'
import { stolenReason } from '../../../cluster/key-rotation/former-keys.ts'
import { hurryCall } from '../../../cluster/key-rotation/rotation.ts'
import { codeMembers } from '../../../cluster/membership/client-addresses.ts'
import { inviteKeyHolder } from '../../../cluster/membership/key-holder.ts'
import { Members, unavailableVoter } from '../../../cluster/membership/members.ts'
import { clusterView, unknownInvitation, whyNotInvited } from '../../../cluster/membership/view.ts'
import { rejoinCall } from '../../../cluster/raft-safety/raft-check.ts'
import { type PendingRecovery, writePendingRecovery } from '../../../cluster/recovery/pending-recovery.ts'
import { recoveryPlan } from '../../../cluster/recovery/recovery.ts'
import { actorSchema, leaderCall, noResult } from '../../../data/calls/definition.ts'
import { nextGeneration } from '../../../data/membership.ts'
import { ReadBarrier } from '../../../log/read-barrier.ts'
import { httpsUrl } from '../../../platform/addresses.ts'
import { type Actor, callerActor, systemActor } from '../../../state/commands.ts'
import { sharedAddressOf } from '../../../state/shared-address.ts'
import { fingerprint } from '../../../trust/certificates.ts'
import { refuseEdge } from '../../../trust/edge-mark.ts'
import { notRoot, takeProof } from '../../../trust/local-proof.ts'
import { Newcomer, type NewcomerOptions } from './newcomer.ts'

/** Life of the invitation that a found node gets with the offer. */
const offerMinutes = 10
/** Time for another leader to become known here, and how often that is checked. */
const handOverMs = 10_000
const leaderAgainMs = 100
/** Time for a removal that the leader has applied to be applied here. */
const outMs = 5000

const byActor = z.object({ actor: actorSchema })
const onMember = byActor.extend({ nodeId: z.string() })
const invitation = z.object({ id: z.string(), secret: z.string(), expiresAt: z.number() })
const application = z.object({ value: clusterAdmit, remote: z.string() })
const inviteCall = leaderCall('cluster.invite', byActor.extend(clusterInvite.shape), invitation)
const requestCall = leaderCall(
  'cluster.requestInvitation',
  byActor.extend(clusterRequest.omit({ proof: true }).shape),
  z.object({ secret: z.string(), nodeName: z.string() }),
)
const admitCall = leaderCall('cluster.admit', application, admissionSchema)
const handOverCall = leaderCall('cluster.handOver', z.null(), noResult)
const removeCall = leaderCall('cluster.remove', byActor.extend(clusterRemove.shape), noResult)
const addressCall = leaderCall('cluster.setAddress', onMember.extend(clusterAddress.shape), noResult)

export interface MemberClusterOptions extends NewcomerOptions {
  cluster: ClusterNode
  startedAt: number
  /** How long messages take, and why. */
  pace: () => Pace
}

/** What the API, the command line and the Nodes page do with the cluster of this node. */
export class MemberCluster extends Newcomer<MemberClusterOptions> implements ClusterApi {
  readonly #barrier = new ReadBarrier(() => this.o.core.log.readIndex())

  constructor(options: MemberClusterOptions) {
    super(options)
    const { core, cluster } = options
    const members = new Members(core, cluster)
    const { nodeCalls } = core
    nodeCalls.handle(inviteCall, ({ minutes, actor }) => members.invite(minutes, actor))
    nodeCalls.handle(admitCall, ({ value, remote }) => members.admit(value, remote))
    nodeCalls.handle(handOverCall, () => members.handOver())
    nodeCalls.handle(removeCall, ({ nodeId, actor, stolen }) =>
      members.remove(nodeId, actor, stolen ? stolenReason : 'removed by an administrator'),
    )
    nodeCalls.handle(requestCall, ({ actor, ...node }) =>
      inviteKeyHolder({ core, cluster, members }, node, actor),
    )
    nodeCalls.handle(rejoinCall, (_, from) => members.rejoin(from.nodeId))
    nodeCalls.handle(addressCall, ({ nodeId, address, actor }) => members.setAddress(nodeId, address, actor))
  }

  status(): Promise<ClusterView> {
    const { core, cluster, config, startedAt, pace } = this.o
    return Promise.resolve({
      ...clusterView(core, cluster, startedAt),
      ...(config.failover === 'load-balancer' && { isLoadBalanced: true }),
      pace: pace(),
    })
  }

  create(): Promise<never> {
    return Promise.reject(new HoldfastError('conflict', 'This node already belongs to a cluster.'))
  }

  async invite(
    { minutes }: ClusterInvite,
    caller: Caller,
  ): Promise<{ id: string; code: string; expiresAt: number; by: CarriedOut }> {
    const { secret, id, expiresAt, by } = await this.newInvitation(minutes, callerActor(caller))
    return { id, code: this.joinCode(secret), expiresAt, by }
  }

  async revokeInvitation({ id }: { id: string }, caller: Caller): Promise<void> {
    await this.o.core.proposer.propose('invitation.revoke', callerActor(caller), { id })
  }

  async requestInvitation({ proof, ...node }: ClusterRequest, origin: Origin): Promise<RequestedInvitation> {
    const { core, config } = this.o
    const answer = await checkKeyProof(proof, config.setupFile, core.folder.caFingerprint.hex)
    const { result } = await core.nodeCalls.callLeader(requestCall, { ...node, actor: keyHolder(origin) })
    return { proof: answer, code: this.joinCode(result.secret), nodeName: result.nodeName }
  }

  async admit(value: ClusterAdmit, origin: Origin): Promise<Admission> {
    // A wrong code is refused from memory: guessing writes nothing into the log.
    // Only an unknown code can be due to replication lag, so the other refusals need no quorum.
    if (whyNotInvited(this.o.core, value) === unknownInvitation) await this.#barrier.require()
    const whyNot = whyNotInvited(this.o.core, value)
    if (whyNot !== null) throw new HoldfastError('wrong-code', whyNot)
    return (await this.o.core.nodeCalls.callLeader(admitCall, { value, remote: origin.remote })).result
  }

  async add(value: ClusterAdd, caller: Caller): Promise<{ nodeName: string; by: CarriedOut }> {
    const { core, cluster } = this.o
    const away = unavailableVoter(cluster)
    if (away !== undefined && cluster.log.writable)
      throw new HoldfastError('conflict', joinBlockedText(away.name))
    const origin = httpsUrl(value.address, value.port)
    const noNode = (cause: unknown): never => {
      if (cause instanceof HoldfastError) throw cause
      throw new HoldfastError(
        'not-found',
        msg`No Holdfast node answers at ${origin}. Check the address and the port, and that the new node is running.`,
        { cause },
      )
    }
    // The client of the API is for nodes that meet others for the first time.
    const { createNodeFetch, fetchUntrustedCa } = await import('@holdfast/api/client/node')
    const { createApi } = await import('@holdfast/api/client/api')
    const ca = await fetchUntrustedCa(origin).catch(noNode)
    using fetch = createNodeFetch({ ca, checkNode: refuseEdge })
    const stranger = createApi({ urls: [origin], fetch })
    if ((await stranger.setup.state.query().catch(noNode)).setUp)
      throw new HoldfastError(
        'already-set-up',
        `The node at ${origin} is already set up and cannot be added.`,
      )
    const { id, secret, by } = await this.newInvitation(offerMinutes, callerActor(caller))
    try {
      const sealed = await sealCode(this.joinCode(secret), value.setupCode, fingerprint(ca).hex)
      const { proof } = await stranger.cluster.offer.mutate({
        facility: core.directory.settings.get('facility'),
        nodeName: value.nodeName,
        nonce: sealed.nonce,
        sealedCode: sealed.sealedCode,
      })
      if (!sealed.accepted(proof))
        throw new HoldfastError(
          'wrong-code',
          `${origin} did not accept the set-up code. The node was not added.`,
        )
    } catch (error) {
      // Nobody may use the invitation later. If the node has used it already, it is a member.
      await this.revokeInvitation({ id }, caller).catch(() => {})
      if (!(error instanceof UnreachableError)) throw error
      throw new HoldfastError(
        'conflict',
        msg`The node at ${origin} stopped answering before it had joined. Check that it can reach the cluster's nodes, and see its log.`,
        { cause: error },
      )
    }
    return { nodeName: value.nodeName, by }
  }

  async remove({ nodeId, stolen }: ClusterRemove, caller: Caller): Promise<CarriedOut> {
    const { core, cluster } = this.o
    await this.leadByAnother(nodeId)
    const leader = cluster.leader()
    try {
      return (await core.nodeCalls.callLeader(removeCall, { nodeId, stolen, actor: callerActor(caller) })).by
    } catch (error) {
      // A node that leaves is cut off before it is answered, as soon as the leader has applied that it is out.
      if (leader === null || nodeId !== cluster.nodeId || !(await this.isOut())) throw error
      return { nodeId: leader.id, nodeName: leader.name, forwarded: true }
    }
  }

  /** Whether this node applies within a moment that it is a member no more. */
  private async isOut(): Promise<boolean> {
    const { clock, directory, folder } = this.o.core
    const until = clock.monotonic() + outMs
    while (directory.nodes.has(folder.identity.nodeId) && clock.monotonic() < until)
      await sleep(leaderAgainMs)
    return !directory.nodes.has(folder.identity.nodeId)
  }

  async renewKeys(_: Caller): Promise<CarriedOut> {
    return (await this.o.core.nodeCalls.callLeader(hurryCall, null)).by
  }

  setAddress({ address }: ClusterAddress, caller: Caller): Promise<CarriedOut> {
    return this.moveTo(address, callerActor(caller))
  }

  /** Records the new address of this node, and restarts it. */
  async moveTo(address: string, actor: Actor): Promise<CarriedOut> {
    const { core, cluster, restart } = this.o
    const { nodeId } = cluster
    if (address === sharedAddressOf(core.directory)?.address)
      throw new HoldfastError(
        'bad-request',
        `${address} is the shared address. A node needs an address of its own.`,
      )
    const { by } = await core.nodeCalls.callLeader(addressCall, { nodeId, address, actor })
    core.folder.membership.update({ address })
    restart("the node's address changed")
    return by
  }

  recoveryPlan(): Promise<RecoveryPlan> {
    return recoveryPlan(this.o.core, this.o.cluster)
  }

  async recover(value: ClusterRecover, caller: Caller): Promise<{ index: number }> {
    const { index } = await this.carryOut(value, callerActor(caller))
    return { index }
  }

  async recoverAsRoot({ proof, decided }: ClusterRecoverAsRoot): Promise<RecoveryPlan> {
    const { folder } = this.o.core
    if (!takeProof(folder.path, proof)) throw notRoot()
    if (decided === undefined) return this.recoveryPlan()
    return this.carryOut(decided, { ...systemActor, name: `root on ${folder.identity.nodeName}` })
  }

  private async carryOut(value: ClusterRecover, actor: Actor): Promise<RecoveryPlan> {
    const { core, cluster, config, restart } = this.o
    const plan = await recoveryPlan(core, cluster)
    if (!plan.possible) throw new HoldfastError('conflict', plan.reason)
    if (value.confirm !== core.directory.settings.get('facility'))
      throw new HoldfastError('bad-request', 'The facility name does not match. Nothing was changed.')
    if (value.index !== plan.index)
      throw new HoldfastError('conflict', 'The state of this node has changed. Review the plan again.')
    const generation = nextGeneration(cluster.generation)
    const pending: PendingRecovery = {
      generation,
      index: plan.index,
      knownLoss: plan.knownLoss,
      actor,
    }
    writePendingRecovery(core, pending)
    // etcd panics when it is forced to continue as a learner. Only a voter can have reported its position.
    const isVoter = (cluster.positions.of(cluster.nodeId)?.index ?? 0) > 0
    if (cluster.check.loss === null && isVoter)
      core.folder.membership.update({ generation, forceNew: true, peers: [] })
    else beginAgain(core.folder, cluster.positions, { generation, raftPort: config.raftPort })
    restart('the node continues alone after quorum loss')
    return plan
  }

  /** The leader that is to be taken out hands over first. */
  private async leadByAnother(nodeId: string): Promise<void> {
    const { core, cluster } = this.o
    const { clock } = core
    if (cluster.leader()?.id !== nodeId) return
    await core.nodeCalls.callLeader(handOverCall, null)
    const until = clock.monotonic() + handOverMs
    while ((cluster.leader()?.id ?? nodeId) === nodeId && clock.monotonic() < until)
      await sleep(leaderAgainMs)
  }

  private async newInvitation(minutes: number, actor: Actor) {
    const { result, by } = await this.o.core.nodeCalls.callLeader(inviteCall, { minutes, actor })
    // The new node asks here first, and is refused if this node does not know the code yet. The invitation is made in any case.
    if (by.forwarded) await this.o.cluster.log.readIndex().catch(() => {})
    return { ...result, by }
  }

  private joinCode(secret: string): string {
    const { directory, folder } = this.o.core
    const members = codeMembers(directory, folder.identity.nodeId)
    return encodeJoinCode({ members, caFingerprint: folder.caFingerprint.hex, secret })
  }
}
