import { type ErrorCode, HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import { operations } from '@holdfast/api/contract/operations'
import { noChanges } from '../../log/settle.ts'
import type { Clock } from '../../platform/clock.ts'
import { isProvisional } from '../../state/keys.ts'
import { isUrgent, type Operation } from '../../state/operations/codec.ts'
import { type Answer, isRefusal } from '../link/protocol.ts'
import { InFlight } from './in-flight.ts'
import type { Answered, QueuedWrites, Unanswered, WriteQuota } from './queued-writes.ts'

export interface WriteRouterOptions {
  /** Null: this node keeps nothing. */
  waiting: Pick<QueuedWrites, 'precedes' | 'keep'> | null
  quota: Pick<WriteQuota, 'refusal'>
  isTextUsedUp: () => boolean
  clock: Pick<Clock, 'now'>
  isLive: () => boolean
  /** Why this node takes nothing any more; null: it does. */
  closed: () => HoldfastError | null
  say: (entry: Operation, answered: Answered) => void
  whenSilent: (onSilence: () => void) => () => void
}

/** Where an entry goes that is written at an edge node: home at once, or into the outbox. `QueuedWrites.precedes` keeps the order. */
export class WriteRouter {
  readonly #o: WriteRouterOptions
  readonly #inFlight: InFlight

  constructor(options: WriteRouterOptions) {
    this.#o = options
    this.#inFlight = new InFlight(options.whenSilent)
  }

  write(written: Unanswered): void {
    const { waiting, quota, isLive, isTextUsedUp } = this.#o
    const { entry, settle } = written
    const overQuota = isUrgent(entry) ? null : quota.refusal(entry.personNo)
    if (waiting === null) {
      const refusal = isLive() ? overQuota : noLine()
      if (refusal === null) this.#forward(written)
      else settle(refusal, null, 0)
      return
    }
    const isCapped = !isUrgent(entry) && isTextUsedUp()
    if (isCapped) this.#inFlight.giveUp()
    const isBehind = waiting.precedes(entry) || this.#inFlight.holds(entry.channelNo)
    // Only a queued write names the peer, which the core needs to create a provisional channel.
    const mustQueue = isCapped || isBehind || overQuota !== null || isProvisional(entry.channelNo)
    if (isLive() && !mustQueue) this.#forward(written)
    else this.#inFlight.behind(entry.channelNo, () => this.#keep(written))
  }

  #forward(written: Unanswered): void {
    const { waiting, clock, say } = this.#o
    const { entry, settle } = written
    let isAnswered = false
    const answered: Answered = (answer) => {
      if (isAnswered) return
      isAnswered = true
      if (answer === null) this.#keep(written)
      else if (isRefusal(answer)) settle(errorOf(answer), null, clock.now())
      else settle(null, answer[1], answer[2])
      endWait?.()
    }
    // If it arrives after all, home hears it twice and stores it once.
    const endWait = waiting && this.#inFlight.add(() => answered(null), entry.channelNo)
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
const noLine = () => noChanges(msg`This node has no connection to the core; nothing is lost.`)

const errorOf = ([, code, message, retryAfterMs, text]: Extract<Answer, { 3: unknown }>): HoldfastError =>
  new HoldfastError(code as ErrorCode, text ?? message, retryAfterMs === null ? {} : { retryAfterMs })
