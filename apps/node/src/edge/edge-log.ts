import { HoldfastError } from '@holdfast/api/contract/errors'
import type { NodeText } from '@holdfast/api/contract/node-text'
import { msg } from '@holdfast/api/contract/node-text'
import type { FacilityTime } from '../log/facility-time.ts'
import { LinkPeers } from '../log/link-peers.ts'
import type { Commit, Log, Settle } from '../log/log.ts'
import { noChanges, shuttingDown } from '../log/settle.ts'
import { StageTimes } from '../log/stage-times.ts'
import { walPurgeJob } from '../log/wal-purge.ts'
import { Job } from '../platform/jobs/job.ts'
import type { Logger } from '../platform/logger.ts'
import { ThreadCalls } from '../platform/thread-calls.ts'
import { threadUrl } from '../platform/thread-url.ts'
import type { Effect, PendingEffect } from '../state/effects.ts'
import { parseCommand } from '../state/parse-command.ts'
import { CourierFrames } from './courier/courier-frames.ts'
import type { EdgeThreadCalls } from './edge-thread-calls.ts'
import { CoreLink, type CoreLinkOptions, type ReadOnlyLink } from './link/core-link.ts'
import { CoreRequests } from './link/core-requests.ts'
import { type LinkState, LinkStatus } from './link/link-status.ts'
import type { LinkStream } from './link/link-stream.ts'
import { classOf, type Meter, type StreamAbout } from './link/link-streams.ts'
import {
  heartbeatsKind,
  isRefusal,
  type SessionProof,
  type StateFrame,
  type TellFrame,
  type TellOptions,
  unstoredKind,
} from './link/protocol.ts'
import { localCommands } from './local-commands.ts'
import type { Attachments } from './outbox/attachments.ts'
import type { Signed } from './outbox/outbox.ts'
import { failureOf, QueuedWrites, type WriteQuota } from './outbox/queued-writes.ts'
import { Receipts } from './outbox/receipts.ts'
import { unreturnedText } from './outbox/undelivered-file.ts'
import { WriteRouter } from './outbox/write-router.ts'
import { undoneWithdrawalsText } from './replica/undone-withdrawals.ts'
import { DelegatedCredentials } from './sessions/delegated-credentials.ts'
import { OfflineSessions } from './sessions/offline-sessions.ts'

/** How often it is looked whether people can still sign in here. */
const watchMs = 60_000

export interface EdgeLogOptions
  extends Pick<CoreLinkOptions, 'edgeId' | 'key' | 'version' | 'versionGuard' | 'urls' | 'authorities'> {
  databaseFile: string
  outboxFile: string
  /** Whether it takes entries while the line is cut. */
  keepsEntries: boolean
  /** The lease for offline sign-in. */
  leaseMs: () => number
  quota: WriteQuota
  /** Resolves when the core may be asked about an unknown token from this address. @throws HoldfastError `rate-limited` */
  admitLookup: (remote: string) => Promise<Disposable>
  attachments?: () => Attachments | null
  clock: FacilityTime
  logger: Logger
  /** The link to the core was cut, or is back. */
  onLine: () => void
  /** The core has lost changes to accounts or devices that this node had. */
  onUndone?: (text: NodeText) => void
  /** Something could not be stored. */
  onFailure: (code: 'disk-full' | 'internal', message: string) => void
}

/**
 * The log of an edge, which orders nothing: what the core has committed comes as rows, and what is written here goes to the core. While the
 * link is down, entries wait in an outbox on the disk, and go to the core in their order when it is back.
 */
