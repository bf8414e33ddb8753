import { type ErrorCode, HoldfastError } from '@holdfast/api/contract/errors'
import { operations } from '@holdfast/api/contract/operations'
import { noChanges } from '../../log/settle.ts'
import type { Clock } from '../../platform/clock.ts'
import { isProvisional } from '../../state/keys.ts'
import { isUrgent, type Operation } from '../../state/operations/codec.ts'
import type { LinkUsage } from '../link/link-usage.ts'
import { type Answer, isRefusal } from '../link/protocol.ts'
import { InFlight } from './in-flight.ts'
import type { Answered, QueuedWrites, Unanswered } from './queued-writes.ts'
import { aheadOfOthersBytes, bytesOf, type EntryShares, roomOf } from './write-quota.ts'

export interface WriteRouterOptions {
  /** Null: this node keeps nothing. */
  waiting: Pick<QueuedWrites, 'precedes' | 'keep'> | null
  shares: EntryShares
  usage: Pick<LinkUsage, 'allowedBytes' | 'isUsedUp'>
  clock: Pick<Clock, 'now'>
  isLive: () => boolean
  /** Why this node takes nothing any more; null: it does. */
  closed: () => HoldfastError | null
  say: (entry: Operation, answered: Answered) => void
  whenSilent: (onSilence: () => void) => () => void
}

/** Where an entry goes that is written at an edge node: home at once, or into the outbox. No entry overtakes a queued entry of its channel. */
export class WriteRouter {
  readonly #o: WriteRouterOptions
  readonly #underWay: InFlight

  constructor(options: WriteRouterOptions) {
    this.#o = options
    this.#underWay = new InFlight(options.whenSilent)
  }

  write(written: Unanswered): void {
    const { waiting, shares, isLive } = this.#o
    const { entry, settle } = written
    const personNo = entry.personNo
    if (waiting === null) {
      // Beyond its own share an urgent one counts as another message.
      const asUrgent = isUrgent(entry) && shares.refusal(personNo, true) === null
      const refusal = isLive() ? shares.refusal(personNo, asUrgent) : noLine()
      if (refusal === null) this.#say(written, asUrgent)
      else settle(refusal, null, 0)
      return
    }
    const isHeld = !isUrgent(entry) && this.#o.usage.isUsedUp('text')
    if (isHeld) this.#underWay.giveUp()
    if (isLive() && !isHeld && !waiting.precedes(entry) && this.#mayGo(entry))
      this.#say(written, isUrgent(entry))
    else this.#underWay.behind(entry.channelNo, () => this.#keep(written))
  }

  /** Whether its writer has room on the line. */
  #mayGo(entry: Operation): boolean {
    const personNo = entry.personNo
    // Only a queued write names the peer, which the core needs to create a provisional channel.
    if (isProvisional(entry.channelNo) || this.#underWay.holds(entry.channelNo)) return false
    if (!this.#isBounded) return true
    if (this.#underWay.bytesOf(personNo) >= aheadOfOthersBytes) return false
    return this.#o.shares.refusal(personNo, isUrgent(entry)) === null
  }

  get #isBounded(): boolean {
    return this.#o.usage.allowedBytes('text') !== null
  }

  #say(written: Unanswered, asUrgent: boolean): void {
    const { waiting, shares, clock, say } = this.#o
    const { entry, settle } = written
    const personNo = entry.personNo
    let isAnswered = false
    const answered: Answered = (answer) => {
      if (isAnswered) return
      isAnswered = true
      if (answer === null) this.#keep(written)
      else if (isRefusal(answer)) settle(errorOf(answer), null, clock.now())
      else settle(null, answer[1], answer[2])
      endWait?.()
    }
    const bytes = this.#isBounded ? roomOf(entry) : 0
    // If it arrives after all, home hears it twice and stores it once.
    const endWait =
      waiting && this.#underWay.add(() => answered(null), { personNo, channelNo: entry.channelNo, bytes })
    if (this.#isBounded) shares.takes(personNo, asUrgent, bytesOf(entry))
    say(entry, answered)
  }

  /** What is not acknowledged when this node stops, its sender sends again. */
  #keep(written: Unanswered): void {
    const { waiting, closed } = this.#o
    const refusal = closed()
    if (refusal === null && waiting !== null && operations[written.entry.name].isQueued) waiting.keep(written)
    else written.settle(refusal ?? noLine(), null, 0)
  }
}

/** At a gateway, or for an operation that is never queued: the client keeps the message, and sends it again when it can be stored. */
const noLine = () => noChanges('This node has no connection to the core; nothing is lost.')

const errorOf = ([, code, message, retryAfterMs]: Extract<Answer, { 3: unknown }>): HoldfastError =>
  new HoldfastError(code as ErrorCode, message, retryAfterMs === null ? {} : { retryAfterMs })
