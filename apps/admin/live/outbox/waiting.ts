/** Lays the outbox over the edge node's queue, so that every view shows what the user has done as soon as it is done. */
import { shallow } from 'zustand/vanilla/shallow'
import { type UnsentOperation, type WaitingMessage, waitingOf } from './operation.ts'
import type { OutboxState } from './outbox.ts'

type Waiting = ReadonlyMap<string, readonly WaitingMessage[]>

const shown = new WeakMap<UnsentOperation, WaitingMessage>()
const dependent = new WeakMap<readonly WaitingMessage[], readonly WaitingMessage[]>()

/** A queue without its plain messages, of which it can have thousands. Only the rest affects other messages and preferences. */
export function effectsIn(queue: readonly WaitingMessage[] | undefined): readonly WaitingMessage[] {
  if (queue === undefined) return []
  const effects =
    dependent.get(queue) ??
    queue.filter(({ kind, target, queued }) => kind !== 'text' || (queued ?? target) !== undefined)
  dependent.set(queue, effects)
  return effects
}

/** Unchanged queues and operations keep their identity. A failed change has no effect, and answers are shown with their alarms. */
export function withOutbox(
  waiting: Waiting,
  { stored, operations }: Pick<OutboxState, 'stored' | 'operations'>,
  me: string,
): Waiting {
  const queues = new Map(
    [...waiting].map(([channel, queue]) => [channel, queue.filter((each) => !each.unsent)]),
  )
  const atSite = new Set([...queues.values()].flat().flatMap(({ from, id }) => (from === me ? id : [])))
  for (const operation of [...stored, ...operations]) {
    const { t, channel, id } = operation.frame
    if (t === 'acknowledge' || atSite.has(id) || (operation.failure && t !== 'send')) continue
    const queue = queues.get(channel) ?? []
    queues.set(channel, queue)
    const message = shown.get(operation) ?? waitingOf(operation, me)
    shown.set(operation, message)
    queue.push(message)
  }
  const next = [...queues]
    .filter(([, queue]) => queue.length > 0)
    .map(([channel, queue]) => {
      const known = waiting.get(channel)
      return [channel, known && shallow(known, queue) ? known : queue] as const
    })
  const isSame =
    next.length === waiting.size && next.every(([channel, queue]) => waiting.get(channel) === queue)
  return isSame ? waiting : new Map(next)
}