export class EdgeLog implements Log {
  index = 0
  readonly revision = 0
  readonly chain = ''
  readonly stages = new StageTimes()
  readonly peers = new LinkPeers((kind, payload) => {
    if (this.#status.isLive())
      this.#line.sendQueue.tell({ t: 'tell', kind, payload }, { isUrgent: kind === heartbeatsKind })
  })
  readonly carried: CourierFrames
  readonly offline: OfflineSessions
  readonly requests: CoreRequests
  readonly #o: EdgeLogOptions
  readonly #store: ThreadCalls<EdgeThreadCalls>
  readonly #line: CoreLink
  #listener: (commit: Commit) => void = () => {}
  readonly #status: LinkStatus
  readonly #control: ReturnType<typeof localCommands>
  readonly #receipts: Receipts
  readonly #initialSync = Promise.withResolvers<void>()
  #isServing = false
  #isStopping = false
  readonly #credentials = new DelegatedCredentials()
  readonly #waiting: QueuedWrites
  readonly #new: WriteRouter
  /** Frames of a state that is not whole yet. */
  #parts: StateFrame[] = []
  /** Whether the link's latest complete state could be applied. */
  #applied = Promise.resolve(true)
  readonly jobs = [
    walPurgeJob(() => this.#store.ask('purge', null)),
    new Job({ name: 'offline-lease', everyMs: watchMs, run: () => this.offline.checkLease() }),
    // Entries that waited for the hourly cap or their author's quota.
    new Job({ name: 'outbox-replay', everyMs: watchMs, stalledAfterMs: Infinity, run: () => this.#drain() }),
  ]

  constructor(options: EdgeLogOptions) {
    this.#o = options
    const { databaseFile, outboxFile, edgeId, logger, clock, quota, attachments = () => null } = options
    const store = new ThreadCalls<EdgeThreadCalls>({
      url: threadUrl('edge-thread', import.meta.url),
      name: 'holdfast-follow',
      data: { databaseFile, outboxFile, edgeId },
      logger,
    })
    this.#store = store
    this.#status = new LinkStatus(store, clock)
    const { isLive } = this.#status
    const tell = this.#tell
    this.#line = new CoreLink({
      ...options,
      place: () => this.#store.ask('place', null),
      onState: (frame) => {
        const applied = this.#receive(frame)
        if (frame.index !== undefined) this.#applied = applied
      },
      onTold: (frame) => this.#hear(frame),
      onCut: () => this.#cut(),
      onRefused: (reason) => this.#refuse(reason),
    })
    this.#line.sendQueue.told.onStale = () => this.peers.opened()
    const requests = new CoreRequests({ link: this.#line, credentials: this.#credentials, quota, isLive })
    this.requests = requests
    this.#receipts = new Receipts({ store, requests, queue: this.#line.sendQueue, isLive, tell })
    this.offline = new OfflineSessions({
      store,
      clock,
      tell,
      leaseMs: options.leaseMs,
      isLive,
      onRenewed: options.onLine,
      ask: (frame) => requests.ask(frame),
    })
    this.#control = localCommands({ ...options, store, log: this, isLive, tell })
    const isTextUsedUp = () => this.isTextUsedUp
    const link = { clock, quota, isTextUsedUp, isLive }
    this.#waiting = new QueuedWrites({
      ...link,
      attachments,
      store,
      logger,
      onFailure: options.onFailure,
      voicesOf: (personNo) => this.#credentials.of(personNo),
      say: (entry, waited, answered) => requests.forward(entry, waited, answered),
      tell,
    })
    this.carried = new CourierFrames({
      // A removed node gets no link again, so its messages return to their senders without the files.
      attachments: () => (this.#status.refused === null ? attachments() : null),
      store,
      waiting: this.#waiting,
      voices: this.#credentials.byUser,
      isLive,
      take: async (frames) => tell(await this.#take(frames)),
    })
    this.#new = new WriteRouter({
      ...link,
      waiting: options.keepsEntries ? this.#waiting : null,
      closed: () => this.#closed(),
      say: (entry, answered) => requests.forward(entry, null, answered),
      whenSilent: (onSilence) => this.whenSilent(onSilence),
    })
  }

  get state(): LinkState {
    const { isLive, since, refused } = this.#status
    const signInUntil = this.offline.leaseEndsAt
    return {
      isLive: isLive(),
      since,
      url: this.#line.url,
      waiting: this.#waiting.total,
      refused,
      signInUntil,
    }
  }

  get readOnlyLink(): ReadOnlyLink | null {
    return this.#line.readOnly
  }

  get usage(): CoreLink['usage'] {
    return this.#line.usage
  }

  /** The link's hourly text cap; null: it has none. */
  get textCapBytes(): number | null {
    return this.#line.usage.allowedBytes('text')
  }

  get isTextUsedUp(): boolean {
    return this.#line.usage.isUsedUp('text')
  }

  onCommit(listener: (commit: Commit) => void): void {
    this.#listener = listener
  }

  /** The first start waits until the core has sent what this edge is to have. */
  async start(): Promise<void> {
    const { at, index, waiting, voices, refused } = await this.#store.ask('open', null)
    this.#o.clock.begin(at)
    this.index = index
    this.#status.load(at, refused)
    this.#waiting.found(waiting)
    for (const voice of voices) this.#credentials.add(voice)
    await this.offline.load()
    this.#line.start()
    // The index is 0 also while all records come again.
    if (at === 0) {
      this.#o.logger.info('waiting for the initial sync from the core')
      await this.#initialSync.promise
    }
    this.#isServing = true
  }

  async stop(): Promise<void> {
    this.#isStopping = true
    this.#line.stop()
    this.#initialSync.resolve()
    this.#cut()
    await this.#store.stop()
  }

  admit(): void {
    const refusal = this.#closed()
    if (refusal !== null) throw refusal
  }

  #closed(): HoldfastError | null {
    if (this.#isStopping) return shuttingDown()
    return this.#status.refused === null ? null : noChanges(this.#status.refused)
  }

  holdCheckpoints(): void {}

  propose(text: string, settle: Settle, _who?: string, sessionId?: string): void {
    const command = parseCommand(text)
    if (command.type === 'control') this.#control(command.name, command.payload, settle)
    else if (command.type === 'operation') {
      this.admit()
      this.#new.write({ entry: command.operation, at: this.#o.clock.now(), sessionId, settle })
    } else {
      if (command.type === 'marks') this.#receipts.write(command.marks)
      settle(null, null, this.#o.clock.now())
    }
  }

  /** @throws HoldfastError `no-quorum` while the line is cut */
  async readIndex(): Promise<void> {
    const answer = await this.requests.ask((n) => ({ t: 'ask', n }))
    if (answer === null || isRefusal(answer)) throw noChanges(msg`The core did not report its latest state.`)
  }

  /** Asks the core for a token's session, and returns whether it answered. `remote` is null for a token that the core just issued. */
  async find(tokenHash: string, remote: string | null = ''): Promise<boolean> {
    if (!this.#status.isLive()) return false
    using _slot = remote === null ? null : await this.#o.admitLookup(remote)
    return await this.requests.findSession(tokenHash)
  }

  /**
   * A connection to the core within the link; null while it is down.
   * @throws HoldfastError `busy` when the line has carried what it may in an hour
   */
  stream(about: StreamAbout, meter?: Meter): LinkStream | null {
    if (this.#line.usage.isUsedUp(classOf(about))) throw usedUp()
    return this.#status.isLive() ? this.#line.stream(about, meter) : null
  }

  /** The newest entries that wait, in their order, of all people. */
  pending(limit?: number): Promise<PendingEffect[]> {
    return this.#waiting.newest(limit)
  }

  /** Resolves when the core has checked this user's credentials on the current link. */
  present(personNo: number): Promise<void> {
    this.requests.present(personNo)
    return this.readIndex()
  }

  /** Returns a function that sends on the current link only: the next one may lead to another core node. */
  replier(): (kind: string, payload: unknown, options?: TellOptions) => void {
    const isConnected = this.#status.watchConnection()
    return (kind, payload, options) => {
      if (isConnected()) this.#line.sendQueue.tell({ t: 'tell', kind, payload }, options)
    }
  }

  /** Tells when nothing comes from the core, until what is returned is called. */
  whenSilent(onSilence: () => void): () => void {
    return this.#line.silence.wait(onSilence)
  }

  /** A client has authenticated here, so this edge node can forward its user's writes. */
  proven(credential: SessionProof, deviceId: string | null): void {
    this.#credentials.add(credential)
    if (!this.#status.isLive()) return
    this.#credentials.connected(credential, deviceId)
    // The core learns that the session is in use.
    this.requests.present(credential.personNo)
    this.#waiting.signedIn(credential.personNo)
  }

  /** Somebody's device has signed an entry that waits. */
  sign(signed: Signed): void {
    void this.#waiting.sign(signed)
  }

  /** Unstored alarms wait for the state that preceded them, which may contain a revocation. */
  #hear({ kind, payload }: TellFrame): void {
    const isConnected = this.#status.watchConnection()
    if (kind !== unstoredKind) this.peers.heard(kind, payload)
    else void this.#applied.then((isApplied) => isApplied && isConnected() && this.peers.heard(kind, payload))
  }

  /** @returns whether the frame has completed a state that is now applied */
  async #receive(frame: StateFrame): Promise<boolean> {
    const { clock } = this.#o
    const isConnected = this.#status.watchConnection()
    this.#parts.push(frame)
    if (frame.index === undefined) return false
    const frames = this.#parts
    this.#parts = []
    try {
      const effects = await this.#take(frames)
      clock.follow(frame.at)
      // The entries are here, whatever has become of the line.
      if (isConnected()) this.requests.settle(frame.answers ?? [])
      if (this.#isServing) this.#tell(effects, frame.at, frame.answers?.length)
      if (frame.live && isConnected() && this.readOnlyLink === null) this.#becameLive()
      return true
    } catch (error) {
      this.#o.onFailure(...failureOf(error))
      this.#line.cut()
      return false
    }
  }

  async #take(frames: StateFrame[]): Promise<Effect[]> {
    const { index, effects, requeued, unreturned, withdrawn, hasStale } = await this.#store.ask(
      'store',
      frames,
    )
    this.index = index
    if (effects.some(changesAccess)) this.#credentials.accessChanged()
    this.#waiting.found(requeued)
    if (unreturned > 0) this.#o.logger.error(unreturnedText(unreturned))
    if (withdrawn.length > 0) this.#o.onUndone?.(undoneWithdrawalsText(withdrawn))
    if (hasStale) this.#line.cut()
    return effects
  }

  readonly #tell = (effects: Effect[], at = this.#o.clock.now(), commands = 0): void =>
    this.#listener({ index: this.index, at, commands, effects })

  #refuse(reason: string): void {
    if (!this.#status.refuse(reason)) return
    this.#o.logger.error(`the core rejected this edge node: ${reason}`)
    void this.offline.forget().catch(() => {})
    // Of a line that was there its end is told next.
    if (!this.#status.isLive()) this.#o.onLine()
  }

  #becameLive(): void {
    this.#status.up()
    this.#line.isGood()
    this.#initialSync.resolve()
    this.#o.logger.info({ home: this.#line.url, index: this.index }, 'replicating from the core')
    this.#o.onLine()
    this.peers.opened()
    void this.offline.endAll()
    void this.#receipts.replay()
    void this.replay()
  }

  /** Moves the link to another core node. */
  failOver(url: string): void {
    this.#line.failOver(url)
  }

  async replay(): Promise<void> {
    // The job retries, and reports a lasting failure.
    await this.#drain().catch(() => {})
  }

  async #drain(): Promise<void> {
    await this.#waiting.drain()
    if (this.#status.isLive()) await this.offline.forwardSignOuts(this.#waiting.putOff)
  }

  #cut(): void {
    const wasLive = this.#status.isLive()
    this.#status.down()
    this.#credentials.linkClosed()
    this.#waiting.cut()
    this.#parts = []
    this.requests.linkClosed()
    this.#applied = Promise.resolve(true)
    if (this.readOnlyLink !== null && !this.#isStopping) this.peers.cut()
    if (!wasLive || this.#isStopping) return
    this.offline.renewLease()
    this.#o.logger.warn({ home: this.#line.url }, 'the link to the core is down')
    this.#o.onLine()
    this.peers.cut()
  }
}

const changesAccess = (effect: Effect): boolean =>
  effect.e === 'changed' && (effect.kind === 'person' || effect.kind === 'setting')

const usedUp = () =>
  new HoldfastError(
    'busy',
    msg`This site's link to the core has used up its hourly quota; try again within 1 hour.`,
    { retryAfterMs: watchMs },
  )
