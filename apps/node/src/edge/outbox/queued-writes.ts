import { HoldfastError } from '@holdfast/api/contract/errors'
import { ruleOf } from '@holdfast/api/contract/operations'
import { withdrawnText } from '@holdfast/api/contract/protocol'
import type { Settle } from '../../log/log.ts'
import type { Clock } from '../../platform/clock.ts'
import type { Logger } from '../../platform/logger.ts'
import type { ThreadCalls } from '../../platform/thread-calls.ts'
import type { Stored } from '../../state/apply/entries.ts'
import type { Effect, PendingEffect } from '../../state/effects.ts'
import { isUrgent, type Operation, operationText, parseOperation } from '../../state/operations/codec.ts'
import type { EdgeThreadCalls } from '../edge-thread-calls.ts'
import {
  type Answer,
  isMute,
  isRefusal,
  isUndecided,
  putOffMs,
  type SessionProof,
  unknownWriter,
  type Writer,
} from '../link/protocol.ts'
import type { Kept, QueuedCount, QueuedWrite, Signed, Skipped } from './outbox.ts'
import { unreturnedText } from './undelivered-file.ts'
import { aheadOfOthersBytes, bytesOf, type EntryShares, roomOf } from './write-quota.ts'

/** Entries that are at home without an answer: as many as it answers in about this time, so that urgent ones are soon the next. */
const answeredMs = 500
const fewest = 20
const most = 500

/** Gets the answer of home; null: the line was cut before. */
export type Answered = (answer: Answer | null) => void

/** What goes home with an entry that has waited. */
export type Waited = [at: number, proof: string | null, writer: Writer | null]
export const waitedOf = ({ at, proof, writer }: QueuedWrite): Waited => [
  at,
  proof,
  JSON.parse(writer ?? 'null'),
]

/** An entry whose sender has no answer yet; `at` is when it was written. */
export interface Unanswered {
  entry: Operation
  at: number
  sessionId: string | undefined
  settle: Settle
}

/** One way through the outbox. */
interface Pass {
  /** Only urgent entries, with what they wait for. */
  isUrgent: boolean
  /** Number of the last entry that it has looked at. */
  after: number
  /** People and channels of which it may have left an entry behind: none of their later entries goes in this pass. */
  skipped: Skipped
}
const newPass = (isUrgent: boolean): Pass => ({ isUrgent, after: 0, skipped: { people: [], channels: [] } })

export interface QueuedWritesOptions {
  store: Pick<ThreadCalls<EdgeThreadCalls>, 'ask'>
  clock: Clock
  logger: Logger
  /** Something could not be kept. */
  onFailure: (code: 'disk-full' | 'internal', message: string) => void
  isLive: () => boolean
  shares: EntryShares
  /** The link's hourly text quota; null: it has none. */
  hourBytes: () => number | null
  /** The line has carried what it may in an hour: only urgent ones go home. */
  isTextUsedUp: () => boolean
  /** What proves who speaks. */
  voicesOf: (personNo: number) => readonly SessionProof[]
  say: (entry: Operation, waited: Waited, answered: Answered) => void
  tell: (effects: Effect[], at: number) => void
}

/** What was written here and has not come home: kept on the disk, and sent in its order when the line is back. */
export class QueuedWrites {
  readonly #o: QueuedWritesOptions
  /** Queued entries by author number, then by channel number. */
  readonly #counts = new Map<number, Map<number, number>>()
  /**
   * Authors who have queued more than the link's hourly quota, until their queue is empty. No channel waits for their own quota, because
   * that could take days.
   */
  readonly #flooding = new Set<number>()
  /** Of whom home does not know that they were here: what they wrote waits until they sign in again. */
  readonly #muted = new Set<number>()
  /** Entries that home has put off, by number: until when, on the monotonic clock. */
  readonly #putOff = new Map<number, number>()
  #toKeep: Unanswered[] = []
  #pass = newPass(true)
  #isReplaying = false
  #isDueAgain = false
  #atOnce = 100

