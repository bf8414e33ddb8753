import { performance } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { inEnglish, msg } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import { Job } from '../../platform/jobs/job.ts'
import type { LogPosition } from '../../state/sequencer.ts'
import type { Commit, Log, Settle } from '../log.ts'
import { lostWriter, noChanges, nodeItself, shuttingDown } from '../settle.ts'
import type { StageTimes } from '../stage-times.ts'
import { Writer } from '../writer.ts'
import type { AppliedBatch, FromWriter } from '../writer-protocol.ts'
import { Arrivals, encodedEntry } from './arrivals.ts'
import { ChainHistory } from './chain-history.ts'
import { commitWholeLog } from './commit-whole-log.ts'
import { EtcdClient, type EtcdStatus, type Watch } from './etcd-client.ts'
import type { EtcdLogOptions, OwnState } from './etcd-log-options.ts'
import { calmProbeMs, EtcdProbe } from './etcd-probe.ts'
import { EtcdProcess, type EtcdTrouble } from './etcd-process.ts'
import { FlushTimes, flushSampleMs } from './flush-times.ts'
import { HangingLinks, reachesMajority } from './hanging-links.ts'
import { middleClock } from './middle-clock.ts'
import { type HeardReport, NodeReports } from './node-reports.ts'
import { ownReport } from './own-report.ts'
import { logPrefix, newestRevision, Proposals, proposalBounds } from './proposals.ts'
import { RevisionWaiters } from './revision-waiters.ts'
import { TakeOver, takeOverStep } from './take-over.ts'
import { whyReadOnly } from './why-read-only.ts'

/** Pauses, ms. */
const watchAgainMs = 200
const applyAgainMs = 1000
const epochAgainMs = 100
const flushMs = 1000
/** A starting node keeps commands for this long, instead of refusing them a moment too early. */
export const joiningInMs = 15_000
/** How long accepted commands may take to come back when the node stops. */
const drainMs = 3000

/**
 * The log of a cluster: etcd's revision history (its Raft is the consensus). Each node writes its batches to its one key
 * and applies what all nodes wrote, in the order of the revisions, from a watch. See DESIGN.md.
 */
export class EtcdLog implements Log {
  index = 0
  chain = ''
  readonly client: EtcdClient
  readonly reports: NodeReports
  readonly chains = new ChainHistory()
  readonly jobs: Job[]
  private readonly o: EtcdLogOptions
  private readonly writer: Writer
  private readonly process: EtcdProcess
  private readonly proposals: Proposals
  private listener: (commit: Commit) => void = () => {}
  private position: LogPosition | null = null
  private durable = { index: 0, revision: 0 }
  private watch: Watch | null = null
  private watches = 0
  private arrivals: Arrivals | null = null
  private readonly timers = new Set<NodeJS.Timeout>()
  private readonly probe: EtcdProbe
  readonly flushTimes: FlushTimes
  private readonly links: HangingLinks
  private blocked: Text | null = msg`The node has just started.`
  private hasTakenPart = false
  /** Until then etcd may be away, because this node restarts it. */
  private pausedUntilMs = 0
  private isEnding = false
  private stopping = false
  private restoreAsked = false
  private isRetired = false
  private takesPart = false
  private backlogEnd = Number.POSITIVE_INFINITY
  /** This node's report about itself. */
  ownState: OwnState = 'online'
  private readonly startedAt: number
  private readonly startedMonotonicMs: number
  private readonly waiters = new RevisionWaiters()
  private readonly taking: TakeOver

