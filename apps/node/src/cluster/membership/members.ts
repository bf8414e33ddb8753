/** Changes of membership, as the leader carries them out. */
import type { Admission, ClusterAdmit } from '@holdfast/api/contract/cluster'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { inEnglish } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { Authority } from '../../data/authority.ts'
import { EtcdError } from '../../log/etcd/errors.ts'
import type { EtcdMember } from '../../log/etcd/etcd-client.ts'
import type { EtcdLog } from '../../log/etcd/etcd-log.ts'
import { raftUrl } from '../../platform/addresses.ts'
import { newId } from '../../platform/random.ts'
import { tryPort } from '../../platform/try-port.ts'
import { version as ownVersion } from '../../platform/version.ts'
import { whyTooOld } from '../../platform/version-window.ts'
import { compareVersions, isVersion, majorVersion } from '../../platform/versions.ts'
import { type Actor, systemActor } from '../../state/commands.ts'
import type { NodeRecord } from '../../state/directory.ts'
import { publicKeyHash, readPublicKey } from '../../trust/certificates.ts'
import type { ClusterNode } from '../cluster-node.ts'
import { newSecret, secretHash } from '../join/join-code.ts'
import type { NewMembership } from '../join/rejoin.ts'
import { facilityGrantTo, grantTo } from '../key-rotation/interconnect-grant.ts'
import { MemberKeys } from '../key-rotation/member-keys.ts'

/** etcd adds or removes a member only while the others are connected; that takes some seconds. */
const memberTries = 30
const memberAgainMs = 500
const writableTries = 10
const writableAgainMs = 100
/** A removed node has this long to learn of its removal before it is disconnected. */
const farewellMs = 1500

/** Uses the global timer, because the fake timers of the tests do not replace `node:timers/promises`. */
const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms))

type Candidate = ClusterAdmit & { publicKey: string; webKey: string }

export class Members {
  private readonly core: Authority
  private readonly cluster: ClusterNode
  private admitting = false

  constructor(core: Authority, cluster: ClusterNode) {
    this.core = core
    this.cluster = cluster
  }

  /** Creates an invitation for one node. Only the caller learns its secret. */
  async invite(minutes: number, actor: Actor): Promise<{ id: string; secret: string; expiresAt: number }> {
    const id = newId('iv')
    const secret = newSecret()
    const lifeMs = minutes * 60_000
    const expiresAt = await this.core.proposer.propose('invitation.create', actor, {
      id,
      hash: secretHash(secret),
      lifeMs,
    })
    return { id, secret, expiresAt: Number(expiresAt) }
  }

  /** Adds a new node as a learner. It becomes a voter once it has caught up. */
  async admit(value: ClusterAdmit, remote: string): Promise<Admission> {
    assertJoinable(value, this.cluster)
    assertOneState(this.cluster)
    const { publicKey, webKey } = value
    if (publicKey === undefined || webKey === undefined)
      throw new HoldfastError('bad-request', 'The new node sent no keys; update it to this version.')
    // Two requests at the same moment would both find no learner.
    if (this.admitting) throw joins('Another node')
    this.admitting = true
    try {
      await this.assertNobodyElseLearns(value)
      this.assertVotersThere(value)
      return await this.takeIn({ ...value, publicKey, webKey }, remote)
    } finally {
      this.admitting = false
    }
  }

  private async takeIn(value: Candidate, remote: string): Promise<Admission> {
    const { core } = this
    const { secret, nodeId, nodeName, publicKey, webKey: _, ...where } = value
    const key = hashOf(publicKey)
    const actor: Actor = { ...systemActor, remote }
    await core.proposer.propose('node.add', actor, {
      id: nodeId,
      name: nodeName,
      ...where,
      invitation: secretHash(secret),
    })
    const url = raftUrl(where.address, where.raftPort)
    let members: EtcdMember[]
    try {
      await core.proposer.propose('node.pinKey', systemActor, { id: nodeId, key })
      members = (await this.addLearner(nodeId, url)).members
    } catch (error) {
      const why = error instanceof Error ? error.message : String(error)
      await core.proposer.propose('node.remove', systemActor, { id: nodeId, reason: why })
      throw new HoldfastError(
        'conflict',
        `The cluster cannot add a new node now: ${why}. Invite it again later.`,
      )
    }
    return this.admission(value, members)
  }

