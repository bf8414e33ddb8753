/**
 * An edge node handles a program's posts to its own channels itself, so that they queue during an outage like any message. It forwards
 * the rest to the core: posts to other channels, and calls by people, whose HTTP proofs the core cannot verify later.
 */
import type { IncomingMessage } from 'node:http'
import type { Caller } from '@holdfast/api/contract/calls'
import type { HoldfastError } from '@holdfast/api/contract/errors'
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

/** Raises the alert about an API post that an edge node could neither queue nor forward. */
export function reportUnavailable(
  { refusedPosts }: Pick<HttpDependencies, 'refusedPosts'>,
  request: IncomingMessage,
  { code }: HoldfastError,
): void {
  const token = headerToken(request)
  if (token !== null) refusedPosts?.unavailable(token, code, originOf(request).remote)
}

/** The channels in the JSON input of `messages.post`. A tRPC batch has one input per call. */
export function channelsOfInput(body: Buffer, isBatch = false): unknown[] {
  const value = parseJson(new TextDecoder().decode(body)) ?? {}
  const inputs: unknown[] = isBatch ? Object.values(value) : [value]
  return inputs.map((input) => (input as { channel?: unknown } | null)?.channel)
}
