import type { EdgeCertificate, EdgeCertify } from '@holdfast/api/contract/edges'
import { HoldfastError, isTransient } from '@holdfast/api/contract/errors'
import type { FacilityTime } from '../log/facility-time.ts'
import { LinkPeers } from '../log/link-peers.ts'
import type { Commit, Log, Settle } from '../log/log.ts'
import { noChanges, shuttingDown } from '../log/settle.ts'
import { StageTimes } from '../log/stage-times.ts'
import type { Logger } from '../platform/logger.ts'
import { ThreadCalls } from '../platform/thread-calls.ts'
import { threadUrl } from '../platform/thread-url.ts'
import type { DirectPayload } from '../state/apply/channels.ts'
import type { SessionPayload } from '../state/apply/session-payload.ts'
import { type Command, commandTypes } from '../state/commands.ts'
import type { Effect, PendingEffect } from '../state/effects.ts'
import type { MarkRow } from '../state/mark-row.ts'
import { decodeOperation, isUrgent, type Operation } from '../state/operations/codec.ts'
import { CourierFrames } from './courier/courier-frames.ts'
import type { EdgeThreadCalls } from './edge-thread-calls.ts'
import { CoreLink, type CoreLinkOptions } from './link/core-link.ts'
import type { LinkStream } from './link/link-stream.ts'
import type { Meter, StreamAbout } from './link/link-streams.ts'
import {
  type Answer,
  type EdgeFrame,
  isRefusal,
  type SessionProof,
  type StateFrame,
} from './link/protocol.ts'
import type { Attachments } from './outbox/attachments.ts'
import type { Signed } from './outbox/outbox.ts'
import {
  type Answered,
  failureOf,
  QueuedWrites,
  type Waited,
  type WriteQuota,
} from './outbox/queued-writes.ts'
import { unreturnedText } from './outbox/undelivered-file.ts'
import { WriteRouter } from './outbox/write-router.ts'
import { DelegatedCredentials } from './sessions/delegated-credentials.ts'
import { OfflineSessions } from './sessions/offline-sessions.ts'

/** How often it is looked whether people can still sign in here. */
const watchMs = 60_000

export interface EdgeLogOptions
  extends Pick<CoreLinkOptions, 'edgeId' | 'key' | 'version' | 'urls' | 'authorities'> {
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
  /** The line to home was cut, or is back. */
  onLine: () => void
  /** Something could not be stored. */
  onFailure: (code: 'disk-full' | 'internal', message: string) => void
}

/** How an edge is connected. */
export interface LinkState {
  isLive: boolean
  /** Since when, ms since 1970; null: never since the start. */
  since: number | null
  url: string
  /** Entries that wait for home. */
  waiting: number
  /** Why home does not accept this edge any more, so that nothing is taken here; null: it does, as far as is known. */
  refused: string | null
  signInUntil: number
}

/**
 * The log of an edge, which orders nothing: what home has committed comes as rows, and what is written here goes home. While the
 * line is cut, entries wait in an outbox on the disk, and go home in their order when it is back.
 */
