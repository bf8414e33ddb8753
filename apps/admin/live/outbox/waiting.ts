/** Lays the outbox over the edge node's queue, so that every view shows what the user has done as soon as it is done. */
import { replaceEqualDeep } from '@tanstack/react-query'
import { type WaitingMessage, waitingOf } from './operation.ts'
import type { OutboxState } from './outbox.ts'

type Waiting = ReadonlyMap<string, readonly WaitingMessage[]>

/** Unchanged queues keep their identity. A failed change has no effect, and answers are shown with their alarms. */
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
    queue.push(waitingOf(operation, me))
  }
  const next = [...queues]
    .filter(([, queue]) => queue.length > 0)
    .map(([channel, queue]) => [channel, replaceEqualDeep(waiting.get(channel), queue)] as const)
  const isSame =
    next.length === waiting.size && next.every(([channel, queue]) => waiting.get(channel) === queue)
  return isSame ? waiting : new Map(next)
}
