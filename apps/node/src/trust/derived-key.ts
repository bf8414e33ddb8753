/** Derives a P-256 key from another one. The derivation is one-way. */
import { createECDH, createPrivateKey, hkdfSync } from 'node:crypto'

/** The order of the curve (SEC 2, section 2.4.2). */
const order = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n
const keyBytes = 32
/** The 64 extra bits make the modulo bias negligible (FIPS 186-5, appendix A.2.1). */
const seedBytes = keyBytes + 8

/**
 * @param key PKCS #8, PEM
 * @param use distinguishes the keys that are derived from the same key (HKDF's `info`, RFC 5869)
 */
export function derivedKey(key: string, use: string): string {
  const { d = '' } = createPrivateKey(key).export({ format: 'jwk' })
  const seed = Buffer.from(hkdfSync('sha256', Buffer.from(d, 'base64url'), '', use, seedBytes))
  const scalar = (BigInt(`0x${seed.toString('hex')}`) % (order - 1n)) + 1n
  const secret = Buffer.from(scalar.toString(16).padStart(2 * keyBytes, '0'), 'hex')
  const pair = createECDH('prime256v1')
  pair.setPrivateKey(secret)
  // The first byte only marks the point as uncompressed.
  const point = pair.getPublicKey().subarray(1)
  const [x, y] = [point.subarray(0, keyBytes), point.subarray(keyBytes)].map((n) => n.toString('base64url'))
  const jwk = { kty: 'EC', crv: 'P-256', d: secret.toString('base64url'), x, y }
  return createPrivateKey({ key: jwk, format: 'jwk' }).export({ type: 'pkcs8', format: 'pem' }).toString()
}
