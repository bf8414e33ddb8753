/**
 * The order in which the outbox is sent.
 *
 * 1. A conversation has 1 operation on its way at a time, so no retry, failover or second tab can change their order.
 * 2. A message whose files are not at the node holds the later messages, except those that the sender lets pass. It holds no change to another message.
 * 3. An urgent operation waits for nothing. The earlier ones that are ready leave just before it.
 * 4. An operation on a queued message never passes that message. A reply that passes its files does, and loses its quote.
 * 5. A failed operation, and one that an edge node has queued, hold nothing.
 */
import { isUrgent, type Turn, type UnsentOperation } from './operation.ts'

type Unplaced = Omit<UnsentOperation, 'turn'>

/** Preferences and answers add no entry to a conversation, so they have their own order. */
function laneOf({ frame, target }: Unplaced): string {
  if (frame.t === 'acknowledge') return `${frame.channel} ${target?.from} ${target?.id}`
  return frame.t === 'prefer' ? `${frame.channel} prefer` : frame.channel
}

const passesFiles = (operation: Unplaced): boolean =>
  operation.frame.t !== 'send' || operation.isPassing === true || isUrgent(operation)

function placeLane(lane: readonly Unplaced[], turns: Map<Unplaced, Turn>): void {
  const line: Unplaced[] = []
  const behind = new Set<string | undefined>()
  let hasUpload = false
  for (const operation of lane) {
    const { frame, attachments } = operation
    const isUploading = attachments.some(({ id }) => id === null)
    const needsTarget = behind.has(frame.queued?.id) && !(frame.t === 'send' && passesFiles(operation))
    const isHeld = needsTarget || (hasUpload && !passesFiles(operation))
    if (isHeld || isUploading) turns.set(operation, isHeld ? 'held' : 'uploading')
    else line.push(operation)
    hasUpload ||= isUploading
    if (isHeld || attachments.length > 0) behind.add(frame.id)
  }
  const lastUrgent = line.findLastIndex((each) => each.frame.t !== 'acknowledge' && isUrgent(each))
  // Copying files to other nodes can take minutes too.
  const isCopying = (line[0]?.attachments.length ?? 0) > 0
  const inLine = new Set<string | undefined>(line.map(({ frame }) => frame.id))
  const mayPass = (each: Unplaced) =>
    passesFiles(each) && (each.frame.t === 'send' || !inLine.has(each.frame.queued?.id))
  const firstPassing = isCopying ? line.slice(1).find(mayPass) : undefined
  for (const [index, operation] of line.entries()) {
    const isDue = index <= Math.max(0, lastUrgent) || operation === firstPassing
    turns.set(operation, isDue ? 'due' : isCopying && !passesFiles(operation) ? 'held' : 'next')
  }
}

/** @param operations in the order of writing */
export function withTurns(operations: readonly Unplaced[]): UnsentOperation[] {
  const turns = new Map<Unplaced, Turn>()
  const lanes = new Map<string, Unplaced[]>()
  for (const operation of operations) {
    if (operation.failure) turns.set(operation, 'failed')
    else if (!operation.isAtSite) {
      const lane = lanes.get(laneOf(operation)) ?? []
      lanes.set(laneOf(operation), lane)
      lane.push(operation)
    }
  }
  for (const lane of lanes.values()) placeLane(lane, turns)
  return operations.map((operation) => ({ ...operation, turn: turns.get(operation) ?? 'due' }))
}
