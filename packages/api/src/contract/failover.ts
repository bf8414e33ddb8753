/** A browser's failover to another member of its cluster (docs/reference/http.md, Browser failover). */
import * as z from 'zod'
import type { Caller } from './calls.ts'

export const failoverInput = z.object({
  /** SHA-256 thumbprint (RFC 7638) of the key that will sign the DPoP proofs. */
  thumbprint: z.string().regex(/^[\w-]{43}$/),
})

export interface FailoverNode {
  name: string
  /** Its origin. */
  url: string
  /** When it joined, ms since 1970. The content security policy of an older page does not allow it. */
  addedAt: number
}

export interface FailoverCredential {
  /** Valid only with a DPoP proof, and only from the origin that requested it. */
  token: string
  /** The other members that accept it. */
  nodes: FailoverNode[]
}

export interface FailoverApi {
  /** Null if the page cannot fail over, for example behind an edge node. */
  issue(request: { thumbprint: string; origin: string }, caller: Caller): FailoverCredential | null
}