  /**
   * Transfers leadership to another voter before this node is removed, because a removed node can neither lead nor respond.
   * @throws HoldfastError `conflict` if the others would have no quorum without it
   */
  async handOver(): Promise<void> {
    const { log, nodeId, etcdMembers, attendance } = this.cluster
    this.assertQuorumWithout(this.nodeOf(nodeId))
    const next = etcdMembers
      .filter(({ name, learner }) => !learner && name !== nodeId && attendance.isThere(name))
      .toSorted((a, b) => indexOf(log, b) - indexOf(log, a))[0]
    if (next !== undefined) await log.client.moveLeader(next.id)
  }

  /** Removes a member other than this node. */
  async remove(nodeId: string, actor: Actor, reason: string): Promise<void> {
    await this.cluster.generations.whileRemoving(nodeId, async () => {
      // The log takes up to 0.5 s to become writable after `whileRemoving` has released the hold.
      for (let tries = 1; !this.cluster.log.writable && tries < writableTries; tries += 1)
        await sleep(writableAgainMs)
      await this.takeOut(nodeId, actor, reason)
    })
  }

  private async takeOut(nodeId: string, actor: Actor, reason: string): Promise<void> {
    const { core, cluster } = this
    const node = this.nodeOf(nodeId)
    // A CA rotation restarts each etcd in turn, so a missing quorum may be temporary.
    const isReplacing = () => core.directory.settings.get('interconnect')?.state === 'running'
    for (let tries = 1; isReplacing() && !this.hasQuorumWithout(node) && tries < memberTries; tries += 1)
      await sleep(memberAgainMs)
    this.assertQuorumWithout(node)
    if (nodeId === cluster.nodeId)
      throw new HoldfastError('busy', `${node.name} is the leader again; try again.`, {
        retryAfterMs: 1000,
      })
    await core.proposer.propose('node.remove', actor, { id: nodeId, reason })
    // The node learns of it from the log, and closes its clients' connections.
    if (cluster.log.reports.alive(nodeId)) await sleep(farewellMs)
    await cluster.log.reports.remove(nodeId)
    cluster.log.chains.forget(nodeId)
    if (node.memberId !== null) await this.removeVoter(node.memberId)
  }

  /** Gives a member that lost its Raft log another id in etcd; it votes again when it has caught up. */
  async rejoin(nodeId: string): Promise<NewMembership> {
    const { cluster } = this
    const { client, reports, chains } = cluster.log
    const node = this.nodeOf(nodeId)
    const { address, raftPort } = node
    if (address === null || raftPort === null)
      throw new HoldfastError(
        'conflict',
        `The address of ${node.name} is unknown; remove the node and join it again.`,
      )
    // An active member has not lost its log. The request then comes from a clone, which must not replace it.
    if (cluster.log.reports.alive(nodeId))
      throw new HoldfastError(
        'busy',
        `${node.name} is still active in the cluster. Unless it has just stopped, another copy of it is running.`,
        { retryAfterMs: 1000 },
      )
    if (this.admitting) throw joins('Another node')
    this.admitting = true
    try {
      this.assertQuorumWithout(node)
      const url = raftUrl(address, raftPort)
      const before = (await client.members()).filter(({ peerUrls }) => peerUrls.includes(url))
      // A member without a name has never started. It is kept, because it was added by an earlier request whose response was lost.
      for (const { id, name } of before) if (name !== '') await this.removeVoter(id)
      await reports.remove(nodeId)
      chains.forget(nodeId)
      const { memberId, members } = await this.addLearner(nodeId, url)
      return { memberId, ...this.addressesOf(members) }
    } finally {
      this.admitting = false
    }
  }

  /**
   * Changes a member's address, after checking that it responds there. A wrong address would disconnect the member, and 2 wrong
   * addresses would stop the cluster.
   */
  async setAddress(nodeId: string, address: string, actor: Actor): Promise<void> {
    const { core, cluster } = this
    const node = this.nodeOf(nodeId)
    assertOwnPlace(core.directory.nodes.values(), node, address)
    const problem = await this.whyNotAt(node, address)
    if (problem !== null)
      throw new HoldfastError(
        'conflict',
        `${node.name} is unreachable at ${address}, port ${node.peerPort}: ${inEnglish(problem)}. Its address remains ${node.address}.`,
      )
    if (node.memberId !== null && node.raftPort !== null)
      await cluster.log.client.updateMember(node.memberId, raftUrl(address, node.raftPort))
    await core.proposer.propose('node.update', actor, { id: nodeId, address })
  }

  /** Null: the node answers at this address. */
  private async whyNotAt({ id, peerPort }: NodeRecord, host: string): Promise<Text | null> {
    if (peerPort === null) return null
    const { authority: authorities, key, certificate } = new MemberKeys(this.core.folder).forPeers()
    const own = { key, certificate }
    return (await tryPort({ host, port: peerPort, authorities, own, name: id })).problem
  }

