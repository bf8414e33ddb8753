/**
 * Requests that are answered elsewhere: at the core, or in another process of this node. They are admitted here first, by the code that admits
 * those which are answered here, and handed on in the place of the work. Who answers checks them again.
 */
import type { IncomingMessage } from 'node:http'
import { shares } from '@holdfast/api/contract/budgets'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { findCaller } from '../api/trpc-context.ts'
import type { HttpDependencies } from '../dependencies.ts'
import { countForPerson } from '../limits/open-connections.ts'
import { readBody } from '../request.ts'
import { whenOver } from '../server/answers.ts'
import type { Exchange, Onward, Tap } from './upstream.ts'

/** The budgets and the pipe wait for the end of one answer; Node takes more than ten of them for a leak. */
const mostListeners = 20

export interface Routed extends Exchange {
  /** The request's path without query. */
  path: string
  /** Null: it is answered here. */
  onward: Onward | null
}

/** Who answers a path; null: this process. An error: nobody can. */
export function onwardOf(
  { remoteCore, others }: Pick<HttpDependencies, 'remoteCore' | 'others'>,
  path: string,
): Onward | HoldfastError | null {
  return others?.of(path) ?? (remoteCore?.answers(path) ? remoteCore : null)
}

/**
 * Hands on a request that was counted. Of a stranger nothing leaves before the body is here: its length may not have been told.
 * @returns whether that was all; false: it is to be answered here after all
 * @throws HoldfastError why it is not answered
 */
export async function handOn(
  onward: Onward,
  exchange: Exchange & { tap?: Tap | undefined },
  caller: Caller | null,
): Promise<boolean> {
  const openBody = caller === null ? await openBodyOf(exchange.request) : null
  if (exchange.response.closed) return true
  exchange.response.setMaxListeners(mostListeners)
  const refusal = await onward.handOn({ ...exchange, openBody, personId: caller?.personId ?? null })
  if (refusal) throw refusal
  return refusal === null
}

/**
 * Admits and hands on a request for a file or a backup.
 * @param route at an edge node with a file cache
 * @returns the caller, if this node is to answer after all
 * @throws HoldfastError why it is not answered
 */
export async function handOnTransfer(
  dependencies: HttpDependencies,
  onward: Onward,
  exchange: Exchange,
  route?: (caller: Caller) => 'here' | Tap | undefined,
): Promise<Caller | null> {
  const { caller, refusal } = await findCaller(dependencies, exchange.request)
  if (caller !== null) {
    countForPerson(exchange.request.socket, caller.personId)
    whenOver(exchange.response, dependencies.budgets.hold('transfers', caller.personId))
  } else if (refusal === null) throw new HoldfastError('unauthenticated', 'Sign in first.')
  else if (!onward.judges(refusal)) throw refusal
  const tap = caller === null ? undefined : route?.(caller)
  if (tap === 'here') return caller
  await handOn(onward, { ...exchange, tap }, caller)
  return null
}

/** @throws HoldfastError `too-large` */
async function openBodyOf(request: IncomingMessage): Promise<Buffer> {
  const maxBytes = shares.openBodyBytes.atOnce
  const tooLarge = () =>
    new HoldfastError('too-large', `An unauthenticated request is limited to ${maxBytes} bytes.`)
  if (Number(request.headers['content-length']) > maxBytes) throw tooLarge()
  return await readBody(request, { maxBytes, tooLarge })
}
