import { inEnglish, msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { Config } from '../config/config.ts'
import type { Authority } from '../data/authority.ts'
import type { DataFolder } from '../data/data-folder.ts'
import { copyHold, type Holds } from '../data/holds.ts'
import { logInstallation } from '../data/install-incoming.ts'
import type { KnownPeer, Membership } from '../data/membership.ts'
import type { NodeValues } from '../data/node-values.ts'
import { commonVersion } from '../data/state-view.ts'
import { findEtcd } from '../log/etcd/etcd-binary.ts'
import type { EtcdMember } from '../log/etcd/etcd-client.ts'
import { EtcdLog } from '../log/etcd/etcd-log.ts'
import type { EtcdLogOptions } from '../log/etcd/etcd-log-options.ts'
import { RaftProbe } from '../log/etcd/raft-probe.ts'
import type { FacilityTime } from '../log/facility-time.ts'
import { type PeerAddress, PeerClient } from '../peer/peer-client.ts'
import { PeerLinks } from '../peer/peer-links.ts'
import type { PeerStream } from '../peer/peer-server.ts'
import { PeerServers } from '../peer/peer-servers.ts'
import { SnapshotMaker } from '../peer/snapshot-maker.ts'
import { downloadSnapshot } from '../peer/snapshot-receiver.ts'
import { raftUrl } from '../platform/addresses.ts'
import type { Clock } from '../platform/clock.ts'
import { Job } from '../platform/jobs/job.ts'
import type { Logger } from '../platform/logger.ts'
import type { VersionGuard } from '../platform/version-window.ts'
import type { NodeRecord } from '../state/directory.ts'
import { interconnectPaths } from '../trust/interconnect.ts'
import { adoptMembership } from './join/rejoin.ts'
import { MemberKeys } from './key-rotation/member-keys.ts'
import { LeaderTasks } from './leader-tasks.ts'
import { Attendance } from './membership/attendance.ts'
import { knownMembers } from './membership/known-members.ts'
import type { ListenAddresses } from './membership/listen-addresses.ts'
import { MemberVersions } from './membership/member-versions.ts'
import { OwnAddress } from './membership/own-address.ts'
import { OwnRow } from './membership/own-row.ts'
import { Roster, removedText } from './membership/roster.ts'
import { UnappliedEntries } from './membership/unapplied-entries.ts'
import { quorumJob } from './quorum-job.ts'
import { noteDivergence } from './raft-safety/divergence-note.ts'
import { DivergenceWatch } from './raft-safety/divergence-watch.ts'
import { compareCall, RaftCheck } from './raft-safety/raft-check.ts'
import { adoptsOf, RaftPositions } from './raft-safety/raft-positions.ts'
import { LaterGeneration } from './recovery/later-generation.ts'
import { newestAt } from './recovery/newest-at.ts'
import { finishRecovery } from './recovery/pending-recovery.ts'
import { bestFirst, Restorer } from './recovery/restorer.ts'
import { hearProofs } from './recovery/signed-generation.ts'
import { storeUndeliveredMessages } from './recovery/undelivered.ts'

const tickMs = 1000
/** With only 1 other voter, etcd needs this node's own vote to remove it. The leader asks for that vote within seconds. */
const farewellVoteMs = 20_000

export interface ClusterNodeOptions {
  folder: DataFolder
  membership: Membership
  config: Config
  listenAddresses: ListenAddresses
  version: string
  versionGuard: VersionGuard
  clock: Clock
  time: FacilityTime
  logger: Logger
  holds: Holds
  values: NodeValues
  /** Restarts the node in this process. */
  restart: (reason: string) => void
}

/** Callbacks that notify the rest of the node. */
export interface ClusterHooks {
  /** The cluster became writable or read-only. */
  writable: (writable: boolean, reason: Text | null) => void
  /** This node is not ready to serve clients, for the given reason. Null means that it is ready. */
  notReady: (reason: Text | null) => void
}

/** A node's cluster membership: its log engine, its links to the other members, and the tasks that it runs as the leader. */
export class ClusterNode {
  readonly log: EtcdLog
  readonly links: PeerLinks
  readonly restorer: Restorer
  readonly probe: RaftProbe
  readonly attendance: Attendance
  readonly ownAddress: OwnAddress
  /** Streams of bytes that other members may read. */
  readonly streams: Record<string, PeerStream> = {}
  private readonly o: ClusterNodeOptions
  readonly snapshots: SnapshotMaker
  readonly positions: RaftPositions
  readonly check: RaftCheck
  private readonly divergence: DivergenceWatch
  private readonly servers = new PeerServers()
  private readonly keys: MemberKeys
  private readonly roster: Roster
  readonly versions: MemberVersions
  private readonly unapplied: UnappliedEntries
  readonly generations: LaterGeneration
  /** Call this with the timeline that a client presents, which may prove that the cluster was recovered without this node. */
  shownTimeline: (timeline: string) => void = () => {}
  private row: OwnRow | null = null
  private duties: LeaderTasks | null = null
  private core: Authority | null = null
  private hooks: ClusterHooks = { writable: () => {}, notReady: () => {} }
  private readonly monitor = new Job({ name: 'member-monitor', everyMs: tickMs, run: () => this.tick() })
  private readonly record: Job
  private recoveryWritten = false
  private divergenceNoted = false
  private fenced: Text | null

  constructor(options: ClusterNodeOptions, onFailure: EtcdLogOptions['onFailure']) {
    this.o = options
    const { folder, membership, config, version, clock, time, logger } = options
    this.fenced = membership.fencedBecause === inEnglish(removedText) ? removedText : membership.fencedBecause
    this.keys = new MemberKeys(folder)
    const paths = interconnectPaths(folder.path)
    const { nodeId } = folder.identity
    this.positions = new RaftPositions(folder.nodeDb, clock)
    if (folder.installation.installed) this.positions.hasState()
    this.ownAddress = new OwnAddress(options.values, membership.address)
    this.log = new EtcdLog({
      databaseFile: folder.clusterFile,
      nodeId,
      version,
      generation: membership.generation,
      adopts: adoptsOf(membership, this.positions),
      waits: true,
      // A clone of a member must not join Raft, where it would receive messages that are meant for the original.
      retired: membership.fencedBecause !== null || options.holds.has(copyHold),
      clientPort: config.etcdPort,
      credentials: this.keys.forEtcd,
      process: {
        binary: findEtcd(config.etcdPath).path,
        folder: folder.etcdFolder,
        name: nodeId,
        peerUrl: raftUrl(membership.address, config.raftPort),
        listenAddresses: () => options.listenAddresses.current().raft,
        raftPort: config.raftPort,
        initialCluster: membership.initialCluster,
        initialState: membership.initialState,
        clusterToken: membership.generation,
        forceNew: membership.forceNew,
        heartbeatMs: config.raftHeartbeatMs,
        electionMs: config.raftElectionMs,
        keyFile: paths.node,
        authorities: () => this.keys.forPeers().authority,
      },
      clock,
      time,
      logger,
      held: () => options.holds.reason ?? this.unapplied.waitsBecause,
      beforeApplying: () => this.unapplied.settle(),
      lost: () => this.ownAddress.lost,
      onFailure,
      onRestoreNeeded: (reason) => this.restore(reason),
      onReport: (report) => this.positions.hear(report),
      onEtcdEnd: (why) => this.check.ended(why),
      onWritable: (writable, reason) => {
        this.hooks.writable(writable, reason)
        if (!writable) return
        this.ownAddress.confirm()
        void this.record.runNow()
        // The forced start of a recovery is cleared only once the cluster is writable, so that an interrupted one is repeated.
        folder.membership.tookPart(membership.generation)
      },
    })
    this.record = quorumJob(this.log, { name: 'member-record', everyMs: tickMs, run: () => this.announce() })
    this.roster = new Roster({
      nodeId,
      directory: () => this.core?.directory ?? null,
      hasState: () => this.log.ownState === 'online',
      membership: folder.membership,
    })
    this.versions = new MemberVersions(options, this)
    this.unapplied = new UnappliedEntries(options, this)
    this.generations = new LaterGeneration({
      generation: membership.generation,
      nameOf: (id) => this.roster.member(id)?.name ?? null,
      holds: options.holds,
      values: options.values,
      logger,
    })
    const generation = () => membership.generation
    const onForeignGeneration = (other: string, from: string) => this.generations.heard(other, from)
    this.links = new PeerLinks({
      material: this.keys.forPeers,
      generation,
      onForeignGeneration,
      onNotMember: (index, from) => this.disowned(index, from),
      clock,
      logger,
    })
    this.probe = new RaftProbe({
      members: () => knownMembers(this),
      nodeId,
      credentials: this.keys.forEtcd,
      now: () => clock.monotonic(),
    })
    this.attendance = new Attendance({
      nodeId,
      members: () => this.etcdMembers,
      runs: () => this.log.status !== null,
      tells: (id) => this.log.reports.alive(id),
      silentMs: (id) => this.probe.silentMs(id),
      isLinked: (id) => this.links.state().some((link) => link.nodeId === id && link.connected),
    })
    this.snapshots = new SnapshotMaker({
      dataFolder: folder.path,
      logger,
      holdCheckpoints: (held) => this.log.holdCheckpoints(held),
    })
    this.restorer = new Restorer({
      peers: () => bestFirst(this.peers(), this.log),
      download: (peer, signal) => this.download(peer, signal),
      logger,
      onReady: (from) => options.restart(`installing a snapshot from ${from.name}`),
    })
    this.divergence = new DivergenceWatch(this.log, logger, (index) => this.check.diverged(index))
    this.check = new RaftCheck({
      nodeId,
      etcdFolder: folder.etcdFolder,
      log: this.log,
      positions: this.positions,
      peers: () => this.peers(),
      leader: () => this.leaderAddress(),
      call: (...args) => this.core?.nodeCalls.call(...args) ?? Promise.reject(new Error('not started')),
      isNeeded: () => this.log.writable && !this.attendance.isSpare,
      decided: membership.forceNew || membership.peers.length === 0,
      tookPart: () => this.log.revision > 0 && this.core?.directory.nodes.get(nodeId)?.fingerprint !== '',
      clock,
      logger,
      holds: options.holds,
      onLeftOut: () => this.hooks.notReady(this.notReadyBecause),
      onRejoined: (newMembership) => {
        adoptMembership(folder, this.positions, newMembership)
        options.restart('rejoining the cluster after losing the Raft log')
      },
      restart: options.restart,
    })
    this.links.onStale(() => void this.check.meet().catch(ignore))
  }

  /** Complete after `start`. */
  get jobs(): Job[] {
    return [this.monitor, this.versions.job, this.record, ...(this.duties?.jobs ?? [])]
  }

  get generation(): string {
    return this.o.membership.generation
  }

  get address(): string {
    return this.o.membership.address
  }

  get nodeId(): string {
    return this.o.folder.identity.nodeId
  }

  /** Members as etcd knows them. */
  get etcdMembers(): readonly EtcdMember[] {
    return this.duties?.members ?? []
  }

  /** The number of voters, and how many of them are available, including this node. */
  get voterCount(): { voters: number; healthy: number } | null {
    return this.attendance.voters
  }

  /** The members according to the replicated state. */
  get nodes(): NodeRecord[] {
    return [...(this.core?.directory.nodes.values() ?? [])]
  }

  /** The oldest version that any member runs. Features that need a newer one stay disabled. */
  get commonVersion(): string {
    return this.core === null ? this.o.version : commonVersion(this.core.directory)
  }

  get isRemoved(): boolean {
    return this.fenced !== null
  }

  /** Why this node is not ready to serve clients, in one line. Null if it is ready. */
  get notReadyBecause(): Text | null {
    if (this.fenced !== null) return this.fenced
    const state = this.log.ownState
    if (state === 'diverged')
      return msg`This node's state has diverged and is being restored from the other nodes.`
    if (this.check.isLeftOut) return msg`This node lost its Raft log and is rejoining the cluster.`
    if (state === 'restoring') return msg`This node is copying its state from another node.`
    return null
  }

  /** Starts participating in the cluster. @throws PeerListenError */
  async start(core: Authority, hooks: ClusterHooks, httpsPort: number): Promise<void> {
    const { config, logger } = this.o
    this.core = core
    this.hooks = hooks
    core.nodeCalls.useCluster(this)
    core.nodeCalls.handle(compareCall, this.check.answer)
    this.row = new OwnRow({
      core,
      log: this.log,
      config,
      membership: this.o.membership,
      version: this.o.version,
      httpsPort,
    })
    logInstallation(this.o.folder.installation, logger)
    await this.servers.start(this.o.listenAddresses.atStart.peerLink, {
      port: config.peerPort,
      material: this.keys.forPeers,
      generation: () => this.generation,
      memberOf: (nodeId) => this.roster.member(nodeId),
      whyTooOld: (nodeId) => this.versions.refusalOf(nodeId),
      index: () => this.log.index,
      status: () => this.ownStatus(),
      calls: core.nodeCalls.forMembers,
      streams: this.streams,
      snapshots: this.snapshots,
      notReady: () => this.notReadyBecause,
      acceptChannel: (socket, from) => this.links.accept(socket, from.nodeId),
      logger,
    })
    this.duties = new LeaderTasks({
      log: this.log,
      directory: core.directory,
      logger,
      hasState: (nodeId) => this.hasState(nodeId),
    })
    this.shownTimeline = hearProofs(this, core)
    this.links.start()
    this.setPeers()
    this.generations.look()
    // A recovery continues without the other members.
    if (this.fenced === null) this.versions.start({ isAlone: this.o.membership.forceNew })
    this.hooks.notReady(this.notReadyBecause)
    // The log may have become read-only before the hooks were registered.
    if (!this.log.writable) this.hooks.writable(false, this.log.reason)
  }

  async stop(): Promise<void> {
    this.check.stop()
    this.unapplied.stop()
    this.positions.keep()
    this.probe.stop()
    this.restorer.stop()
    this.links.stop()
    await this.servers[Symbol.asyncDispose]()
    await this.snapshots[Symbol.asyncDispose]()
  }

  /** The node that leads; null while none does. */
  leader(): NodeRecord | null {
    const memberId = this.log.status?.leader ?? null
    if (memberId === null || this.core === null) return null
    // Its own row may not have its etcd id yet.
    if (this.log.leads) return this.core.directory.nodes.get(this.nodeId) ?? null
    for (const node of this.core.directory.nodes.values()) if (node.memberId === memberId) return node
    return null
  }

  private leaderAddress(): PeerAddress | null {
    const { id = '', address = null, peerPort = null, peerKey = null } = this.leader() ?? {}
    return address === null || peerPort === null ? null : { nodeId: id, address, peerPort, peerKey }
  }

  /** A client of one other member; dispose it. */
  clientOf(member: PeerAddress): PeerClient {
    return new PeerClient({
      member,
      material: this.keys.forPeers,
      generation: () => this.generation,
      onForeignGeneration: (other, from) => this.generations.heard(other, from),
    })
  }

  /** The other current members whose addresses are known. */
  peers(): readonly KnownPeer[] {
    return this.roster.peers()
  }

  /** Called after a commit that changed the nodes has been applied to the in-memory directory. */
  nodesChanged(): void {
    this.setPeers()
    this.roster.remember()
    this.generations.look()
    // Disconnect removed members immediately.
    this.servers.recheck()
    const { nodes } = this.core?.directory ?? {}
    if (nodes !== undefined && nodes.size > 0 && !nodes.has(this.nodeId) && this.log.ownState === 'online')
      this.fence(removedText, farewellVoteMs)
  }

  /** Presents the new certificates on new connections. Open ones stay valid, because peers identify this node by its unchanged key. */
  reload(): void {
    this.servers.reload()
  }

  /** Fences this node permanently, because its own log shows its removal. @param votesMs how long its etcd keeps voting */
  private fence(reason: NodeText, votesMs: number): void {
    if (this.fenced !== null) return
    this.o.folder.membership.update({ fencedBecause: inEnglish(reason) })
    this.retire(reason, votesMs)
  }

  /** Fences this node until its next start. */
  private retire(reason: NodeText, votesMs = 0): void {
    if (this.fenced !== null) return
    this.fenced = reason
    this.o.logger.error(inEnglish(reason))
    this.hooks.notReady(reason)
    void this.log.retire(reason, votesMs)
  }

  /** Asks a node whether it has installed the state. A learner can report that only over the peer link. */
  private async hasState(nodeId: string): Promise<boolean> {
    const peer = this.peers().find((each) => each.nodeId === nodeId)
    if (peer === undefined) return false
    using client = this.clientOf(peer)
    const status = (await client.status()) as { state?: unknown } | null
    return status?.state === 'online'
  }

  private ownStatus() {
    const { log } = this
    return {
      nodeId: this.nodeId,
      version: this.o.version,
      state: log.ownState,
      index: log.index,
      revision: log.revision,
      durableIndex: log.durableIndex,
      chain: log.chain,
      writable: log.writable,
      newestAt: this.core === null ? null : newestAt(this.core),
      loss: this.check.loss,
      rotation: this.keys.rotation(this.core?.directory ?? null),
    }
  }

  private setPeers(): void {
    this.links.setPeers(this.peers())
  }

  private tick(): void {
    this.servers.recheck()
    this.probe.look()
    if (this.core !== null) this.divergence.look(this.core, this.peers(), this.etcdMembers)
    this.positions.keep()
    void this.o.listenAddresses.restartIfIncomplete(this.o.restart)
  }

  /** Keeps this node's row up to date, and records the events that occurred while the cluster was read-only. */
  private async announce(): Promise<void> {
    const { core, log, row } = this
    if (core === null || row === null || !log.writable || this.notReadyBecause !== null) return
    if (!this.recoveryWritten) this.recoveryWritten = await finishRecovery(core, this)
    if (!this.divergenceNoted) {
      await noteDivergence(core)
      await storeUndeliveredMessages(core)
    }
    this.divergenceNoted = true
    await row.update()
  }

  private restore(reason: string): void {
    this.hooks.notReady(this.notReadyBecause)
    void this.restorer.start(reason)
  }

  private async download(peer: KnownPeer, signal: AbortSignal): Promise<{ index: number; bytes: number }> {
    using client = this.clientOf(peer)
    return await downloadSnapshot({
      client,
      dataFolder: this.o.folder.path,
      generation: this.generation,
      minimumRevision: this.unapplied.wantedRevision,
      signal,
      logger: this.o.logger,
    })
  }

  /**
   * Handles an authenticated member's report that this node is missing from its newer state, and so was removed while it was down. The
   * report is ignored while this node participates in Raft, which proves that it is a member.
   */
  private disowned(index: number, from: string): void {
    if (this.log.writable || index <= this.log.index || !this.core?.directory.nodes.has(this.nodeId)) return
    this.o.logger.warn({ from, index }, 'another member reports that this node was removed')
    this.retire(removedText)
  }
}

function ignore(): void {}
