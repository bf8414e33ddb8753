/** Operations that are queued at an edge node, and their effect on the messages that a client shows. */
import type { ServerFrame } from '../contract/frames.ts'
import type { QueuedTarget } from '../contract/operations.ts'

export type PendingFrame = Extract<ServerFrame, { t: 'pending' }>

/** A stored message by its sequence, or a queued one by its sender and ID. */
export type MessageRef = number | QueuedTarget

/** A stored or queued message. */
export type Identified = QueuedTarget & { seq?: number }

export const refOf = ({ seq, from, id }: Identified): MessageRef => seq ?? { from, id }

/** The fields by which a frame names the message that it acts on. */
export const targetFields = (message: MessageRef): { seq: number; queued?: QueuedTarget } =>
  typeof message === 'number' ? { seq: message } : { seq: 0, queued: { from: message.from, id: message.id } }

export const isSameMessage = (a: QueuedTarget, b: QueuedTarget): boolean => a.id === b.id && a.from === b.from

/** Whether the frame reports that its operation has left the queue. */
export const hasEnded = ({ refused, applied }: PendingFrame): boolean => refused === true || applied === true

type QueuedOperation = Pick<PendingFrame, 'kind' | 'target' | 'queued' | 'data'>

/** The message may have been stored since the operation was queued. */
export const actsOn = ({ target, queued }: QueuedOperation, message: Identified): boolean =>
  queued === undefined ? target !== undefined && target === message.seq : isSameMessage(queued, message)

/** The queued deletion of a message, or else its newest queued edit. */
export function queuedRevision<T extends QueuedOperation>(
  queue: readonly T[],
  message: Identified,
): T | undefined {
  const newest = (kind: T['kind']) => queue.findLast((each) => each.kind === kind && actsOn(each, message))
  return newest('delete') ?? newest('edit')
}

/** Whether the newest queued pin operation pins or unpins a message; undefined: there is none. */
export function queuedPin(queue: readonly QueuedOperation[], message: Identified): boolean | undefined {
  const newest = queue.findLast((each) => each.kind === 'pin' && actsOn(each, message))
  return newest && newest.data?.pinned === true
}

/** A channel's pins as they will be once the core has applied its queue: stored messages in order, then queued ones. */
export function withQueuedPins(pins: readonly number[], queue: readonly QueuedOperation[]): MessageRef[] {
  const key = (message: MessageRef) =>
    typeof message === 'number' ? message : `${message.from} ${message.id}`
  const pinned = new Map<unknown, MessageRef>(pins.map((seq) => [seq, seq]))
  for (const { kind, target = 0, queued, data } of queue) {
    const message = queued ?? target
    if (kind === 'pin' && data?.pinned === true) pinned.set(key(message), message)
    else if (kind === 'pin' || kind === 'delete') pinned.delete(key(message))
  }
  const rank = (message: MessageRef) => (typeof message === 'number' ? message : Number.MAX_SAFE_INTEGER)
  return [...pinned.values()].sort((a, b) => rank(a) - rank(b))
}
