import { HoldfastError } from '@holdfast/api/contract/errors'
import { entryKinds, priorities } from '@holdfast/api/contract/names'
import type { Clock } from '../../platform/clock.ts'
import type { Logger } from '../../platform/logger.ts'
import type { ThreadCalls } from '../../platform/thread-calls.ts'
import type { Stored } from '../../state/apply/entries.ts'
import {
  commandTypes,
  type DeleteCommand,
  type EditCommand,
  type MessageCommand,
} from '../../state/commands.ts'
import type { Effect, PendingEffect } from '../../state/effects.ts'
import type { Settle } from '../log.ts'
import { aheadOfOthersBytes, bytesOf, type EntryShares, roomOf } from './entry-shares.ts'
import type { FollowCalls } from './follow-calls.ts'
import type { Kept, Signed, WaitingEntry } from './outbox.ts'
import {
  type Answer,
  isMute,
  isRefusal,
  isUndecided,
  putOffMs,
  unknownWriter,
  type Voice,
  type Writer,
} from './protocol.ts'
import { unreturnedText } from './unreturned.ts'

/** Entries that are at home without an answer: as many as it answers in about this time, so that urgent ones are soon the next. */
const answeredMs = 500
const fewest = 20
const most = 500

export type Written = MessageCommand | EditCommand | DeleteCommand
/** Gets the answer of home; null: the line was cut before. */
export type Answered = (answer: Answer | null) => void

/** What goes home with an entry that has waited. */
export type Waited = [at: number, proof: string | null, writer: Writer | null]
export const waitedOf = ({ at, proof, writer }: WaitingEntry): Waited => [
  at,
  proof,
  JSON.parse(writer ?? 'null'),
]

/** An entry whose sender has no answer yet; `at` is when it was written. */
export interface Unanswered {
  entry: Written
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
  /** Of whom it may have left something behind, as when they were over their share: nothing later of theirs goes in this pass. */
  except: number[]
}
const newPass = (isUrgent: boolean): Pass => ({ isUrgent, after: 0, except: [] })

export interface WaitingEntriesOptions {
  store: Pick<ThreadCalls<FollowCalls>, 'ask'>
  clock: Clock
  logger: Logger
  /** Something could not be kept. */
  onFailure: (code: 'disk-full' | 'internal', message: string) => void
  isLive: () => boolean
  shares: EntryShares
  /** Whether the line has a bound for an hour. */
  isBounded: () => boolean
  /** The line has carried what it may in an hour: only urgent ones go home. */
  isTextUsedUp: () => boolean
  /** What proves who speaks. */
  voicesOf: (personNo: number) => readonly Voice[]
  say: (entry: Written, waited: Waited, answered: Answered) => void
  tell: (effects: Effect[], at: number) => void
}

/** What was written here and has not come home: kept on the disk, and sent in its order when the line is back. */
export class WaitingEntries {
  readonly #o: WaitingEntriesOptions
  /** How many there are, by the number of who wrote them. */
  readonly #counts = new Map<number, number>()
  /** Of whom home does not know that they were here: what they wrote waits until they sign in again. */
  readonly #muted = new Set<number>()
  /** Entries that home has put off, by number: until when, on the monotonic clock. */
  readonly #putOff = new Map<number, number>()
  #toKeep: Unanswered[] = []
  #pass = newPass(true)
  #isReplaying = false
  #isDueAgain = false
  #atOnce = 100

  constructor(options: WaitingEntriesOptions) {
    this.#o = options
  }

  /** So many more are in the outbox. */
  found(counts: readonly [personNo: number, entries: number][]): void {
    for (const [personNo, entries] of counts) this.#count(personNo, entries)
  }

