import { EtcdError } from '../log/etcd/errors.ts'
import type { EtcdMember } from '../log/etcd/etcd-client.ts'
import type { EtcdLog } from '../log/etcd/etcd-log.ts'
import { raftUrl } from '../platform/addresses.ts'
import type { Job } from '../platform/jobs/job.ts'
import type { Logger } from '../platform/logger.ts'
import type { Directory } from '../state/directory.ts'
import { quorumJob } from './quorum-job.ts'
import { SpaceRecovery } from './recovery/space-recovery.ts'

const tickMs = 1000
const compactMs = 10_000
/** Entries are retained for an absent node while the log is smaller than this. */
const keptLogBytes = 512 * 1024 * 1024
/** Entries are retained for an absent node for at most this long. */
const keptLogMs = 24 * 3600_000

/** The leader's maintenance tasks: it promotes learners to voters, and compacts the log. */
export class LeaderTasks {
  readonly jobs: Job[]
  private readonly log: EtcdLog
  private readonly directory: Directory
  private readonly logger: Logger
  private readonly hasState: (nodeId: string) => Promise<boolean>
  private compacted = 0
  private known: EtcdMember[] = []

  constructor(options: {
    log: EtcdLog
    directory: Directory
    logger: Logger
    /** Whether a new node has installed a snapshot of the state. */
    hasState: (nodeId: string) => Promise<boolean>
  }) {
    this.hasState = options.hasState
    this.log = options.log
    this.directory = options.directory
    this.logger = options.logger
    this.jobs = [
      new SpaceRecovery(this.log, this.logger).job,
      quorumJob(this.log, { name: 'raft-membership', everyMs: tickMs, run: () => this.reconcile() }),
      quorumJob(this.log, {
        name: 'raft-compaction',
        everyMs: compactMs,
        leaderOnly: true,
        run: () => this.compact(),
      }),
    ]
  }

  /** etcd's members as last seen by this node. */
  get members(): readonly EtcdMember[] {
    return this.known
  }

  private async reconcile(): Promise<void> {
    // Every member needs the list, not only the leader.
    this.known = await this.log.client.members(false)
    if (this.log.leads) await this.promote().catch(ignoreNotYet)
    if (this.log.leads || this.isLedByFormerMember) await this.dismiss().catch(ignoreNotYet)
  }

  private async promote(): Promise<void> {
    for (const member of this.known) {
      if (!member.learner || member.name === '') continue
      // A node restarts to install the snapshot. If it were already a voter, the cluster would lack its vote meanwhile.
      if (!(await this.hasState(member.name).catch(() => false))) continue
      await this.log.client.promote(member.id)
      this.logger.info({ node: member.name }, 'promoted a learner to voter')
    }
  }

  /** Removes former members from etcd: those that left by themselves, or whose removal was interrupted. */
  private async dismiss(): Promise<void> {
    if (!this.known.some((member) => this.isFormer(member))) return
    // A new member's row may not be applied here yet.
    await this.log.readIndex()
    for (const member of this.known.filter((each) => this.isFormer(each))) {
      await this.log.client.removeMember(member.id)
      this.logger.info({ node: member.name }, 'removed a former member from etcd')
    }
  }

  private isFormer(member: EtcdMember): boolean {
    return !this.directory.nodes
      .values()
      .some(
        ({ id, memberId, address, raftPort }) =>
          id === member.name ||
          memberId === member.id ||
          (address !== null && raftPort !== null && member.peerUrls.includes(raftUrl(address, raftPort))),
      )
  }

  /** A removed node's etcd still votes for a while, so it can win an election. That node runs no tasks. */
  private get isLedByFormerMember(): boolean {
    const { status, writable } = this.log
    return writable && this.known.some((member) => member.id === status?.leader && this.isFormer(member))
  }

  /** Compacts the log up to the revision that every member has stored durably. */
  private async compact(): Promise<void> {
    const target = this.forgettable()
    if (target <= this.compacted) return
    await this.log.client.compact(target)
    this.compacted = target
  }

  private forgettable(): number {
    const { reports, status } = this.log
    const large = (status?.databaseInUseBytes ?? 0) > keptLogBytes
    let least = this.log.durableRevision
    for (const node of this.directory.nodes.values()) {
      const report = reports.of(node.id)
      if (reports.alive(node.id) && report !== undefined) {
        least = Math.min(least, report.durableRevision)
        continue
      }
      // An absent node holds back compaction only within the size and time limits. After that it needs a full snapshot.
      const forgotten = large || (report !== undefined && reports.now() - report.heardAt > keptLogMs)
      if (!forgotten) least = Math.min(least, report?.durableRevision ?? 0)
    }
    return least
  }
}

/** etcd refuses a promotion until the learner has caught up, and a removal while it would endanger the quorum. */
function ignoreNotYet(error: unknown): void {
  if (!(error instanceof EtcdError && (error.learnerBehind || error.unhealthy))) throw error
}
