/** An operation from the press of a button until a node has it. */
import type { Submission } from '@holdfast/api/client/outbox'
import type { PendingFrame } from '@holdfast/api/client/queued'
import { isTimeCritical } from '@holdfast/api/client/text-first'
import type { QueuedTarget } from '@holdfast/api/contract/operations'
import type { Attachment } from '../uploads/file-upload.ts'

/** The other operations, such as taking a duty role, fail without a connection, so that they cannot apply hours later. */
const kinds = {
  send: 'text',
  edit: 'edit',
  delete: 'delete',
  pin: 'pin',
  react: 'reaction',
  prefer: 'preference',
  acknowledge: 'acknowledgement',
} as const

export type OutboxFrame = Extract<Submission, { t: keyof typeof kinds }>

export interface Failure {
  code: string
  /** In the page's language. */
  text: string
}

/** A row of the outbox. */
export interface StoredOperation {
  /** Its ID grows with time, and keeps the node from storing it twice. */
  frame: OutboxFrame
  /** Ms since 1970, by this computer's clock. */
  at: number
  /** The keys of its attachments. */
  files?: readonly string[] | undefined
  /** The message that the frame names by its sequence number, which a restore of the node can give to another. */
  target?: QueuedTarget | undefined
  /** It edits or deletes an alarm or urgent message. */
  isUrgent?: boolean | undefined
  /** The page made it, and the user need not know if it fails. */
  isAutomatic?: boolean | undefined
  /** The sender has let it pass the files of earlier messages. */
  isPassing?: boolean | undefined
  /** An edge node has queued it. */
  isAtSite?: boolean | undefined
  /** Why the nodes do not take it for now. */
  delay?: string | undefined
  /** The node cannot store it yet, but rings it from its spool. */
  isSpooled?: boolean | undefined
  failure?: Failure | undefined
}

/**
 * - `due`: it goes to the node whenever there is a connection.
 * - `next`: it follows as soon as the node has the earlier ones.
 * - `uploading`: its files are not at the node yet.
 * - `held`: it waits for an earlier message's files.
 * - `stored`: the node has it, and its entry is on the way.
 */
export type Turn = 'due' | 'next' | 'uploading' | 'held' | 'failed' | 'stored'

export interface UnsentOperation extends StoredOperation {
  attachments: readonly Attachment[]
  turn: Turn
}

/** An operation that is queued at an edge node or, with `unsent`, in this browser. */
export type WaitingMessage = PendingFrame & { unsent?: UnsentOperation }

export const isUrgent = ({ frame, isUrgent }: StoredOperation): boolean =>
  isUrgent === true || frame.t === 'acknowledge' || (frame.t === 'send' && isTimeCritical(frame))

/** Whether the user would miss it if the browser's storage were deleted. */
export const isAtRisk = ({ frame, isAutomatic, isAtSite, failure }: StoredOperation): boolean =>
  frame.t !== 'prefer' && !isAutomatic && (!isAtSite || failure !== undefined)

/** The operation as an edge node would announce it, so that views show both queues in one way. */
export function waitingOf(unsent: UnsentOperation, from: string): WaitingMessage {
  const fields: Partial<Extract<OutboxFrame, { t: 'send' }>> & { seq?: number } = unsent.frame as object
  const { t: _, channel: __, id: ___, files: ____, seq, reply, queued, body = '', priority, ...data } = fields
  const { t, channel, id } = unsent.frame
  const target = queued ? undefined : (seq ?? reply)
  return {
    ...{ t: 'pending', kind: kinds[t], channel, id, from, at: unsent.at, body, data, unsent },
    ...(priority && { priority }),
    ...(queued && { queued }),
    ...(target !== undefined && { target }),
  }
}