  constructor(options: EtcdLogOptions) {
    this.o = options
    const { databaseFile, nodeId, clock, time, logger, clientPort } = options
    this.startedAt = clock.now()
    this.startedMonotonicMs = clock.monotonic()
    this.writer = new Writer(
      // The log holds whatever a power cut takes from the database.
      { databaseFile, synchronous: 'NORMAL', nodeId },
      (message) => this.receive(message),
      (error) => this.crashed(error),
    )
    this.process = new EtcdProcess({
      ...options.process,
      clientPort,
      logger,
      onExit: (why) => {
        this.probe.latest = null
        options.onEtcdEnd?.(why)
      },
    })
    this.client = new EtcdClient(`127.0.0.1:${clientPort}`, options.credentials())
    this.flushTimes = new FlushTimes(clientPort, options.credentials)
    this.proposals = new Proposals({ nodeId, client: this.client, now: () => time.now(), clock, logger })
    this.taking = new TakeOver((task) => this.writer.post(task), logger)
    this.probe = new EtcdProbe({
      client: this.client,
      electionMs: options.process.electionMs,
      busyMs: () => performance.eventLoopUtilization().active,
      isCalm: () => this.blocked === null && this.proposals.oldestMs < calmProbeMs,
      onLook: () => {
        if (!this.stopping && !this.restoreAsked) this.block(this.whyNot())
        this.links.look(this.probe.latest)
        if (this.leads) this.process.led()
      },
      onNewLeader: () => this.proposals.leaderChanged(),
    })
    this.links = new HangingLinks({
      now: () => clock.monotonic(),
      electionMs: options.process.electionMs,
      reachesMajority: async () =>
        reachesMajority(await this.client.members(false), this.status?.memberId ?? '', options.credentials()),
      restart: (leaderlessMs) =>
        this.process.startAgain(
          `no leader for ${Math.round(leaderlessMs)} ms, although a majority is reachable`,
        ),
    })
    this.reports = new NodeReports({
      client: this.client,
      nodeId,
      clock,
      logger,
      compose: () =>
        ownReport(this, {
          at: clock.now(),
          generation: options.generation,
          version: options.version,
          startedAt: this.startedAt,
        }),
      onReport: (report) => this.heard(report),
      // An idle node knows by this how fast the log is.
      onWritten: (ms) => this.stages.batch({ log: ms }),
    })
    this.jobs = [
      this.writer.purgeJob,
      new Job({ name: 'database-flush', everyMs: flushMs, alertLevel: 'alert', run: () => this.flush() }),
      new Job({
        name: 'raft-metrics',
        everyMs: flushSampleMs,
        run: () => this.takesPart && !this.isRetired && this.flushTimes.sample(),
      }),
    ]
    time.readFrom(() => middleClock(this.reports, nodeId))
  }

  /** The newest status of this node's etcd; null while it does not answer. */
  get status(): EtcdStatus | null {
    return this.probe.latest
  }

  get answerMs(): number | null {
    return this.probe.answerMs
  }

  get leads(): boolean {
    return this.probe.leads
  }

  /** Whether entries that were committed before this start are still unapplied. */
  get isCatchingUp(): boolean {
    return this.revision < this.backlogEnd
  }

  get writable(): boolean {
    return this.blocked === null
  }

  /** One line when it is not writable. */
  get reason(): Text | null {
    return this.blocked
  }

  /** Revision up to which everything is on this node's disk, whatever happens. */
  get durableRevision(): number {
    return this.durable.revision
  }

  get durableIndex(): number {
    return this.durable.index
  }

  get etcdRssBytes(): number {
    return this.process.rssBytes
  }

  /** Why this node's etcd does not run; null: it does. */
  get etcdTrouble(): EtcdTrouble | null {
    return this.process.trouble
  }

  /** The newest entry of Raft that is in this node's own log for sure; 0: not known yet. */
  get raftIndex(): number {
    return this.probe.appliedIndex
  }

  get etcdPid(): number | null {
    return this.process.pid
  }

  get stages(): StageTimes {
    return this.proposals.stages
  }

  /** Certificates of the authorities that the running etcd accepts, PEM. */
  get accepts(): string {
    return this.process.accepts
  }

  get commitMs(): number | null {
    return this.proposals.commitMs
  }

  get revision(): number {
    return this.position?.revision ?? 0
  }

  onCommit(listener: (commit: Commit) => void): void {
    this.listener = listener
  }

  /**
   * Resolves as soon as the state can be read, with or without the other nodes.
   * @throws OpenError when the state cannot be read
   */
  async start(): Promise<void> {
    const { index, chain, position, at } = await this.writer.start()
    this.o.time.begin(at)
    this.index = index
    this.chain = chain
    this.chains.extend(index, chain)
    this.position = position
    if (this.o.retired) return
    if (this.o.process.forceNew) await commitWholeLog(this.o.process.folder)
    await this.takeOver()
    if (!this.o.waits) this.takePart()
  }

  /** Starts etcd: from here on this node votes, unless it is still learning. */
  takePart(): void {
    if (this.stopping || this.isRetired || this.takesPart) return
    this.takesPart = true
    this.process.start()
    this.probe.start()
    this.reports.start()
    if (!this.restoreAsked) void this.begin()
  }