  constructor(options: QueuedWritesOptions) {
    this.#o = options
  }

  /** So many more are in the outbox. */
  found(counts: readonly QueuedCount[]): void {
    for (const count of counts) this.#count(...count)
  }

  get total(): number {
    return [...this.#counts.values()]
      .flatMap((own) => [...own.values()])
      .reduce((sum, entries) => sum + entries, 0)
  }

  has(personNo: number): boolean {
    return this.#counts.has(personNo)
  }

  /** Whether a new entry must queue behind others of its author or its channel. */
  precedes({ channelNo, personNo }: Operation): boolean {
    if (this.has(personNo)) return true
    for (const [no, channels] of this.#counts)
      if (channels.has(channelNo) && !this.#muted.has(no) && !this.#flooding.has(no)) return true
    return false
  }

  /** Numbers of the entries that nothing waits for. */
  get putOff(): number[] {
    return [...this.#putOff.keys()]
  }

  /** The newest ones of all people, in their order. */
  async newest(): Promise<PendingEffect[]> {
    const rows = await this.#o.store.ask('unstored', most).catch(() => [])
    return rows.map(({ command, at }) => pendingOf(parseOperation(command), at))
  }

  cut(): void {
    this.#muted.clear()
    this.#putOff.clear()
  }

  signedIn(personNo: number): void {
    if (!this.#muted.delete(personNo)) return
    this.#leaveToNextPass('people', personNo)
    void this.replay()
  }

  /** Entries of a person or channel may go now that this pass has gone by: the later ones must not go first. */
  #leaveToNextPass(of: keyof Skipped, no: number): void {
    const { after, skipped } = this.#pass
    if (after > 0 && !skipped[of].includes(no)) skipped[of].push(no)
  }

  async sign(signed: Signed): Promise<void> {
    await this.#o.store.ask('sign', signed).catch(() => {})
    this.signedIn(signed.personNo)
  }

  /** One flush to the disk for what came in the same turn; then its senders are told that it is kept. */
  keep(written: Unanswered): void {
    this.#count(written.entry.personNo, written.entry.channelNo, 1)
    this.#toKeep.push(written)
    if (this.#toKeep.length === 1) setImmediate(() => void this.#keepAll())
  }

  async #keepAll(): Promise<void> {
    const { store, clock, voicesOf, tell, isLive, onFailure } = this.#o
    const all = this.#toKeep
    this.#toKeep = []
    const entries = all.map(({ entry, at, sessionId }) => ({
      personNo: entry.personNo,
      channelNo: entry.channelNo,
      clientId: entry.clientId,
      command: operationText(entry),
      isUrgent: isUrgent(entry),
      at,
      sessionId,
    }))
    const people = new Set(all.map(({ entry }) => entry.personNo))
    let kept: Kept[]
    try {
      kept = await store.ask('keep', { entries, voices: [...people].flatMap(voicesOf) })
    } catch (error) {
      onFailure(...failureOf(error))
      for (const { entry, at, settle } of all) {
        this.#count(entry.personNo, entry.channelNo, -1)
        settle(error as HoldfastError, null, at)
      }
      return
    }
    for (const [i, { entry, at, settle }] of all.entries()) {
      const each = kept[i]
      if (this.#pass.isUrgent && isUrgent(entry)) this.#leaveToNextPass('channels', entry.channelNo)
      if (each !== 'new') this.#count(entry.personNo, entry.channelNo, -1)
      if (typeof each !== 'object') settle(null, { seq: 0, pending: pendingOf(entry, at) }, at)
      else if ('refused' in each) settle(new HoldfastError('conflict', each.refused), null, at)
      else settle(null, { seq: each.seq, duplicate: true }, each.at)
    }
    tell(
      all.filter((_, i) => kept[i] === 'new').map(({ entry, at }) => pendingOf(entry, at)),
      clock.now(),
    )
    for (const { entry } of all)
      if (entry.queued && ruleOf(entry.name).withdraws)
        await this.#withdraw(entry).catch((error) => onFailure(...failureOf(error)))
    // Who is over their share must not make everybody's pass begin again and again.
    if (isLive() && all.some(({ entry }) => this.#hasShare(entry))) void this.replay()
  }

  #hasShare(entry: Operation): boolean {
    return this.#hasQuota(entry.personNo, false) || (isUrgent(entry) && this.#hasQuota(entry.personNo, true))
  }

  /** Sends what waits, in its order, while new entries stand behind it; first what is urgent. A channel waits while its next entry is over quota. */
  async replay(): Promise<void> {
    const { store, isLive, isTextUsedUp, logger, clock } = this.#o
    this.#isDueAgain = true
    if (this.#isReplaying) return
    this.#isReplaying = true
    try {
      while (isLive()) {
        if (this.#o.hourBytes() === null) this.#flooding.clear()
        else await this.#findFlooding()
        // Another line has come, or another entry, or somebody has signed in again.
        if (this.#isDueAgain) this.#pass = newPass(true)
        this.#isDueAgain = false
        const pass = this.#pass
        // The others go in the next hour.
        if (!pass.isUrgent && isTextUsedUp()) break
        const startedAt = clock.monotonic()
        const rows = await store.ask('waiting', { ...pass, limit: this.#atOnce })
        // The next line would begin with these, before it has shown whose it is.
        if (!isLive()) break
        if (rows.length === 0 && pass.isUrgent) this.#pass = newPass(false)
        else if (rows.length === 0 && !this.#isDueAgain) break
        const answers = await Promise.all(this.#sayNext(rows, pass))
        await this.decide(answers.filter((answer) => answer !== null))
        if (answers.length === this.#atOnce) this.#learn(clock.monotonic() - startedAt)
      }
    } catch (error) {
      // The thread has ended, or is started again; the entries are on the disk.
      logger.debug({ err: error }, 'queued entries will be sent to the core later')
    } finally {
      this.#isReplaying = false
    }
  }

  /** Reads the whole outbox, so only while an author is over quota. */
  async #findFlooding(): Promise<void> {
    const { store, hourBytes } = this.#o
    const others = () => [...this.#counts.keys()].filter((no) => !this.#flooding.has(no))
    if (others().every((no) => this.#hasQuota(no, false))) return
    const above = await store.ask('peopleAbove', hourBytes() ?? Number.MAX_SAFE_INTEGER)
    for (const no of others().filter((no) => above.includes(no))) {
      this.#flooding.add(no)
      this.#isDueAgain = true
    }
  }

  /** Says as many of these as may go now, and moves the pass on. */
  #sayNext(rows: readonly QueuedWrite[], pass: Pass): Promise<Answer | null>[] {
    const { shares, hourBytes, clock } = this.#o
    const { people, channels } = pass.skipped
    const now = clock.monotonic()
    const answers: Promise<Answer | null>[] = []
    let room = aheadOfOthersBytes
    for (const row of rows) {
      const { n, personNo, channelNo } = row
      if (room <= 0) break
      pass.after = n
      if (this.#muted.has(personNo) || (this.#putOff.get(n) ?? 0) > now) continue
      if (people.includes(personNo) || channels.includes(channelNo)) continue
      const quota = this.#quotaOf(row)
      if (quota === null) {
        if (this.#flooding.has(personNo)) people.push(personNo)
        else channels.push(channelNo)
        continue
      }
      const [entry, waited] = [parseOperation(row.command), waitedOf(row)]
      if (hourBytes() !== null) {
        shares.takes(personNo, quota === 'urgent', bytesOf(entry, waited))
        room -= roomOf(entry)
      }
      answers.push(this.#sayAgain(row, entry, waited))
    }
    return answers
  }

  /**
   * The author's quota that an entry counts against; null: it must wait. Another author's urgent entry takes it along even over
   * quota, so that no urgent entry waits for somebody else's quota.
   */
  #quotaOf({ personNo, urgentBy }: QueuedWrite): 'urgent' | 'normal' | null {
    if (urgentBy === undefined) return this.#hasQuota(personNo, false) ? 'normal' : null
    if (urgentBy.includes(personNo) && this.#hasQuota(personNo, true)) return 'urgent'
    const authors = this.#flooding.has(personNo) ? urgentBy.filter((no) => no === personNo) : urgentBy
    const maySend = (no: number) =>
      this.#hasQuota(no, true) || (!this.#o.isTextUsedUp() && this.#hasQuota(no, false))
    return authors.some(maySend) ? 'normal' : null
  }

  #hasQuota(personNo: number, isUrgent: boolean): boolean {
    return this.#o.shares.refusal(personNo, isUrgent) === null
  }

  #learn(tookMs: number): void {
    const factor = Math.min(2, Math.max(0.5, answeredMs / Math.max(1, tookMs)))
    this.#atOnce = Math.round(Math.min(most, Math.max(fewest, this.#atOnce * factor)))
  }

  /**
   * Home has answered, each answer under the number of its entry; those that it has decided about wait no more.
   * @returns how many it has refused
   */
  async decide(answers: readonly Answer[]): Promise<number> {
    const { store, tell, clock, logger } = this.#o
    const decided = new Map(
      answers.filter((answer) => !isUndecided(answer)).map((answer) => [answer[0], answer]),
    )
    const unknown = answers.filter((answer) => answer[2] === unknownWriter).map(([n]) => n)
    const unreturned = unknown.length === 0 ? 0 : await store.ask('unreturned', unknown)
    if (unreturned > 0) logger.error(unreturnedText(unreturned))
    const effects: Effect[] = []
    for (const { n, personNo, channelNo, command, at } of await store.ask('answered', [...decided.keys()])) {
      this.#count(personNo, channelNo, -1)
      this.#putOff.delete(n)
      const answer = decided.get(n)
      if (answer === undefined) continue
      const entry = pendingOf(parseOperation(command), at)
      if (isRefusal(answer)) effects.push({ e: 'refused', entry, code: answer[1], message: answer[2] })
      else effects.push({ e: 'stored', entry, seq: seqOf(answer[1] as number | Stored), at: answer[2] })
    }
    if (effects.length > 0) tell(effects, clock.now())
    return effects.filter(({ e }) => e === 'refused').length
  }

  /** The answer under the number of the entry; null: the line was cut before. */
  #sayAgain({ n, personNo }: QueuedWrite, entry: Operation, waited: Waited): Promise<Answer | null> {
    return new Promise((resolve) => {
      this.#o.say(entry, waited, (answer) => {
        if (answer === null) return resolve(null)
        if (isMute(answer)) this.#muted.add(personNo)
        const waitMs = putOffMs(answer)
        if (waitMs !== null) this.#putOff.set(n, this.#o.clock.monotonic() + waitMs)
        const [, ...said] = answer
        resolve([n, ...said] as Answer)
      })
    })
  }

  async #withdraw(deletion: Operation): Promise<void> {
    const cancelled = await this.#o.store.ask('withdraw', deletion)
    await this.decide(cancelled.map((n) => [n, 'conflict', withdrawnText, null]))
  }

  #count(personNo: number, channelNo: number, more: number): void {
    const own = this.#counts.get(personNo) ?? new Map<number, number>()
    const entries = (own.get(channelNo) ?? 0) + more
    if (entries > 0) own.set(channelNo, entries)
    else own.delete(channelNo)
    this.#counts.set(personNo, own)
    if (own.size > 0) return
    this.#counts.delete(personNo)
    this.#flooding.delete(personNo)
  }
}

export const failureOf = (error: unknown): [code: 'disk-full' | 'internal', message: string] => [
  error instanceof HoldfastError && error.code === 'disk-full' ? 'disk-full' : 'internal',
  (error as Error).message,
]

const seqOf = (stored: number | Stored): number => (typeof stored === 'number' ? stored : stored.seq)

const pendingOf = (operation: Operation, at: number): PendingEffect => ({ ...operation, e: 'pending', at })
