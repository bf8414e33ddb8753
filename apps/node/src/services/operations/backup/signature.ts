/** Who made a backup: its manifest, which has the hash of every part, carries an HMAC-SHA-256 (RFC 2104) of the rest of itself. */
import { createHmac, timingSafeEqual } from 'node:crypto'

/** @param signingKey hex, as `backupSigningKey` gives it */
export function withSignature<T extends object>(manifest: T, signingKey: string): T & { signature: string } {
  const signature = createHmac('sha256', Buffer.from(signingKey, 'hex'))
    .update(JSON.stringify(manifest))
    .digest('hex')
  return { ...manifest, signature }
}

/** @param read a manifest as it was parsed from JSON, with all that it has and in its order */
export function isSignedBy(read: { signature?: unknown }, signingKey: string): boolean {
  const { signature, ...manifest } = read
  const given = Buffer.from(typeof signature === 'string' ? signature : '')
  const wanted = Buffer.from(withSignature(manifest, signingKey).signature)
  return given.length === wanted.length && timingSafeEqual(given, wanted)
}
