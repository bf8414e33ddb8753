/**
 * An edge node handles a program's posts to its own channels itself, so that they queue during an outage like any message. It forwards
 * the rest to the core: posts to other channels, and calls by people, whose HTTP proofs the core cannot verify later.
 */
import type { IncomingMessage } from 'node:http'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { parseJson } from '../../platform/parse-json.ts'
import type { HttpDependencies } from '../dependencies.ts'
import { headerToken, originOf } from '../request.ts'

export const postProcedure = 'messages.post'

/** Whether this node answers a program's request itself. */
export type IsLocal = (program: Caller, body: Buffer) => boolean

/**
 * @param channelsIn the channels that a request posts to
 * @returns undefined on a node without an outbox
 */
export function localPosts(
  { isSiteMember }: Pick<HttpDependencies, 'isSiteMember'>,
  channelsIn: (body: Buffer) => unknown[],
): IsLocal | undefined {
  if (isSiteMember === undefined) return undefined
  return ({ personId }, body) =>
    channelsIn(body).every((channel) => typeof channel === 'string' && isSiteMember(personId, channel))
}

/** Other messages wait while an urgent body crosses the link: 33 s for this size at 64 kbit/s. */
const maxUrgentBodyBytes = 256 * 1024

type PostFields = Partial<Record<'channel' | 'priority' | 'ack' | 'allClear', unknown>>

/** Whether a program's request has an urgent post, an alarm or an all-clear. */
export type IsUrgent = (body: Buffer) => Promise<boolean>

/** @returns undefined on a core node */
export function urgentPosts(
  { remoteCore }: Pick<HttpDependencies, 'remoteCore'>,
  postsIn: (body: Buffer) => PostFields[] | Promise<PostFields[]>,
): IsUrgent | undefined {
  if (remoteCore === undefined) return undefined
  return async (body) => {
    if (body.length > maxUrgentBodyBytes) return false
    try {
      const posts = await postsIn(body)
      return posts.some(({ priority, ack, allClear }) => priority === 'urgent' || ack || allClear)
    } catch (error) {
      // The core refuses and reports an invalid post.
      if (error instanceof HoldfastError) return false
      throw error
    }
  }
}

/** Raises the alert about an API post that this node could not store, queue or forward. */
export function reportUnavailable(
  { refusedPosts }: Pick<HttpDependencies, 'refusedPosts'>,
  request: IncomingMessage,
  { code }: HoldfastError,
): void {
  const token = headerToken(request)
  if (token !== null) refusedPosts?.unavailable(token, code, originOf(request).remote)
}

/** The unvalidated JSON input of `messages.post`. A tRPC batch has one input per call. */
export function postsOfInput(body: Buffer, isBatch = false): PostFields[] {
  const value = parseJson(new TextDecoder().decode(body)) ?? {}
  return (isBatch ? Object.values(value) : [value]).map((input) => input ?? {})
}

export const channelsOfInput = (body: Buffer, isBatch = false): unknown[] =>
  postsOfInput(body, isBatch).map(({ channel }) => channel)