  /** etcd accepts only one learner at a time, so any other new node must retry. */
  private async assertNobodyElseLearns(asking: ClusterAdmit): Promise<void> {
    const members = await this.cluster.log.client.members()
    const learner = members.find((member) => member.learner)
    if (learner === undefined || learner.peerUrls.includes(raftUrl(asking.address, asking.raftPort))) return
    const node = [...this.core.directory.nodes.values()].find(({ memberId }) => memberId === learner.id)
    if (node === undefined) throw joins('Another node')
    throw joins(node.name, `; if it never does, remove it: holdfast cluster remove ${node.name}`)
  }

  /** etcd adds no member while a voter is down. The new node retries, since the voter may be restarting, and its invitation stays valid. */
  private assertVotersThere({ nodeId, nodeName }: ClusterAdmit): void {
    const { nodes } = this.cluster
    // A node that retries is already a learner. If the id or name conflicts with an existing member instead, waiting would not help.
    if (nodes.some(({ id, name }) => id === nodeId || name === nodeName)) return
    const away = unavailableVoter(this.cluster)
    if (away === undefined) return
    throw new HoldfastError(
      'busy',
      `${away.name} is unavailable, and no node can join without it; start it, or remove it: holdfast cluster remove ${away.name}.`,
      { retryAfterMs: 1000 },
    )
  }

  private nodeOf(nodeId: string): NodeRecord {
    const node = this.core.directory.nodes.get(nodeId)
    if (node === undefined) throw new HoldfastError('not-found', 'This node is not a member of the cluster.')
    return node
  }

  /** The remaining voters must still have a quorum without the node. */
  private assertQuorumWithout(node: NodeRecord): void {
    if (this.hasQuorumWithout(node)) return
    const { there, voters } = this.without(node)
    throw new HoldfastError(
      'conflict',
      `Without ${node.name}, only ${there} of ${voters} voters would be available and the cluster would lose its quorum; bring another node back online first.`,
    )
  }

  private hasQuorumWithout(node: NodeRecord): boolean {
    const { there, voters } = this.without(node)
    return there > voters / 2
  }

  private without({ memberId }: NodeRecord): { there: number; voters: number } {
    const { etcdMembers, attendance } = this.cluster
    const voters = etcdMembers.filter((member) => !member.learner && member.id !== memberId)
    return { there: voters.filter(({ name }) => attendance.isThere(name)).length, voters: voters.length }
  }

  private async removeVoter(memberId: string): Promise<void> {
    await this.changeMembers(async () => {
      try {
        await this.cluster.log.client.removeMember(memberId)
      } catch (error) {
        // The leader's periodic task (leader-tasks.ts) may have removed it already.
        if (!(error instanceof EtcdError && error.notFound)) throw error
      }
    })
  }

  /** Adds a node to etcd as a learner, and records its member id. The returned `members` include it. */
  private async addLearner(
    nodeId: string,
    url: string,
  ): Promise<{ memberId: string; members: EtcdMember[] }> {
    const { client } = this.cluster.log
    const at = (members: EtcdMember[]) =>
      members.find(({ peerUrls, learner }) => learner && peerUrls.includes(url))
    const added = await this.changeMembers(async () => {
      // The member may have been added already, and only the answer was lost.
      const before = await client.members()
      const members = at(before) === undefined ? await client.addLearner(url) : before
      const member = at(members)
      if (member === undefined) throw new Error('etcd does not list the new member')
      return { memberId: member.id, members }
    })
    await this.core.proposer.propose('node.update', systemActor, { id: nodeId, memberId: added.memberId })
    return added
  }

  /**
   * Retries a membership change, which etcd refuses while any member has been connected for less than 5 seconds. etcd also treats a
   * member as inactive from the failure of one of its connections until that one reconnects, even if the other connections carry all
   * traffic. If all voters are in fact participating, etcd is restarted to clear that state, and the retries begin again.
   */
  private async changeMembers<T>(change: () => Promise<T>): Promise<T> {
    for (let tries = 1; ; tries += 1) {
      try {
        return await change()
      } catch (error) {
        if (tries === 2 * memberTries) throw error
        if (tries === memberTries) {
          if (!(await this.isMistaken(error))) throw error
          await this.cluster.log.restartEtcd()
        }
      }
      await sleep(memberAgainMs)
    }
  }

  /** Whether etcd refused because it considers voters inactive, although all of them are participating. */
  private async isMistaken(error: unknown): Promise<boolean> {
    const { log, nodeId } = this.cluster
    if (!(error instanceof EtcdError && error.unhealthy)) return false
    const members = await log.client.members(false)
    return members.every(({ learner, name }) => learner || name === nodeId || log.reports.alive(name))
  }

