import { HoldfastError } from '@holdfast/api/contract/errors'
import { ruleOf } from '@holdfast/api/contract/operations'
import { withdrawnText } from '@holdfast/api/contract/protocol'
import type { Settle } from '../../log/log.ts'
import type { Clock } from '../../platform/clock.ts'
import type { Logger } from '../../platform/logger.ts'
import type { ThreadCalls } from '../../platform/thread-calls.ts'
import { isAlarmResponse } from '../../state/alarms/alarm-access.ts'
import type { Stored } from '../../state/apply/entries.ts'
import type { Effect, PendingEffect } from '../../state/effects.ts'
import {
  encodeOperation,
  isUrgent,
  type Operation,
  operationText,
  parseOperation,
} from '../../state/operations/codec.ts'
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
import type { Attachments } from './attachments.ts'
import type { Batch, BatchRow, Kept, QueuedCount, QueuedWrite, Signed, Skipped } from './outbox.ts'
import { unreturnedText } from './undelivered-file.ts'

/** Entries that are at the core without an answer: as many as it answers in about this time, so that urgent ones are soon the next. */
const answeredMs = 500
const fewest = 20
const most = 500

/** Gets the answer of the core; null: the link went down before. */
export type Answered = (answer: Answer | null) => void

/** What goes to the core with an entry that has waited. */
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

/** Each user's quota of the link, by person number. Urgent entries neither wait for it nor count against it. */
export interface WriteQuota {
  /** Null: the user is within their quota. */
  refusal(personNo: number): HoldfastError | null
  charge(personNo: number, bytes: number): void
}

/** Entries that wait for their files or their target, the channels that wait for an upload, and the authors who are over quota. */
type Held = Omit<Skipped, 'people'>
const nothingHeld = (): Held => ({ entries: [], channels: [], overQuota: [] })

export interface QueuedWritesOptions {
  store: Pick<ThreadCalls<EdgeThreadCalls>, 'ask'>
  clock: Clock
  logger: Logger
  /** Something could not be kept. */
  onFailure: (code: 'disk-full' | 'internal', message: string) => void
  isLive: () => boolean
  quota: Pick<WriteQuota, 'refusal'>
  /** The link has reached its hourly text cap, so only urgent entries are forwarded. */
  isTextUsedUp: () => boolean
  /** What proves who speaks. */
  voicesOf: (personNo: number) => readonly SessionProof[]
  say: (entry: Operation, waited: Waited, answered: Answered) => void
  tell: (effects: Effect[], at: number) => void
  attachments?: () => Attachments | null
}

