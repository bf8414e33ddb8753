import { setImmediate as nextTurn } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { HoldfastError, TextError } from '@holdfast/api/contract/errors'
import { foldKey } from '@holdfast/api/contract/key-case'
import { joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { Standing } from '../../../../data/standing.ts'
import { readOnlyAdvice } from '../../../../log/etcd/why-read-only.ts'
import type { Clock } from '../../../../platform/clock.ts'
import { errorText } from '../../../../platform/texts.ts'
import { unknownChannelValue } from '../../../../state/concealed-names.ts'
import type { Directory, PersonRecord } from '../../../../state/directory.ts'
import type { Budgets } from '../../../messaging/budgets/budgets.ts'
import type { Enclosure, SpooledAlarm } from '../alarm.ts'
import { attachmentsLater } from '../alarm-files.ts'
import { type AlarmPoster, type Delivery, isTemporary } from '../alarm-poster.ts'
import type { Drops } from '../drops.ts'
import { historyLimits } from '../history/entry.ts'
import { expendable, type Lane, type Spool, type Waiting } from './spool.ts'

const dispatchLimits = {
  retryMs: 1000,
  /** A sender gets its confirmation from the spool after this time, before its own timeout. */
  confirmAfterMs: 3000,
  /** A device with more waiting alarms yields to the other devices at its address. */
  shortLane: 50,
  /** A program's rate limit is that of this many devices, because a sender can invent host names. */
  devicesPerProgram: 10,
  /** More channel names could push the remedy out of an alert. */
  namesPerAlert: 2,
} as const

export interface DispatcherOptions {
  spool: Spool
  poster: Pick<AlarmPoster, 'appliedSeqs' | 'channelsOf' | 'isRepeat' | 'post' | 'routeOf'>
  directory: Pick<Directory, 'people'>
  standing: Pick<Standing, 'isRemoved'>
  hasToken: (programId: string) => boolean
  budgets: Pick<Budgets, 'waitMs' | 'spend' | 'note'>
  drops: Pick<Drops, 'add'>
  clock: Clock
  sleep: (ms: number) => Promise<void>
}

/** Posts the spooled alarms of each device in order and within its rate limit, and retries until they are stored. */
export class Dispatcher {
  readonly #o: DispatcherOptions
  /** By source. */
  readonly #workers = new Map<string, Promise<void>>()
  readonly #wakers = new Map<string, () => void>()
  readonly #unconfirmed = new Map<Waiting, PromiseWithResolvers<boolean>>()
  #state: 'running' | 'draining' | 'stopped' = 'running'

  constructor(options: DispatcherOptions) {
    this.#o = options
  }

  start(): void {
    for (const { source } of this.#o.spool.lanes()) this.#wake(source)
  }

  /** Posts the alarms that need not wait, until `deadline` resolves. The others stay in the spool. */
  async stop(deadline: Promise<unknown>): Promise<void> {
    this.#state = 'draining'
    for (const wake of this.#wakers.values()) wake()
    await Promise.race([Promise.all(this.#workers.values()), deadline])
    this.#state = 'stopped'
    // The next start posts them from the spool.
    for (const entry of this.#unconfirmed.keys()) this.#confirm(entry)
  }

  /**
   * @param failure the error of an attempt that was just made, so that the next one waits
   * @returns whether the alarm is stored, or is delayed and on disk
   */
  async add(
    alarm: SpooledAlarm,
    enclosure: Enclosure | null,
    canRefuse = false,
    failure?: unknown,
  ): Promise<boolean> {
    const { spool, drops, poster } = this.#o
    // The spool belongs to the next start. The sender is told to retry.
    if (this.#state === 'stopped' && canRefuse) return false
    const last = spool.laneFor(alarm)?.waiting.at(-1)
    if (
      last &&
      alarm.run === 'continues' &&
      isIdentical(last.alarm, alarm) &&
      !followsPause(last.alarm, alarm)
    ) {
      drops.add(alarm, 'repeat', alarm.device)
      spool.save(Object.assign(last.alarm, { repeatedAt: alarm.at }))
      return await (this.#unconfirmed.get(last)?.promise ?? this.#isOnDisk(last))
    }
    const position = alarm.kind === 'all-clear' && { appliedSeqs: poster.appliedSeqs(alarm) }
    const entry = spool.add({ ...alarm, ...position }, enclosure)
    const confirmation = Promise.withResolvers<boolean>()
    this.#unconfirmed.set(entry, confirmation)
    for (let full = spool.overfullLane(entry.lane); full; full = spool.overfullLane(entry.lane)) {
      const isRefused = canRefuse && full === entry.lane && this.#unconfirmed.has(entry)
      const dropped = isRefused ? [entry] : expendable(full)
      if (dropped.length === 0) break
      for (const each of dropped) this.#drop(each, msg`The spool is full.`)
    }
    if (failure !== undefined) this.#hold(entry, failure)
    entry.isRetry = entry.lane.retryAt > 0
    if (entry.isRetry) this.#confirm(entry)
    this.#wake(entry.lane.source)
    return await confirmation.promise
  }

  /** Tries the waiting alarms of a request's lane now. @throws the reason why some still wait */
  async flush(alarm: SpooledAlarm): Promise<void> {
    const lane = this.#o.spool.laneFor(alarm)
    const last = lane?.waiting.at(-1)
    if (lane === undefined || last === undefined) return
    const confirmation = this.#unconfirmed.get(last) ?? Promise.withResolvers<boolean>()
    this.#unconfirmed.set(last, confirmation)
    lane.retryAt = 0
    this.#wake(lane.source)
    if (this.#state === 'running') await confirmation.promise
    if (lane.waiting.length > 0)
      throw (
        lane.error ??
        new HoldfastError('busy', msg`Earlier alarms of this sender are still waiting. Try again.`)
      )
  }

  confirmOverdue(): void {
    const before = this.#o.clock.monotonic() - dispatchLimits.confirmAfterMs
    for (const entry of this.#unconfirmed.keys()) if (entry.receivedAt <= before) this.#confirm(entry)
  }

  #wake(source: string): void {
    if (!this.#workers.has(source)) this.#workers.set(source, this.#work(source))
    else this.#wakers.get(source)?.()
  }

  async #work(source: string): Promise<void> {
    const { spool, clock, sleep } = this.#o
    // Alarms that arrived together are spooled before the first is examined.
    await sleep(0)
    for (let lanes = spool.lanes(source); lanes.length > 0; lanes = spool.lanes(source)) {
      const now = clock.monotonic()
      const waits = lanes.map((lane) =>
        Math.max(0, lane.retryAt - now, lane.round ? this.#rateWaitMs(lane) : 0),
      )
      const [lane] = lanes.filter((_, index) => waits[index] === 0).sort(byTurn)
      if (this.#state === 'stopped' || (this.#state === 'draining' && lane === undefined)) break
      // Repeats and drops involve no I/O, so a long run of them would block the main thread.
      if (lane !== undefined) await Promise.all([this.#attempt(nextOf(lane)), nextTurn()])
      else
        await new Promise<void>((resolve) => {
          this.#wakers.set(source, resolve)
          void sleep(waits.reduce((a, b) => Math.min(a, b))).then(resolve)
        })
    }
    this.#wakers.delete(source)
    this.#workers.delete(source)
  }

  async #attempt(entry: Waiting): Promise<void> {
    const { poster, directory, hasToken } = this.#o
    const { alarm, lane } = entry
    const program = directory.people.get(alarm.programId)
    // A client's message is checked when it is posted, because a refusal returns it to its sender.
    if (program === undefined || (program.status !== 'active' && !alarm.client))
      return this.#drop(entry, msg`The program is suspended.`)
    const delivery = this.#deliveryOf(entry, program)
    const { channels, unreplicated } = poster.routeOf(delivery.alarm)
    const skipped = unreplicatedCause(unreplicated)
    if (channels.length === 0 && !alarm.client)
      return this.#drop(
        entry,
        skipped ?? msg`The program has no assigned channel at this node, or only archived ones.`,
      )
    // A request was authenticated and counted when it arrived.
    const isFromDevice = alarm.request === undefined
    if (isFromDevice && !hasToken(program.id))
      return this.#hold(entry, new TextError(msg`The program has no valid token. Rotate its token.`))
    try {
      lane.posting = entry
      if (isFromDevice && this.#rateWaitMs(lane) > 0 && !poster.isRepeat(delivery))
        return this.#throttle(entry)
      const { hasPosted, hasDeferredFiles } = await poster.post(delivery)
      if (hasPosted && isFromDevice) this.#spend(entry)
      // The sender still gets its confirmation: its retries would ring the other channels again, and block its later alarms.
      if (skipped !== null && alarm.kind !== 'attachments') this.#o.drops.add(alarm, 'not-stored', skipped)
      if (lane.round !== null) this.#skipCopies(entry)
      const enclosure = hasDeferredFiles ? await delivery.enclosure() : null
      if (this.#state === 'stopped') return
      if (enclosure !== null) await this.#addAttachments(attachmentsLater(alarm), enclosure)
      lane.retryAt = 0
      this.#finish(entry, true)
    } catch (error) {
      if (isTemporary(error)) this.#hold(entry, error)
      else this.#drop(entry, errorText(error))
    } finally {
      lane.posting = null
    }
  }

  /** Resolves when they are on disk, so that a crash after the mail's confirmation cannot lose them. */
  async #addAttachments(alarm: SpooledAlarm, enclosure: Enclosure): Promise<void> {
    void this.add(alarm, enclosure)
    const added = this.#o.spool.laneFor(alarm)?.waiting.at(-1)
    if (added) await this.#isOnDisk(added)
  }

  #throttle({ alarm, lane }: Waiting): void {
    this.#o.budgets.note('alarms', alarm.programId)
    lane.round ??= new Set()
    lane.obstacle = msg`The device exceeds its rate limit.`
  }

  #rateWaitMs(lane: Lane): number {
    const { budgets } = this.#o
    return Math.max(
      budgets.waitMs('alarms', lane.key),
      budgets.waitMs('alarms', headOf(lane).alarm.programId),
    )
  }

  #spend({ alarm, lane }: Waiting): void {
    this.#o.budgets.spend('alarms', lane.key)
    this.#o.budgets.spend('alarms', alarm.programId, 1 / dispatchLimits.devicesPerProgram)
    lane.round?.add(alarm.subject)
  }

  /** A flapping device must not build up a backlog. The latest copy stays, so that the last state is right. */
  #skipCopies({ alarm, lane }: Waiting): void {
    const copies = lane.waiting.filter((each) => each.alarm.no > alarm.no && isIdentical(each.alarm, alarm))
    const latest = copies.pop()
    if (latest === undefined || copies.length === 0) return
    this.#o.spool.save(Object.assign(latest.alarm, { run: 'begins' }))
    for (const copy of copies) {
      this.#o.drops.add(alarm, 'rate-limit', alarm.device)
      this.#finish(copy, true)
    }
  }

  #deliveryOf(entry: Waiting, program: PersonRecord): Delivery {
    const { spool } = this.#o
    const { alarm, lane, receivedAt, isRetry, isRestored } = entry
    return {
      alarm: { ...alarm, program, receivedAt, isRetry, isRestored },
      queue: () => lane.waiting.slice(lane.waiting.indexOf(entry)).map((each) => each.alarm),
      enclosure: () => spool.enclosureOf(entry),
      onStored: (channel) => {
        alarm.storedIn.push(channel)
        spool.save(alarm)
      },
    }
  }

  #hold({ lane }: Waiting, error: unknown): void {
    lane.error = error
    lane.obstacle = withoutChatAdvice(errorText(error))
    lane.retryAt = this.#o.clock.monotonic() + dispatchLimits.retryMs
    for (const each of lane.waiting) {
      each.isRetry = true
      this.#confirm(each)
    }
  }

  #drop(entry: Waiting, reason: NodeText): void {
    this.#o.drops.add(entry.alarm, 'not-stored', reason)
    this.#finish(entry, false)
  }

  #finish(entry: Waiting, isStored: boolean): void {
    this.#o.spool.remove(entry)
    this.#confirm(entry, isStored)
  }

  #confirm(entry: Waiting, isStored?: boolean): void {
    this.#unconfirmed.get(entry)?.resolve(isStored ?? this.#isOnDisk(entry))
    this.#unconfirmed.delete(entry)
  }

  async #isOnDisk({ written }: Waiting): Promise<boolean> {
    await written
    // A removed node never posts its spool, so the sender must retry at another node.
    return (await this.#o.spool.journal.isOnDisk()) && !this.#o.standing.isRemoved()
  }
}

function unreplicatedCause(channels: readonly string[]): NodeText | null {
  if (channels.length === 0) return null
  const names = channels.slice(0, dispatchLimits.namesPerAlert).map(unknownChannelValue)
  if (names.length < channels.length) names.push('…')
  return msg`It was not posted in ${joinTexts(names, ', ')}, which this edge node does not replicate. Point the device at a core node, or assign only replicated channels to its program.`
}

/** A read-only node's error ends with advice for chat users, which is wrong in an alert that outlasts the outage, and for a spooled message. */
export function withoutChatAdvice(text: NodeText): NodeText {
  const [cause, advice] = text.values ?? []
  return cause !== undefined && isDeepStrictEqual(advice, readOnlyAdvice) ? joinTexts([cause]) : text
}

const headOf = (lane: Lane) => lane.waiting[0] as Waiting
const isLong = (lane: Lane) => Number(lane.waiting.length > dispatchLimits.shortLane)
const byTurn = (a: Lane, b: Lane) => isLong(a) - isLong(b) || headOf(a).alarm.no - headOf(b).alarm.no

/** A request after such a pause is no retry, so it keeps its own time. */
const followsPause = (last: SpooledAlarm, { request, at }: SpooledAlarm): boolean =>
  request?.sourceId !== undefined && at - (last.repeatedAt ?? last.at) >= historyLimits.retryMs

const isIdentical = (a: SpooledAlarm, b: SpooledAlarm): boolean =>
  a.fingerprint === b.fingerprint && a.key === b.key && a.to.join() === b.to.join()

/**
 * The oldest alarm. Above the rate limit the subjects take turns, so that a new fault does not wait for its own device's flood. All-clears
 * and the reports of a named condition keep their order.
 */
function nextOf(lane: Lane): Waiting {
  /** The keys of the skipped alarms, and whether one of them must not be overtaken. */
  const skipped = new Map<string, boolean>()
  for (const entry of lane.waiting) {
    const { kind, subject } = entry.alarm
    const key = foldKey(entry.alarm.key)
    const isOrdered = kind !== 'fault' || skipped.get(key) === true
    if (!lane.round?.has(subject) && !(isOrdered && skipped.has(key))) return entry
    skipped.set(key, isOrdered)
  }
  lane.round?.clear()
  return headOf(lane)
}