  get total(): number {
    return [...this.#counts.values()].reduce((sum, entries) => sum + entries, 0)
  }

  has(personNo: number): boolean {
    return this.#counts.has(personNo)
  }

  /** Numbers of the entries that nothing waits for. */
  get putOff(): number[] {
    return [...this.#putOff.keys()]
  }

  /** The newest ones of all people, in their order. */
  async newest(): Promise<PendingEffect[]> {
    const rows = await this.#o.store.ask('unstored', most).catch(() => [])
    return rows.map(({ command, at }) => pendingOf(JSON.parse(command) as Written, at))
  }

  cut(): void {
    this.#muted.clear()
    this.#putOff.clear()
  }

  signedIn(personNo: number): void {
    if (!this.#muted.delete(personNo)) return
    this.#leaveToNextPass(personNo)
    void this.replay()
  }

  /** Entries of a person may go now that this pass has gone by: their later ones must not go first. */
  #leaveToNextPass(personNo: number): void {
    const { after, except } = this.#pass
    if (after > 0 && !except.includes(personNo)) except.push(personNo)
  }

  async sign(signed: Signed): Promise<void> {
    await this.#o.store.ask('sign', signed).catch(() => {})
    this.signedIn(signed.personNo)
  }

  /** One flush to the disk for what came in the same turn; then its senders are told that it is kept. */
  keep(written: Unanswered): void {
    this.#count(written.entry[2], 1)
    this.#toKeep.push(written)
    if (this.#toKeep.length === 1) setImmediate(() => void this.#keepAll())
  }

  async #keepAll(): Promise<void> {
    const { store, clock, voicesOf, tell, isLive, onFailure } = this.#o
    const all = this.#toKeep
    this.#toKeep = []
    const entries = all.map(({ entry, at, sessionId }) => ({
      personNo: entry[2],
      channelNo: entry[1],
      clientId: entry[3],
      command: JSON.stringify(entry),
      isUrgent: isUrgent(entry),
      at,
      sessionId,
    }))
    const people = new Set(all.map(({ entry }) => entry[2]))
    let kept: Kept[]
    try {
      kept = await store.ask('keep', { entries, voices: [...people].flatMap(voicesOf) })
    } catch (error) {
      onFailure(...failureOf(error))
      for (const { entry, at, settle } of all) {
        this.#count(entry[2], -1)
        settle(error as HoldfastError, null, at)
      }
      return
    }
    for (const [i, { entry, at, settle }] of all.entries()) {
      const each = kept[i]
      if (this.#pass.isUrgent && isUrgent(entry)) this.#leaveToNextPass(entry[2])
      if (each !== 'new') this.#count(entry[2], -1)
      if (typeof each === 'object') settle(null, { seq: each.seq, duplicate: true }, each.at)
      else settle(null, { seq: 0, pending: pendingOf(entry, at) }, at)
    }
    tell(
      all.filter((_, i) => kept[i] === 'new').map(({ entry, at }) => pendingOf(entry, at)),
      clock.now(),
    )
    // Who is over their share must not make everybody's pass begin again and again.
    if (isLive() && all.some(({ entry }) => this.#hasShare(entry))) void this.replay()
  }

  #hasShare(entry: Written): boolean {
    const { shares } = this.#o
    return (
      shares.refusal(entry[2], false) === null || (isUrgent(entry) && shares.refusal(entry[2], true) === null)
    )
  }

  /** Sends what waits, in its order, while new entries stand behind it; first what is urgent. Who is over their share is passed. */
  async replay(): Promise<void> {
    const { store, isLive, isTextUsedUp, logger, clock } = this.#o
    this.#isDueAgain = true
    if (this.#isReplaying) return
    this.#isReplaying = true
    try {
      while (isLive()) {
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
      logger.debug({ err: error }, 'what waits for home is sent later')
    } finally {
      this.#isReplaying = false
    }
  }

  /** Says as many of these as may go now, and moves the pass on. */
  #sayNext(rows: readonly WaitingEntry[], pass: Pass): Promise<Answer | null>[] {
    const { shares, isBounded, clock } = this.#o
    const now = clock.monotonic()
    const answers: Promise<Answer | null>[] = []
    let room = aheadOfOthersBytes
    for (const row of rows) {
      const { n, personNo } = row
      if (room <= 0) break
      pass.after = n
      if (this.#muted.has(personNo) || (this.#putOff.get(n) ?? 0) > now || pass.except.includes(personNo))
        continue
      if (shares.refusal(personNo, pass.isUrgent) !== null) {
        pass.except.push(personNo)
        continue
      }
      const [entry, waited] = [JSON.parse(row.command) as Written, waitedOf(row)]
      if (isBounded()) {
        shares.takes(personNo, pass.isUrgent, bytesOf(entry, waited))
        room -= roomOf(entry)
      }
      answers.push(this.#sayAgain(row, entry, waited))
    }
    return answers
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
    for (const { n, personNo, command, at } of await store.ask('answered', [...decided.keys()])) {
      this.#count(personNo, -1)
      this.#putOff.delete(n)
      const answer = decided.get(n)
      if (answer === undefined) continue
      const entry = pendingOf(JSON.parse(command) as Written, at)
      if (isRefusal(answer)) effects.push({ e: 'refused', entry, code: answer[1], message: answer[2] })
      else effects.push({ e: 'stored', entry, seq: seqOf(answer[1] as number | Stored), at: answer[2] })
    }
    if (effects.length > 0) tell(effects, clock.now())
    return effects.filter(({ e }) => e === 'refused').length
  }

  /** The answer under the number of the entry; null: the line was cut before. */
  #sayAgain({ n, personNo }: WaitingEntry, entry: Written, waited: Waited): Promise<Answer | null> {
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

  #count(personNo: number, more: number): void {
    const entries = (this.#counts.get(personNo) ?? 0) + more
    if (entries > 0) this.#counts.set(personNo, entries)
    else this.#counts.delete(personNo)
  }
}

const urgent = priorities.indexOf('urgent')
export const isUrgent = (entry: Written): boolean => entry[0] === commandTypes.message && entry[5] === urgent

/** Sequence of the entry that one changes or answers; null: none. */
export const targetOf = (entry: Written): number | null =>
  (entry[0] === commandTypes.message ? entry[6] : entry[4]) ?? null

export const failureOf = (error: unknown): [code: 'disk-full' | 'internal', message: string] => [
  error instanceof HoldfastError && error.code === 'disk-full' ? 'disk-full' : 'internal',
  (error as Error).message,
]

const seqOf = (stored: number | Stored): number => (typeof stored === 'number' ? stored : stored.seq)

function pendingOf(entry: Written, at: number): PendingEffect {
  const [type, channelNo, personNo, clientId] = entry
  const about = { e: 'pending', channelNo, personNo, clientId, at, kind: entryKinds[type] } as const
  if (entry[0] === commandTypes.message)
    return { ...about, body: entry[4], priority: entry[5], target: entry[6] }
  return { ...about, body: entry[0] === commandTypes.edit ? entry[5] : '', priority: 0, target: entry[4] }
}