  /** The response contains only certificates for the node's own keys. It receives the CA keys over the peer link once it is a voter. */
  private async admission(
    { nodeId, nodeName, address, publicKey, webKey }: Candidate,
    members: readonly EtcdMember[],
  ): Promise<Admission> {
    const { core, cluster } = this
    const { folder, directory } = core
    const { interconnect, trust } = folder
    if (interconnect === null) throw new HoldfastError('internal', 'This node is not a member of a cluster.')
    const now = core.clock.now()
    return {
      ...this.addressesOf(members),
      facility: directory.settings.get('facility'),
      generation: cluster.generation,
      authority: await facilityGrantTo(trust.authority, { nodeName, address, publicKey: webKey }, now),
      interconnect: await grantTo(interconnect, { nodeId, address, publicKey, votes: false }, now),
    }
  }

  /**
   * The member list for a new node. Its etcd starts only if the list matches the cluster's exactly, so the list comes from etcd and
   * not from the replicated state. They can differ: a rejoining node is briefly in etcd under neither its old nor its new id.
   */
  private addressesOf(members: readonly EtcdMember[]): Pick<Admission, 'initialCluster' | 'peers'> {
    const nodes = [...this.core.directory.nodes.values()].flatMap((node) =>
      node.address !== null && node.raftPort !== null && node.peerPort !== null
        ? [{ ...node, address: node.address, raftPort: node.raftPort, peerPort: node.peerPort }]
        : [],
    )
    const nodeAt = (url: string) => nodes.find(({ address, raftPort }) => raftUrl(address, raftPort) === url)
    return {
      initialCluster: members
        .flatMap(({ id, name, peerUrls }) => peerUrls.map((url) => `${name || nodeAt(url)?.id || id}=${url}`))
        .join(','),
      peers: nodes.map(({ id, name, address, httpsPort, peerPort, peerKey }) => ({
        nodeId: id,
        name,
        address,
        httpsPort: httpsPort ?? 0,
        peerPort,
        peerKey,
      })),
    }
  }
}

/** A voter that takes no part in Raft, and so keeps every new node from joining. */
export function unavailableVoter({ nodes, etcdMembers, attendance }: ClusterNode): NodeRecord | undefined {
  const votes = (id: string) => etcdMembers.some(({ name, learner }) => name === id && !learner)
  return nodes.find(({ id }) => votes(id) && !attendance.isThere(id))
}

/** @throws HoldfastError `bad-request` */
function hashOf(publicKey: string): string {
  try {
    return publicKeyHash(readPublicKey(publicKey))
  } catch (cause) {
    throw new HoldfastError('bad-request', "The new node's public key is not valid.", { cause })
  }
}

/** No 2 members may share an address and Raft port. */
export function assertOwnPlace(
  nodes: Iterable<Pick<NodeRecord, 'id' | 'name' | 'address' | 'raftPort'>>,
  { id, raftPort }: Pick<NodeRecord, 'id' | 'raftPort'>,
  address: string,
): void {
  for (const other of nodes)
    if (other.id !== id && other.address === address && other.raftPort === raftPort)
      throw new HoldfastError(
        'conflict',
        `The node ${other.name} already uses ${address}; nothing was changed.`,
      )
}

/** A new node copies the state of one member, so it must not join while the states have diverged: it could copy the wrong one. */
function assertOneState({ log }: ClusterNode): void {
  if (log.chains.disagreements().size === 0) return
  throw new HoldfastError(
    'busy',
    "The nodes' states have diverged, so a new node could copy the wrong one. See holdfast cluster status.",
    { retryAfterMs: 1000 },
  )
}

const joins = (who: string, hint = '') =>
  new HoldfastError('busy', `${who} is joining; try again when it has joined${hint}.`, {
    retryAfterMs: 1000,
  })

const indexOf = (log: EtcdLog, { name }: EtcdMember): number => log.reports.of(name)?.index ?? 0

/** A new node can read the state only if it has the cluster's major version, and is not older than the oldest member. */
function assertJoinable({ nodeName: name, version }: ClusterAdmit, cluster: ClusterNode): void {
  const tooOld = whyTooOld({ name, version }, ownVersion)
  if (tooOld !== null) throw new HoldfastError('conflict', tooOld)
  const oldest = cluster.commonVersion
  const isOfLine = isVersion(version) && majorVersion(version) === majorVersion(oldest)
  if (isOfLine && compareVersions(version, oldest) >= 0) return
  throw new HoldfastError(
    'conflict',
    `The new node runs version ${version} and the cluster runs ${oldest}; install ${oldest} or a newer release of the same major version on the new node.`,
  )
}
