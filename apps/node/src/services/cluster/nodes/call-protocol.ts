/** The format, limits and errors of a call between nodes; the same on the peer link and on an edge link. */
import { isErrorCode } from '@holdfast/api/client/errors'
import { errorStatus, HoldfastError } from '@holdfast/api/contract/errors'
import { nodeTextFor, optionalNodeText } from '@holdfast/api/contract/node-text-schema'
import * as z from 'zod'
import type { NodeRef } from '../../../data/calls/node-calls.ts'
import type { Logger } from '../../../platform/logger.ts'

/** The peer call, and the kind of `tell` frame in both directions of an edge link. */
export const callKind = 'node.call'

export const callLimits = {
  /** An input or a result as JSON. It leaves room for the envelope in a peer call's 1 MB. */
  bytes: 768 * 1024,
  timeoutMs: 30_000,
  /** Added for a member that forwards the call, so that its own timeout error arrives first. */
  forwardMs: 5_000,
  /** Calls to one edge node that await their reply. */
  pendingPerEdge: 32,
  messageLength: 1000,
} as const

export const callSchema = z.object({ operation: z.string().max(100), input: z.unknown().optional() })
export type Call = z.infer<typeof callSchema>

const replySchema = z.object({
  value: z.unknown().optional(),
  error: z
    .object({
      code: z.string().max(40),
      message: z.string().max(callLimits.messageLength),
      text: optionalNodeText,
      retryAfterMs: z.number().min(0).nullable(),
    })
    .optional(),
})
export type Reply = z.infer<typeof replySchema>

/** @throws HoldfastError `too-large` */
export function demandSize(value: unknown, subject: 'request' | 'result'): void {
  if (Buffer.byteLength(JSON.stringify(value) ?? '') > callLimits.bytes)
    throw new HoldfastError(
      'too-large',
      `A ${subject} between nodes must not exceed ${callLimits.bytes / 1024} KB.`,
    )
}

/** Runs an operation for another node. Never rejects. */
export async function replyTo(work: () => Promise<unknown>, logger: Pick<Logger, 'error'>): Promise<Reply> {
  try {
    const value = await work()
    demandSize(value, 'result')
    return { value }
  } catch (error) {
    const { code, message, text, retryAfterMs } = publicError(error, logger)
    return {
      error: {
        code,
        message: message.slice(0, callLimits.messageLength),
        retryAfterMs,
        ...(text && message.length <= callLimits.messageLength && { text }),
      },
    }
  }
}

function publicError(error: unknown, logger: Pick<Logger, 'error'>): HoldfastError {
  if (error instanceof HoldfastError) return error
  if (error instanceof z.ZodError) return new HoldfastError('bad-request', z.prettifyError(error))
  logger.error({ err: error }, 'an operation that another node requested has failed')
  return new HoldfastError('internal', "Internal error. See the target node's log.")
}

/**
 * The value in a reply. The target never sees the caller's session, so its authentication errors become `forbidden`: otherwise
 * an edge node could sign a browser out or prompt it for a password.
 * @throws HoldfastError the error in the reply
 */
export function valueIn(reply: unknown, node: NodeRef): unknown {
  const parsed = replySchema.safeParse(reply)
  if (!parsed.success) throw new HoldfastError('internal', `The node ${node.name} sent an invalid reply.`)
  const { value, error } = parsed.data
  if (error === undefined) return value
  const code = isErrorCode(error.code) ? error.code : 'internal'
  const { message, text, retryAfterMs } = error
  throw new HoldfastError(
    [401, 403].includes(errorStatus[code]) ? 'forbidden' : code,
    nodeTextFor(message, text) ?? message,
    retryAfterMs === null ? {} : { retryAfterMs },
  )
}

export const unreachable = ({ name }: NodeRef, reason: string) =>
  new HoldfastError('busy', `The node ${name} cannot be reached: ${reason}.`)

const uncertainText = 'A requested change may have been made.'

/** By its text, because a member that forwards a call passes on only an error's code and message. */
export const isUnanswered = (error: unknown): boolean =>
  error instanceof HoldfastError && error.message.endsWith(uncertainText)

export const unanswered = ({ name }: NodeRef, reason: string) =>
  new HoldfastError('busy', `The node ${name} did not answer: ${reason}. ${uncertainText}`)

export const notRunning = () =>
  new HoldfastError('busy', 'The node is starting or stopping. Try again shortly.')
