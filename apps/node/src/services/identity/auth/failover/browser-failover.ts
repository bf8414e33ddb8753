/**
 * Lets a page use its session at another member, to which the browser does not send the cookie.
 *
 * 1. The page presents its cookie and the thumbprint of a non-extractable key at its own node.
 * 2. That node seals the session's id and the thumbprint for the page's origin. Every member derives the sealing key from
 *    the CA key, so issuing and verifying need no write.
 * 3. Another member opens the token for the request's Origin. `SessionGuard` then checks the session as usual, and demands a
 *    DPoP proof (RFC 9449).
 */

import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { FailoverApi, FailoverCredential } from '@holdfast/api/contract/failover'
import type { Directory } from '../../../../state/directory.ts'
import { isSiteHost } from '../../../../state/site-names.ts'
import { seal, sealingKeyOf, unseal } from '../../../../trust/sealed.ts'
import { failoverPrefix } from '../../../../trust/tokens.ts'
import { MemberOrigins, type MemberOriginsOptions } from './member-origins.ts'

/**
 * A node cannot verify that a key is non-extractable, so a script injected into the page could bind a token to its own key.
 * Tokens therefore expire, and only the cookie renews them. While the issuer is down, nothing can renew them and they stay valid.
 */
export const failoverTokenMs = 3600_000

export interface FailoverClaims {
  sessionId: string
  thumbprint: string
}

type Sealed = [sessionId: string, thumbprint: string, issuer: string, issuedAt: number]

export interface BrowserFailoverOptions extends MemberOriginsOptions {
  directory: Pick<Directory, 'nodes' | 'settings' | 'edgeOf'>
  nodeId: string
  clock: { now(): number }
  /** The private key of the facility's CA, PEM; null if this node lacks it. */
  caKey: () => string | null
  /** Whether this node receives a member's heartbeats. */
  isAlive: (nodeId: string) => boolean
}

export class BrowserFailover implements FailoverApi {
  readonly origins: MemberOrigins
  readonly #o: BrowserFailoverOptions
  #derived: { from: string; key: Buffer } | null = null

  constructor(options: BrowserFailoverOptions) {
    this.#o = options
    this.origins = new MemberOrigins(options)
  }

  issue(
    { thumbprint, origin }: { thumbprint: string; origin: string },
    { sessionId, remote }: Pick<Caller, 'sessionId' | 'remote'>,
  ): FailoverCredential | null {
    const { directory, nodeId, clock } = this.#o
    if (directory.edgeOf(remote) !== undefined || !this.origins.has(origin)) return null
    const sealed: Sealed = [sessionId, thumbprint, nodeId, clock.now()]
    const token = failoverPrefix + seal(this.#key(), JSON.stringify(sealed), origin)
    return { token, nodes: this.origins.targets(nodeId, isSiteHost(directory, new URL(origin).host)) }
  }

  /** The origins that pages may connect to. This node is among them, because a page at the shared address may later be issued a token by another. */
  targetUrls(): string[] {
    const targets = [...this.origins.targets(), ...this.origins.targets(undefined, true)]
    return [...new Set(targets.map(({ url }) => url))]
  }

  /** @throws HoldfastError `proof-invalid`, which does not sign a browser out */
  open(token: string, origin: string | undefined): FailoverClaims {
    if (origin === undefined || !this.origins.has(origin))
      throw invalidFailover('the request does not come from a page of this cluster')
    const [sessionId, thumbprint, issuer, issuedAt] = this.#unseal(token, origin)
    const { clock, nodeId, isAlive } = this.#o
    if (clock.now() - issuedAt > failoverTokenMs && (issuer === nodeId || isAlive(issuer)))
      throw invalidFailover('it has expired')
    return { sessionId, thumbprint }
  }

  #unseal(token: string, origin: string): Sealed {
    try {
      return JSON.parse(unseal(this.#key(), token.slice(failoverPrefix.length), origin))
    } catch {
      throw invalidFailover('this cluster did not issue it for this origin')
    }
  }

  #key(): Buffer {
    const from = this.#o.caKey()
    if (from === null) throw new HoldfastError('busy', 'This node does not have the CA key.')
    if (this.#derived?.from !== from) this.#derived = { from, key: sealingKeyOf(from, 'browser failover') }
    return this.#derived.key
  }
}

export const invalidFailover = (reason: string): HoldfastError =>
  new HoldfastError('proof-invalid', `The failover token was rejected: ${reason}.`)
