/** The proxies as the HTTP server sees them. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Duplex, Transform } from 'node:stream'
import type { HoldfastError } from '@holdfast/api/contract/errors'

export interface Exchange {
  request: IncomingMessage
  response: ServerResponse
  /** The body of an authenticated request, if it was read already. */
  body?: Buffer | undefined
  /** An authenticated program's urgent post, which an edge node forwards outside its link's quotas. */
  isUrgent?: boolean | undefined
}

/** Observes the bodies of a forwarded request and of its answer. */
export interface Tap {
  request?: Transform
  /** The client gets the answer when this has resolved. */
  answer(answer: IncomingMessage): Promise<Transform | undefined>
}

/** A request that was admitted. */
export interface Admitted extends Exchange {
  /** Without a session: the whole body, which is within its bound. Null: somebody with a session sends it, and it is still to be read. */
  openBody: Buffer | null
  /** Who sends it; null: nobody with a session. */
  personId: string | null
  tap?: Tap | undefined
}

/** Who answers a request that is not answered here. */
export interface Onward {
  /** @returns why nobody answers; null: the request is answered; undefined: it is to be answered here after all */
  handOn(admitted: Admitted): Promise<HoldfastError | null | undefined>
  /** Whether credentials that are refused here are to be judged there. */
  judges(refusal: HoldfastError): boolean
}

/** Forwards an edge node's requests to the core; see core-requests.ts. */
export interface CoreProxy extends Onward {
  answers(path: string): boolean
  isUploading(socket: Duplex): boolean
  refusalOf(path: string): HoldfastError | null
}

/** Forwards requests to this node's worker processes; see service-requests.ts. */
export interface WorkerProxy {
  readonly pages: Onward | null
  readonly hasMessages: boolean
  of(path: string): Onward | HoldfastError | null
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<HoldfastError | null>
}