export class EdgeLog implements Log {
  index = 0
  readonly revision = 0
  readonly chain = ''
  readonly stages = new StageTimes()
  readonly peers = new LinkPeers((kind, payload) => {
    if (this.#isLive) this.#line.said.tell({ t: 'tell', kind, payload })
  })
  readonly carried: CourierFrames
  readonly offline: OfflineSessions
  readonly #o: EdgeLogOptions
  readonly #store: ThreadCalls<EdgeThreadCalls>
  readonly #line: CoreLink
  #listener: (commit: Commit) => void = () => {}
  readonly #questions = new Map<number, Answered>()
  #lastQuestion = 0
  /** Counts the lines, so that nothing is taken from one that was cut. */
  #lineNo = 0
  #isLive = false
  #since: number | null = null
  #refused: string | null = null
  #onFirst: (() => void) | null = null
  #isServing = false
  #watch: NodeJS.Timeout | null = null
  #isStopping = false
  readonly #credentials = new DelegatedCredentials()
  readonly #waiting: QueuedWrites
  readonly #new: WriteRouter
  /** Frames of a state that is not whole yet. */
  #parts: StateFrame[] = []

  constructor(options: EdgeLogOptions) {
    this.#o = options
    const { databaseFile, outboxFile, edgeId, logger, clock, quota } = options
    this.#store = new ThreadCalls({
      url: threadUrl('edge-thread', import.meta.url),
      name: 'holdfast-follow',
      data: { databaseFile, outboxFile, edgeId },
      logger,
    })
    const { attachments = () => null } = options
    const tell = (effects: Effect[], at: number) => this.#tell(effects, { at })
    this.offline = new OfflineSessions({
      store: this.#store,
      clock,
      tell,
      leaseMs: options.leaseMs,
      isLive: () => this.#isLive,
      onRenewed: options.onLine,
      ask: (frame) => this.#ask(frame),
    })
    const isTextUsedUp = () => this.#line.usage.isUsedUp('text')
    const link = { clock, quota, isTextUsedUp, isLive: () => this.#isLive }
    this.#waiting = new QueuedWrites({
      ...link,
      attachments,
      store: this.#store,
      logger,
      onFailure: options.onFailure,
      voicesOf: (personNo) => this.#credentials.of(personNo),
      say: (entry, waited, answered) => this.#say(entry, waited, answered),
      tell,
    })
    this.carried = new CourierFrames({
      // A removed node gets no link again, so its messages return to their senders without the files.
      attachments: () => (this.#refused === null ? attachments() : null),
      store: this.#store,
      waiting: this.#waiting,
      voices: this.#credentials.byUser,
      isLive: () => this.#isLive,
      take: async (frames) => tell(await this.#take(frames), clock.now()),
    })
    this.#line = new CoreLink({
      ...options,
      clock,
      place: () => this.#store.ask('place', null),
      onState: (frame) => void this.#receive(frame),
      onTold: ({ kind, payload }) => this.peers.heard(kind, payload),
      onCut: () => this.#cut(),
      onRefused: (reason) => this.#refuse(reason),
    })
    this.#new = new WriteRouter({
      ...link,
      waiting: options.keepsEntries ? this.#waiting : null,
      closed: () => this.#closed(),
      say: (entry, answered) => this.#say(entry, null, answered),
      whenSilent: (onSilence) => this.whenSilent(onSilence),
    })
  }

  get state(): LinkState {
    return {
      isLive: this.#isLive,
      since: this.#since,
      url: this.#line.url,
      waiting: this.#waiting.total,
      refused: this.#refused,
      signInUntil: this.offline.leaseEndsAt,
    }
  }

  /** The link's hourly text cap; null: it has none. */
  get textCapBytes(): number | null {
    return this.#line.usage.allowedBytes('text')
  }

  onCommit(listener: (commit: Commit) => void): void {
    this.#listener = listener
  }

  /** The first start waits until home has sent what this edge is to have. */
  async start(): Promise<void> {
    const { at, index, waiting, voices, refused } = await this.#store.ask('open', null)
    this.#o.clock.begin(at)
    this.index = index
    this.#refused = refused
    this.#since = at === 0 ? null : at
    this.#waiting.found(waiting)
    for (const voice of voices) this.#credentials.add(voice)
    await this.offline.load()
    this.#line.start()
    this.#watch = setInterval(() => {
      void this.offline.checkLease()
      // Entries that waited for the hourly cap or their author's quota.
      if (this.#isLive) void this.replay()
    }, watchMs)
    // The index is 0 also while all records come again.
    if (at === 0) {
      this.#o.logger.info('waiting for the initial sync from the core')
      await new Promise<void>((resolve) => {
        this.#onFirst = resolve
      })
    }
    this.#isServing = true
  }

  async stop(): Promise<void> {
    this.#isStopping = true
    if (this.#watch) clearInterval(this.#watch)
    this.#line.stop()
    this.#onFirst?.()
    this.#cut()
    await this.#store.stop()
  }

  admit(): void {
    const refusal = this.#closed()
    if (refusal !== null) throw refusal
  }

  #closed(): HoldfastError | null {
    if (this.#isStopping) return shuttingDown()
    return this.#refused === null ? null : noChanges(this.#refused)
  }

  holdCheckpoints(): void {}

  propose(text: string, settle: Settle, _who?: string, sessionId?: string): void {
    const command = JSON.parse(text) as Command
    if (command[0] === commandTypes.marks || command[0] === commandTypes.seen) {
      if (command[0] === commandTypes.marks) this.#mark(command[1])
      settle(null, null, this.#o.clock.now())
      return
    }
    if (command[0] !== commandTypes.control) {
      this.admit()
      this.#new.write({ entry: decodeOperation(command), at: this.#o.clock.now(), sessionId, settle })
      return
    }
    const [, name, , payload] = command
    // Nobody has to stay signed in until the line is back.
    if (name === 'session.end' && !this.#isLive)
      return void this.offline.close((payload as { id: string }).id, settle)
    this.admit()
    if (name === 'session.create' && !this.#isLive)
      return void this.offline.open(payload as SessionPayload, settle)
    if (name === 'channel.direct' && this.#o.keepsEntries)
      return void this.#openDirect(payload as DirectPayload, settle)
    throw noChanges('The link to the core is down, so this change is not possible; try again later.')
  }

  #openDirect(payload: DirectPayload, settle: Settle): void {
    const at = this.#o.clock.now()
    const opened = (id: string) => {
      this.#tell([{ e: 'changed', kind: 'channel', id }], { at })
      settle(null, id, at)
    }
    this.#store.ask('openDirect', { payload, at }).then(opened, (error) => settle(error, null, at))
  }

  /** @throws HoldfastError `no-quorum` while the line is cut */
  async readIndex(): Promise<void> {
    const answer = await this.#ask((n) => ({ t: 'ask', n }))
    if (answer === null || isRefusal(answer)) throw noChanges('The core did not report its latest state.')
  }

  /** Asks the core for a token's session, and returns whether it answered. `remote` is null for a token that the core just issued. */
  async find(tokenHash: string, remote: string | null = ''): Promise<boolean> {
    if (!this.#isLive) return false
    using _slot = remote === null ? null : await this.#o.admitLookup(remote)
    const answer = await this.#ask((n) => ({ t: 'show', n, tokenHash, proof: null, nonce: '' }))
    return answer !== null && !(isRefusal(answer) && (isTransient(answer[1]) || answer[1] === 'disk-full'))
  }

  /**
   * A connection to home within the line; null while it is cut.
   * @throws HoldfastError `busy` when the line has carried what it may in an hour
   */
  stream(about: StreamAbout, meter?: Meter): LinkStream | null {
    if (this.#line.usage.isUsedUp(about.isFile ? 'files' : 'text')) throw usedUp()
    return this.#isLive ? this.#line.stream(about, meter) : null
  }

  /** The newest entries that wait, in their order, of all people. */
  pending(limit?: number): Promise<PendingEffect[]> {
    return this.#waiting.newest(limit)
  }

  /** Resolves when the core has checked this user's credentials on the current link. */
  present(personNo: number): Promise<void> {
    this.#show(personNo)
    return this.readIndex()
  }

  /** Asks home for the certificate with which this edge serves its clients; null: home cannot issue it now. */
  async certify(request: EdgeCertify): Promise<EdgeCertificate | null> {
    const answer = await this.#ask((n) => ({ t: 'certify', n, ...request }))
    return answer === null || isRefusal(answer) ? null : (answer[1] as EdgeCertificate)
  }

  /** Returns a function that sends on the current link only: the next one may lead to an older core node. */
  replier(): (kind: string, payload: unknown) => void {
    const line = this.#lineNo
    return (kind, payload) => {
      if (line === this.#lineNo) this.#line.said.tell({ t: 'tell', kind, payload })
    }
  }

  /** Tells when nothing comes from home, until what is returned is called. */
  whenSilent(onSilence: () => void): () => void {
    return this.#line.silence.wait(onSilence)
  }

  /** A client has authenticated here, so this edge node can forward its user's writes. */
  proven(credential: SessionProof, deviceId: string | null): void {
    this.#credentials.add(credential)
    if (!this.#isLive) return
    this.#credentials.connected(credential, deviceId)
    // The core learns that the session is in use.
    this.#show(credential.personNo)
    this.#waiting.signedIn(credential.personNo)
  }

  /** Somebody's device has signed an entry that waits. */
  sign(signed: Signed): void {
    void this.#waiting.sign(signed)
  }

  #say(entry: Operation, waited: Waited | null, answered: Answered): void {
    this.#show(entry.personNo)
    if (this.textCapBytes !== null && !isUrgent(entry))
      this.#o.quota.charge(entry.personNo, Buffer.byteLength(JSON.stringify([entry, waited])))
    const n = this.#question(answered)
    this.#line.said.say(waited === null ? [n, entry, null] : [n, entry, ...waited])
  }

  /** Once on each line, before the first word of somebody. */
  #show(personNo: number): void {
    for (const { tokenHash, proof, nonce } of this.#credentials.takeUnpresented(personNo)) {
      // Whether home believes it is said by the answer to what follows.
      const n = this.#question(() => {})
      this.#line.said.ask({ t: 'show', n, tokenHash, proof, nonce })
    }
  }

  #ask(frame: (n: number) => EdgeFrame): Promise<Answer | null> {
    if (!this.#isLive) return Promise.resolve(null)
    return new Promise((resolve) => {
      this.#line.said.ask(frame(this.#question(resolve)))
    })
  }

  #question(answered: Answered): number {
    this.#lastQuestion += 1
    this.#questions.set(this.#lastQuestion, answered)
    return this.#lastQuestion
  }

  async #receive(frame: StateFrame): Promise<void> {
    const { clock } = this.#o
    const line = this.#lineNo
    this.#parts.push(frame)
    if (frame.index === undefined) return
    const frames = this.#parts
    this.#parts = []
    try {
      const effects = await this.#take(frames)
      clock.follow(frame.at)
      // The entries are here, whatever has become of the line.
      if (line === this.#lineNo) this.#answer(frame.answers ?? [])
      if (this.#isServing) this.#tell(effects, frame)
      if (frame.live && line === this.#lineNo) this.#becameLive()
    } catch (error) {
      this.#o.onFailure(...failureOf(error))
      this.#line.cut()
    }
  }

  async #take(frames: StateFrame[]): Promise<Effect[]> {
    const { index, effects, requeued, unreturned, hasStale } = await this.#store.ask('store', frames)
    this.index = index
    if (effects.some(changesAccess)) this.#credentials.accessChanged()
    this.#waiting.found(requeued)
    if (unreturned > 0) this.#o.logger.error(unreturnedText(unreturned))
    if (hasStale) this.#line.cut()
    return effects
  }

  #tell(effects: Effect[], { at, answers }: Pick<StateFrame, 'at' | 'answers'>): void {
    this.#listener({ index: this.index, at, commands: answers?.length ?? 0, effects })
  }

  #answer(answers: readonly Answer[]): void {
    for (const answer of answers) {
      const answered = this.#questions.get(answer[0])
      this.#questions.delete(answer[0])
      answered?.(answer)
    }
  }

  /** What is known is kept: after a restart the line may be cut, and says nothing. */
  #refuse(reason: string): void {
    const refused = takesNothing(reason)
    if (this.#refused === refused) return
    this.#o.logger.error(`the core rejected this edge node: ${reason}`)
    this.#refused = refused
    void this.#store.ask('refuse', refused).catch(() => {})
    // Of a line that was there its end is told next.
    if (!this.#isLive) this.#o.onLine()
  }

  #becameLive(): void {
    this.#isLive = true
    if (this.#refused !== null) void this.#store.ask('refuse', null).catch(() => {})
    this.#refused = null
    this.#line.isGood()
    this.#since = this.#o.clock.now()
    this.#onFirst?.()
    this.#onFirst = null
    this.#o.logger.info({ home: this.#line.url, index: this.index }, 'replicating from the core')
    this.#o.onLine()
    this.peers.opened()
    void this.offline.endAll()
    void this.#sendMoved()
    void this.replay()
  }

  async replay(): Promise<void> {
    await this.#waiting.replay()
    if (this.#isLive) await this.offline.forwardSignOuts(this.#waiting.putOff)
  }

  #cut(): void {
    const wasLive = this.#isLive
    this.#lineNo += 1
    this.#isLive = false
    this.#credentials.linkClosed()
    this.#waiting.cut()
    this.#parts = []
    const unanswered = [...this.#questions.values()]
    this.#questions.clear()
    for (const answered of unanswered) answered(null)
    if (!wasLive || this.#isStopping) return
    this.#since = this.#o.clock.now()
    this.offline.renewLease()
    this.#o.logger.warn({ home: this.#line.url }, 'the link to the core is down')
    this.#o.onLine()
    this.peers.cut()
  }

  #mark(marks: readonly MarkRow[]): void {
    if (this.#isLive) this.#sendMarks(marks)
    else
      void this.#store
        .ask('move', [...marks])
        .then((moved) => {
          if (moved.length > 0) this.#tell([{ e: 'marks', marks: moved }], { at: this.#o.clock.now() })
        })
        // A mark that is lost comes again with the next message.
        .catch(() => {})
  }

  #sendMarks(marks: readonly MarkRow[]): void {
    if (marks.length === 0) return
    for (const [, personNo] of marks) this.#show(personNo)
    this.#line.said.mark(marks)
  }

  async #sendMoved(): Promise<void> {
    this.#sendMarks(await this.#store.ask('takeMoved', { isKept: false }).catch(() => []))
  }
}

const changesAccess = (effect: Effect): boolean =>
  effect.e === 'changed' && (effect.kind === 'person' || effect.kind === 'setting')

const usedUp = () =>
  new HoldfastError(
    'busy',
    "This site's link to the core has used up its hourly quota; try again within 1 hour.",
    { retryAfterMs: watchMs },
  )

/** What is written on the disk by then stays there, and can be carried home. */
const takesNothing = (reason: string): string =>
  `The core no longer accepts messages from this site: ${reason}. Use another node; an administrator can send the queued messages to the core by courier.`
