import { type ErrorCode, HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import { FairQueue } from '../platform/fair-queue.ts'
import type { Outcome } from '../state/machine.ts'
import type { Settle } from './log.ts'

/** A command that waits for its batch. */
export interface Waiting {
  command: string
  settle: Settle
}

/** Whom a command is from when nobody is named: the node itself, with marks and signs of life. */
export const nodeItself = ''

export const waitingCommands = () => new FairQueue<Waiting>(({ command }) => command.length)

/**
 * Nobody fills the queue for all: when it is full, there is still room for one command of each who has none waiting.
 * @throws HoldfastError `busy`
 */
export function checkRoom(queue: FairQueue<Waiting>, who: string): void {
  const own = queue.of(who)
  if (own >= limits.logQueuePerPerson || (own > 0 && queue.length >= limits.logQueue)) throw busy()
}

/** Tells a proposer the outcome of its command. */
export function settleOne(settle: Settle, outcome: number | Outcome | undefined, at: number): void {
  if (typeof outcome === 'number') settle(null, outcome, at)
  else if (outcome === undefined)
    settle(new HoldfastError('internal', 'The writer thread did not answer.'), null, at)
  else if ('refused' in outcome)
    settle(new HoldfastError(outcome.refused[0] as ErrorCode, outcome.text ?? outcome.refused[1]), null, at)
  else settle(null, outcome.value, at)
}

export const shuttingDown = () =>
  new HoldfastError('shutting-down', msg`This node is shutting down; connect again in a moment.`)
/** This node takes no changes now; the client keeps the message, and looks for a node that does. */
export const noChanges = (reason: string | NodeText) =>
  new HoldfastError('no-quorum', reason, { retryAfterMs: 1000 })
export const isWithoutMajority = (error: unknown): boolean =>
  error instanceof HoldfastError && error.code === 'no-quorum'
const busy = () => new HoldfastError('busy', msg`The node is overloaded; send again in a moment.`)
export const lostWriter = () =>
  new HoldfastError('internal', 'The writer thread failed; the node is restarting.')