/** What was written here and has not come to the core: kept on the disk, and sent in its order when the link is back. */
export class QueuedWrites {
  readonly #o: QueuedWritesOptions
  /** Queued entries by author number, then by channel number. */
  readonly #counts = new Map<number, Map<number, number>>()
  /** Of whom the core does not know that they were here: what they wrote waits until they sign in again. */
  readonly #muted = new Set<number>()
  /** Entries that the core has put off, by number: until when, on the monotonic clock. */
  readonly #putOff = new Map<number, number>()
  #toKeep: (Unanswered & Pick<Writer, 'splitFrom'>)[] = []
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
  precedes(entry: Operation): boolean {
    const { channelNo, personNo } = entry
    if (this.has(personNo) || this.#o.attachments?.()?.needsLink(entry)) return true
    // It may refer to a queued alarm or edit of any author.
    const mayDepend =
      entry.queued !== undefined ||
      isAlarmResponse(entry.name) ||
      ['endSilence', 'releaseDuty'].includes(entry.name)
    for (const [no, channels] of this.#counts)
      if (channels.has(channelNo) && (mayDepend || (!this.#muted.has(no) && this.#hasQuota(no)))) return true
    return false
  }

  /** Numbers of the entries that nothing waits for. */
  get putOff(): number[] {
    return [...this.#putOff.keys()]
  }

  /** The newest ones of all people, in their order. */
  async newest(limit = most): Promise<PendingEffect[]> {
    const rows = await this.#o.store.ask('unstored', limit).catch(() => [])
    return rows.map(({ command, at }) => this.#pendingOf(parseOperation(command), at))
  }

  cut(): void {
    this.#muted.clear()
    this.#putOff.clear()
  }

  signedIn(personNo: number): void {
    if (this.#muted.delete(personNo)) void this.replay()
  }

  async sign(signed: Signed): Promise<void> {
    await this.#o.store.ask('sign', signed).catch(() => {})
    this.signedIn(signed.personNo)
  }

  /** One flush to the disk for what came in the same turn; then its senders are told that it is kept. */
  keep(written: Unanswered): void {
    const { entry } = written
    if (this.#toKeep.length === 0) setImmediate(() => void this.#keepAll())
    const parts = this.#o.attachments?.()?.split(entry)
    this.#count(entry.personNo, entry.channelNo, parts?.length ?? 1)
    if (!parts) return void this.#toKeep.push(written)
    const [text, files] = parts
    const shared = { ...written, splitFrom: encodeOperation(entry) }
    // Both are stored in 1 transaction, so the answer for the text covers the files.
    this.#toKeep.push({ ...shared, entry: text }, { ...shared, entry: files, settle: () => {} })
  }

  async #keepAll(): Promise<void> {
    const { store, clock, voicesOf, tell, isLive, onFailure } = this.#o
    const all = this.#toKeep
    this.#toKeep = []
    const entries = all.map(({ entry, at, sessionId, splitFrom }) => ({
      personNo: entry.personNo,
      channelNo: entry.channelNo,
      clientId: entry.clientId,
      command: operationText(entry),
      isUrgent: isUrgent(entry),
      at,
      sessionId,
      splitFrom,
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
      if (each !== 'new') this.#count(entry.personNo, entry.channelNo, -1)
      if (typeof each !== 'object') settle(null, { seq: 0, pending: this.#pendingOf(entry, at) }, at)
      else if ('refused' in each) settle(new HoldfastError('conflict', each.refused), null, at)
      else settle(null, { seq: each.seq, duplicate: true }, each.at)
    }
    tell(
      all.filter((_, i) => kept[i] === 'new').map(({ entry, at }) => this.#pendingOf(entry, at)),
      clock.now(),
    )
    for (const { entry } of all)
      if (ruleOf(entry.name).withdraws)
        await this.#withdraw(entry).catch((error) => onFailure(...failureOf(error)))
    // An author over quota must not cause a scan of the outbox with every write.
    const mayLeave = ({ entry }: Unanswered) =>
      isUrgent(entry) || ruleOf(entry.name).revises || this.#hasQuota(entry.personNo)
    if (isLive() && all.some(mayLeave)) void this.replay()
  }

  /** Forwards the queued entries in order, urgent ones first. Other authors overtake an author who is over quota. */
  async replay(): Promise<void> {
    // The entries are on the disk. The job `outbox-replay` retries, and reports a lasting failure.
    await this.drain().catch(() => {})
  }

  async drain(): Promise<void> {
    const { store, isLive, isTextUsedUp, clock } = this.#o
    this.#isDueAgain = true
    if (this.#isReplaying) return
    this.#isReplaying = true
    let held = nothingHeld()
    try {
      while (isLive()) {
        const overQuota = held.overQuota.filter((personNo) => !this.#hasQuota(personNo))
        if (this.#isDueAgain || overQuota.length < held.overQuota.length)
          held = { ...nothingHeld(), overQuota }
        this.#isDueAgain = false
        const startedAt = clock.monotonic()
        const batch = await store.ask('nextBatch', { limit: this.#atOnce, skipped: this.#skipped(held) })
        // The next link would start with these entries, before it is authenticated.
        if (!isLive()) break
        const rows = batch.isUrgent || !isTextUsedUp() ? batch.rows : []
        if (rows.length === 0 && !this.#isDueAgain) break
        const answers = await this.#forwardBatch({ ...batch, rows }, held)
        await this.decide(answers)
        if (answers.length === this.#atOnce) this.#learn(clock.monotonic() - startedAt)
      }
    } finally {
      this.#isReplaying = false
    }
  }

  #skipped(held: Held): Skipped {
    const now = this.#o.clock.monotonic()
    const putOff = this.putOff.filter((n) => this.#putOff.get(n)! > now)
    return { ...held, people: [...this.#muted], entries: [...putOff, ...held.entries] }
  }

  /** Adds the entries that must wait to `held`. @returns the core's final answers */
  async #forwardBatch({ rows, isUrgent: isUrgentBatch }: Batch, held: Held): Promise<Answer[]> {
    const sent = new Map<number, Promise<Answer | null>>()
    for (const row of rows) {
      const { n, personNo, channelNo, isExempt } = row
      if (!isUrgentBatch && held.channels.includes(channelNo)) continue
      if (!isExempt && held.overQuota.includes(personNo)) continue
      const targetNo = prerequisiteOf(row)
      if (!isExempt && !this.#hasQuota(personNo)) held.overQuota.push(personNo)
      else if (targetNo !== null && !sent.has(targetNo)) held.entries.push(n)
      else {
        const answer = this.#forward(row, held, isUrgentBatch)
        if (answer !== null) sent.set(n, answer)
      }
    }
    const decided = new Map<number, Answer>()
    for (const row of rows) {
      const answer = await sent.get(row.n)
      if (answer == null || isUndecided(answer)) continue
      // The core lacks a target that it has postponed, so this refusal is not final.
      const targetNo = isRefusal(answer) && answer[1] === 'not-found' ? prerequisiteOf(row) : null
      if (targetNo === null || decided.has(targetNo)) decided.set(row.n, answer)
    }
    return [...decided.values()]
  }

  #hasQuota(personNo: number): boolean {
    return this.#o.quota.refusal(personNo) === null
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
      const entry = this.#pendingOf(parseOperation(command), at)
      if (isRefusal(answer))
        effects.push({ e: 'refused', entry, code: answer[1], message: answer[4] ?? answer[2] })
      else effects.push({ e: 'stored', entry, seq: seqOf(answer[1] as number | Stored), at: answer[2] })
    }
    if (effects.length > 0) tell(effects, clock.now())
    return effects.filter(({ e }) => e === 'refused').length
  }

  /** The core's answer under the entry's number; null if the link failed. No promise: the entry waits for its files. */
  #forward(row: QueuedWrite, held: Held, isUrgentBatch: boolean): Promise<Answer | null> | null {
    const { n, personNo } = row
    const [entry, waited] = [parseOperation(row.command), waitedOf(row)]
    const readiness = this.#o.attachments?.()?.readiness(entry, waited) ?? {}
    if (typeof readiness === 'string') {
      // A blocking entry is skipped only through its channel, so it blocks again if a provisional channel is renumbered.
      if (readiness === 'blocks') held.channels.push(row.channelNo)
      if (readiness === 'waits' || isUrgentBatch) held.entries.push(n)
      return null
    }
    if (readiness.refusal !== undefined && waited[2] !== null) waited[2].refusal = readiness.refusal
    return new Promise((resolve) => {
      this.#o.say(entry, waited, (answer) => {
        if (answer === null) return resolve(null)
        if (isMute(answer)) this.#muted.add(personNo)
        const waitMs = putOffMs(answer)
        if (waitMs !== null) this.#putOff.set(n, this.#o.clock.monotonic() + waitMs)
        const [, ...forwarded] = answer
        resolve([n, ...forwarded] as Answer)
      })
    })
  }

  async #withdraw(deletion: Operation): Promise<void> {
    const cancelled = await this.#o.store.ask('withdraw', deletion)
    await this.decide(cancelled.map((n) => [n, 'conflict', withdrawnText, null]))
  }

  #pendingOf(operation: Operation, at: number): PendingEffect {
    const views = operation.files && this.#o.attachments?.()?.views(operation)
    // The readers of a forward must not learn the channel of its original.
    const { forward, ...data } = operation.data ?? {}
    return { ...operation, e: 'pending', at, ...(forward !== undefined && { data }), ...(views && { views }) }
  }

  #count(personNo: number, channelNo: number, more: number): void {
    const own = this.#counts.get(personNo) ?? new Map<number, number>()
    const entries = (own.get(channelNo) ?? 0) + more
    if (entries > 0) own.set(channelNo, entries)
    else own.delete(channelNo)
    if (own.size > 0) this.#counts.set(personNo, own)
    else this.#counts.delete(personNo)
  }
}

/** The queued entry that must reach the core first. An urgent reply has none: it becomes an ordinary message if it arrives earlier. */
function prerequisiteOf({ n, targetNo, command }: BatchRow): number | null {
  if (targetNo === undefined || targetNo >= n) return null
  const entry = parseOperation(command)
  return entry.name === 'send' && isUrgent(entry) ? null : targetNo
}

export const failureOf = (error: unknown): [code: 'disk-full' | 'internal', message: string] => [
  error instanceof HoldfastError && error.code === 'disk-full' ? 'disk-full' : 'internal',
  (error as Error).message,
]

const seqOf = (stored: number | Stored): number => (typeof stored === 'number' ? stored : stored.seq)
