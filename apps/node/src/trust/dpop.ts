/**
 * Proofs of possession of a device's key: DPoP (RFC 9449), with ES256 only. A proof is accepted if all of these hold:
 *
 * 1. The header is a DPoP header with a public P-256 key and no private key (section 4.3, points 4 to 7).
 * 2. The signature verifies with that key (point 8).
 * 3. The proof is for this method and path (points 9, 10). The host is not compared, because a node has many names and addresses, and
 *    the client may use one that the node does not know.
 * 4. The proof is fresh by the node's clock, and contains the node's nonce if one was issued (points 11, 12).
 * 5. The proof is bound to the token that accompanies it (`ath`, point 12a).
 * 6. The proof is not a replay (section 11.1). The replay cache omits proofs with a nonce, because the node accepts each nonce once.
 *    It also omits proofs whose key belongs to no device or failover token, because they grant nothing.
 */
import { shares } from '@holdfast/api/contract/budgets'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { calculateJwkThumbprint, decodeProtectedHeader, errors, importJWK, jwtVerify } from 'jose'
import * as z from 'zod'
import type { Clock } from '../platform/clock.ts'
import { ReplayGuard } from './replay-guard.ts'
import { secretsEqual } from './tokens.ts'

export const dpopLimits = {
  /** The API contract's limit. A typical proof has about 500 characters. */
  proofCharacters: 4096,
  jtiCharacters: 128,
  /** Clocks drift without internet time. Where freshness matters, a nonce is required as well, so a wide window is harmless. */
  clockSkewMs: 120_000,
  /** The replay cache's size per window. When it is full, only devices with fewer than `fewProofs` entries are still accepted. */
  rememberedProofs: 262_144,
  fewProofs: 64,
} as const

/** A P-256 public key (RFC 7518, section 6.2.1): the four members that a thumbprint covers. */
export interface PublicJwk {
  kty: 'EC'
  crv: 'P-256'
  /** base64url, 32 bytes. */
  x: string
  y: string
}

export interface DpopExpectation {
  /** HTTP method, upper case; GET for a WebSocket. */
  method: string
  /** Path of the request, such as `/client/v1`. */
  path: string
  /** The nonce that this node gave for the proof. */
  nonce?: string
  /** SHA-256 of the token that the proof must be bound to, hex. */
  tokenHash?: string
  /**
   * Extra age, in ms beyond the clock skew, that is allowed for a proof that was sent to another node. Infinity skips the time check,
   * because that node's clock may be ahead.
   */
  maxAgeMs?: number
  /** A key that is accepted although it belongs to no device. The replay cache files its proofs under `owner`. */
  boundKey?: { thumbprint: string; owner: string }
}

export interface DpopProof {
  /** JWK thumbprint of the key (RFC 7638), base64url SHA-256. */
  thumbprint: string
  publicJwk: PublicJwk
  /** The start of the second in which it was made, in ms since 1970. */
  at: number
}

const coordinate = z.string().regex(/^[A-Za-z0-9_-]{43}$/)
const headerSchema = z.object({
  typ: z.literal('dpop+jwt'),
  alg: z.literal('ES256'),
  jwk: z
    .looseObject({ kty: z.literal('EC'), crv: z.literal('P-256'), x: coordinate, y: coordinate })
    .refine((jwk) => !('d' in jwk), 'contains a private key'),
})
const claimsSchema = z.object({
  jti: z.string().min(1).max(dpopLimits.jtiCharacters),
  htm: z.string(),
  /** The client may reach the node through a proxy of its own, hence also without TLS. */
  htu: z.url({ protocol: /^(https?|wss?)$/ }),
  /** Seconds since 1970 (RFC 7519, NumericDate: may have a fraction). */
  iat: z.number(),
  nonce: z.string().optional(),
  ath: z.string().optional(),
})
type Claims = z.infer<typeof claimsSchema>

/** Verifies proofs and remembers them, so that each is good for one use. */
export class DpopVerifier {
  readonly #clock: Clock
  readonly #deviceOf: (thumbprint: string) => string | null
  readonly #replays: ReplayGuard

  /** @param deviceOf id of the device that has this key; null: none */
  constructor(clock: Clock, deviceOf: (thumbprint: string) => string | null) {
    this.#clock = clock
    this.#deviceOf = deviceOf
    const bounds = {
      // A proof that is dated as far ahead as allowed stays fresh for twice the skew.
      keepMs: 2 * dpopLimits.clockSkewMs,
      perOwner: shares.proofs.atOnce,
      inAll: dpopLimits.rememberedProofs,
      few: dpopLimits.fewProofs,
    }
    this.#replays = new ReplayGuard(bounds, clock)
  }

