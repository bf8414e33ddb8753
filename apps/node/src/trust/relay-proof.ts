/**
 * A relay signs its claims about a connection with the key that authenticates it to the core. A proof consists of the P-256 public key
 * (x and y), followed by a signature over the claims and that key (ECDSA with SHA-256).
 */
import { createHash, createPrivateKey, createPublicKey, type KeyObject, sign, verify } from 'node:crypto'

const coordinateBytes = 32
const keyBytes = 2 * coordinateBytes
export const proofBytes = keyBytes + 64

export type Prove = (signedData: Uint8Array) => Buffer

const coordinate = (text: string | undefined): Buffer => Buffer.from(text ?? '', 'base64url')
/** The signature as two numbers of 32 bytes. */
const plain = (key: KeyObject) => ({ key, dsaEncoding: 'ieee-p1363' }) as const

/** @param jwk private key */
export function prover(jwk: JsonWebKey): Prove {
  const key = plain(createPrivateKey({ key: jwk, format: 'jwk' }))
  const own = Buffer.concat([coordinate(jwk.x), coordinate(jwk.y)])
  return (signedData) => Buffer.concat([own, sign('sha256', Buffer.concat([signedData, own]), key)])
}

/** @param keys the thumbprints (RFC 7638) of the trusted keys. A proof with any other key is rejected before its signature is checked. */
export function isProven(signedData: Uint8Array, proof: Buffer, keys: readonly string[]): boolean {
  const own = proof.subarray(0, keyBytes)
  const [x, y] = [own.subarray(0, coordinateBytes), own.subarray(coordinateBytes)]
  // RFC 7638 requires the members in this order.
  const jwk = { crv: 'P-256', kty: 'EC', x: x.toString('base64url'), y: y.toString('base64url') }
  if (!keys.includes(createHash('sha256').update(JSON.stringify(jwk)).digest('base64url'))) return false
  const key = plain(createPublicKey({ key: jwk, format: 'jwk' }))
  return verify('sha256', Buffer.concat([signedData, own]), key, proof.subarray(keyBytes))
}