  /** Says why it does not take part yet. */
  wait(reason: Text): void {
    if (!this.restoreAsked) this.block(reason)
  }

  propose(command: string, settle: Settle, who = nodeItself): void {
    this.admit()
    this.proposals.add(command, settle, who)
  }

  admit(): void {
    if (this.stopping || !this.writer.running) throw shuttingDown()
    const refusal = this.o.held() ?? (this.joiningIn ? null : this.blocked)
    if (refusal !== null) throw noChanges(refusal)
  }

  /** Whether it has taken part in its cluster since it started; a node that was taken out has nothing to take part in. */
  get hasJoinedIn(): boolean {
    return this.hasTakenPart || this.o.retired
  }

  /** Whether this node has just started and may take part any moment: what comes until then waits. */
  private get joiningIn(): boolean {
    if (this.hasTakenPart || this.restoreAsked || this.o.retired) return false
    return this.o.clock.monotonic() - this.startedMonotonicMs < joiningInMs
  }

  /**
   * Resolves when everything that was acknowledged anywhere before the call is applied here (a linearizable read).
   * @throws EtcdError when the cluster does not answer; Error when it is not applied in time, or not any more
   */
  async readIndex(): Promise<void> {
    const revision = await newestRevision(this.client)
    if (this.revision < revision) await this.waiters.wait(revision)
  }

  /** Restarts etcd, which reads its keys only then. What people write meanwhile waits. */
  async restartEtcd(): Promise<void> {
    const { clock, credentials } = this.o
    // One that must not take part yet reads the keys when it starts.
    if (!this.takesPart) return this.client.reopen(credentials())
    this.isEnding = true
    this.pausedUntilMs = clock.monotonic() + joiningInMs
    await this.process.restart()
    this.isEnding = false
    this.client.reopen(credentials())
  }

  /** Stops taking part; its etcd votes for at most `votesMs` more. The state can still be read. */
  async retire(reason: Text, votesMs: number): Promise<void> {
    this.isRetired = true
    this.restoreAsked = true
    this.unfollow()
    this.waiters.end(inEnglish(reason))
    this.block(reason)
    this.proposals.stop()
    for (const timer of this.timers) clearTimeout(timer)
    this.reports.stop()
    this.probe.stop()
    this.probe.latest = null
    await this.process.letEnd(votesMs)
  }

  async stop(): Promise<void> {
    this.stopping = true
    const until = this.o.clock.monotonic() + drainMs
    while (!this.proposals.idle && this.writable && this.o.clock.monotonic() < until) await sleep(10)
    this.proposals.stop()
    for (const timer of this.timers) clearTimeout(timer)
    this.probe.stop()
    this.taking.stop()
    this.reports.stop()
    this.watch?.close()
    this.waiters.end(shuttingDown().message)
    this.client.close()
    await this.writer.close()
    await this.process.stop()
  }

  /** Brings the state under this log, or asks for that of another node. */
  private async takeOver(): Promise<void> {
    const next = takeOverStep(this.o, this.position)
    if (typeof next === 'string') this.restore(next)
    else if (next !== null) this.position = await this.taking.run(next)
  }

  /** Follows the log, and gets this start's epoch, which is greater than that of any earlier start. */
  private async begin(): Promise<void> {
    await this.o.beforeApplying?.()
    if (this.restoreAsked) return
    this.follow()
    while (!this.stopping) {
      try {
        this.backlogEnd = await newestRevision(this.client)
        const at = String(this.o.clock.now())
        this.proposals.begin(await this.client.put(`/boot/${this.o.nodeId}`, at, proposalBounds.writeMs))
        await this.probe.look()
        return
      } catch {
        await sleep(epochAgainMs)
      }
    }
  }

  private follow(): void {
    if (this.stopping || this.restoreAsked) return
    this.watches += 1
    const id = this.watches
    const watch = this.client.watch(logPrefix, this.revision + 1, {
      events: (events) => {
        if (id === this.watches) arrivals.add(events.map(encodedEntry))
      },
      ended: (reason, compactRevision) => {
        if (id !== this.watches) return
        this.o.logger.debug({ reason, compactRevision }, 'the log watch ended')
        if (compactRevision > 0) this.restore("the log was compacted past this node's position")
        else this.followAgain(watchAgainMs)
      },
    })
    const arrivals = new Arrivals(
      (entries) =>
        this.writer.post(
          { t: 'entries', watch: id, entries },
          entries.map(({ value }) => value.buffer),
        ),
      watch,
    )
    this.arrivals = arrivals
    this.watch = watch
  }

