/** HMAC-SHA-256 (RFC 2104) for fan-outs. 2 one-shot hashes avoid the stream and the native object that `createHmac` allocates per call. */
import { createHmac, hash } from 'node:crypto'

const blockBytes = 64
const inner = Buffer.alloc(4096)
const outer = Buffer.alloc(blockBytes + 32)

/** @returns base64url */
export function hmacSha256(key: string, text: string): string {
  const keyBytes = inner.write(key)
  // A UTF-16 code unit takes up to 3 bytes.
  if (keyBytes > blockBytes || blockBytes + 3 * text.length > inner.length)
    return createHmac('sha256', key).update(text).digest('base64url')
  for (let n = 0; n < blockBytes; n++) {
    const byte = n < keyBytes ? (inner[n] as number) : 0
    inner[n] = byte ^ 0x36
    outer[n] = byte ^ 0x5c
  }
  const end = blockBytes + inner.write(text, blockBytes)
  outer.write(hash('sha256', inner.subarray(0, end), 'binary'), blockBytes, 'binary')
  return hash('sha256', outer, 'base64url')
}