  /**
   * Verifies a proof and consumes it.
   * @throws HoldfastError `proof-invalid`; `rate-limited` if the device has sent too many within the window
   */
  async verify(proof: string, expected: DpopExpectation): Promise<DpopProof> {
    const publicJwk = readHeader(proof)
    const claims = await this.#verifySignature(proof, publicJwk)
    checkTarget(claims, expected)
    this.#checkFreshness(claims, expected)
    checkToken(claims, expected)
    const thumbprint = await calculateJwkThumbprint({ ...publicJwk }, 'sha256')
    const { boundKey, nonce } = expected
    const owner = boundKey?.thumbprint === thumbprint ? boundKey.owner : this.#deviceOf(thumbprint)
    if (nonce === undefined && owner !== null && !this.#replays.admit(owner, claims.jti))
      throw invalid('it has already been used')
    return { thumbprint, publicJwk, at: claims.iat * 1000 }
  }

  async #verifySignature(proof: string, publicJwk: PublicJwk): Promise<Claims> {
    try {
      const key = await importJWK({ ...publicJwk }, 'ES256')
      const { payload } = await jwtVerify(proof, key, {
        algorithms: ['ES256'],
        typ: 'dpop+jwt',
        currentDate: new Date(this.#clock.now()),
      })
      const claims = claimsSchema.safeParse(payload)
      if (!claims.success) throw invalid(`its claim ${describe(claims.error)}`)
      return claims.data
    } catch (error) {
      if (error instanceof HoldfastError) throw error
      if (error instanceof errors.JWSSignatureVerificationFailed)
        throw invalid('its signature does not verify', error)
      throw invalid('it is not a DPoP proof signed with ES256', error)
    }
  }

  #checkFreshness(claims: Claims, expected: DpopExpectation): void {
    const aheadMs = claims.iat * 1000 - this.#clock.now()
    const { clockSkewMs } = dpopLimits
    const { maxAgeMs = 0 } = expected
    const isFresh = aheadMs <= clockSkewMs && -aheadMs <= clockSkewMs + maxAgeMs
    if (!isFresh && maxAgeMs !== Number.POSITIVE_INFINITY) {
      const seconds = Math.abs(Math.round(aheadMs / 1000))
      const side = aheadMs > 0 ? 'ahead of' : 'behind'
      throw invalid(`its clock is ${seconds} seconds ${side} the node's: set the device's clock`)
    }
    if (expected.nonce !== undefined && !secretsEqual(claims.nonce ?? '', expected.nonce)) {
      throw invalid('it does not contain the nonce issued by the node')
    }
  }
}

function readHeader(proof: string): PublicJwk {
  if (proof.length > dpopLimits.proofCharacters) {
    throw invalid(`it is over ${dpopLimits.proofCharacters} characters`)
  }
  let header: unknown
  try {
    header = decodeProtectedHeader(proof)
  } catch (error) {
    throw invalid('it is not a DPoP proof signed with ES256', error)
  }
  const parsed = headerSchema.safeParse(header)
  if (!parsed.success) throw invalid(`its header ${describe(parsed.error)}`)
  // The key is rebuilt from its 4 required members, so that other members in the header have no effect.
  const { x, y } = parsed.data.jwk
  return { kty: 'EC', crv: 'P-256', x, y }
}

function checkTarget(claims: Claims, expected: DpopExpectation): void {
  if (claims.htm !== expected.method) throw invalid(`it is for ${claims.htm}, not for ${expected.method}`)
  const { pathname } = new URL(claims.htu)
  if (pathname !== expected.path) throw invalid(`it is for ${pathname}, not for ${expected.path}`)
}

function checkToken(claims: Claims, expected: DpopExpectation): void {
  if (expected.tokenHash === undefined) return
  const hash = Buffer.from(expected.tokenHash, 'hex').toString('base64url')
  if (!secretsEqual(claims.ath ?? '', hash)) throw invalid('it is bound to another token')
}

function describe(error: z.ZodError): string {
  const issue = error.issues[0]
  return issue === undefined ? 'is not valid' : `${issue.path.join('.')}: ${issue.message}`
}

function invalid(why: string, cause?: unknown): HoldfastError {
  return new HoldfastError('proof-invalid', `the device key proof was rejected: ${why}`, { cause })
}