  /** Later entries of this watch are ignored. */
  private unfollow(): void {
    this.watches += 1
    this.watch?.close()
    this.watch = null
    this.arrivals?.close()
    this.arrivals = null
  }

  private followAgain(pauseMs: number): void {
    this.unfollow()
    const timer = setTimeout(() => {
      this.timers.delete(timer)
      this.follow()
    }, pauseMs)
    this.timers.add(timer)
  }

  private receive(message: FromWriter): void {
    if (message.t === 'applied') {
      if (message.watch === this.watches) this.arrivals?.applied()
      if (this.position) this.position.revision = message.revision
      const { apply, flush } = message.took
      for (const batch of message.batches) this.applied(batch, apply + flush)
      this.waiters.applied(this.revision)
    } else if (message.t === 'flushed') {
      this.durable = { index: message.index, revision: message.revision }
    } else if (message.t === 'adopted') {
      this.taking.adopted(message.position)
    } else if (message.t === 'gap') {
      this.restore(message.message)
    } else if (message.t === 'failed' && !this.taking.failed(message.message)) {
      this.o.onFailure(message.code, message.message)
      // The entry is in the log, and is applied as soon as this node can.
      if (message.watch === this.watches) this.followAgain(applyAgainMs)
    }
  }

  private applied(batch: AppliedBatch, applyMs: number): void {
    const { index, chain, at, outcomes, effects, commands } = batch
    this.index = index
    this.chain = chain
    this.chains.extend(index, chain)
    this.o.time.heard(at)
    if (batch.origin === this.o.nodeId && batch.epoch === this.proposals.epoch)
      this.proposals.applied(batch.no, outcomes, at, applyMs)
    this.listener({ index, at, commands, effects })
  }

  /** Stops checkpoints of the write-ahead log while the database is copied. */
  holdCheckpoints(held: boolean): void {
    this.writer.post({ t: 'hold-checkpoints', held })
  }

  /** The log cannot bring this node up to date any more. */
  restore(reason: string): void {
    if (this.restoreAsked || this.stopping) return
    this.restoreAsked = true
    this.unfollow()
    if (this.ownState === 'online') this.ownState = 'restoring'
    const restoring = msg`This node is copying its state from another node: ${reason}`
    this.waiters.end(inEnglish(restoring))
    this.block(restoring)
    this.o.onRestoreNeeded(reason)
  }

  private whyNot(): Text | null {
    const { latest } = this.probe
    const situation = {
      leader: latest === null ? undefined : latest.leader,
      fails: this.process.trouble !== null,
      hasEpoch: this.proposals.epoch !== null,
      hasTakenPart: this.hasTakenPart,
      oldestMs: this.proposals.oldestMs,
      lost: latest?.leader === null ? this.o.lost() : null,
    }
    return this.o.held() ?? whyReadOnly(situation)
  }

  private block(reason: Text | null): void {
    if (reason === null && !this.isEnding) this.pausedUntilMs = 0
    else if (this.o.held() === null && this.o.clock.monotonic() < this.pausedUntilMs) return
    const before = this.blocked
    this.blocked = reason
    if (reason === null) this.hasTakenPart = true
    else if (!this.joiningIn) this.proposals.refuseUnwritten(noChanges(reason))
    if ((before === null) !== (reason === null)) this.o.onWritable(reason === null, reason)
  }

  private async flush(): Promise<void> {
    if (this.durable.revision < this.revision || this.durable.index < this.index)
      await this.writer.maintain('flush')
  }

  private heard(report: HeardReport): void {
    if (report.nodeId !== this.o.nodeId && report.generation === this.o.generation)
      this.chains.hear(report.nodeId, this.index, report.marks)
    this.o.onReport?.(report)
  }

  private crashed(error: Error): void {
    this.o.logger.fatal({ err: error }, 'the writer thread died')
    this.stopping = true
    this.proposals.stop()
    this.o.onFailure('internal', `${lostWriter().message} ${error.message}`)
    process.exitCode = 1
    process.kill(process.pid, 'SIGTERM')
  }
}
