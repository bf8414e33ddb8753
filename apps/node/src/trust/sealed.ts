/** Encrypts short secrets in the replicated state with AES-256-GCM, so that the database alone does not reveal them. */
import { createCipheriv, createDecipheriv, createPrivateKey, hkdfSync, randomBytes } from 'node:crypto'

const algorithm = 'aes-256-gcm'
const ivBytes = 12
const tagBytes = 16
export const sealingKeyBytes = 32

/** Derives an encryption key from a private key in PEM. Each `purpose` yields an independent key. */
export function sealingKeyOf(privateKey: string, purpose: string): Buffer {
  const { d = '' } = createPrivateKey(privateKey).export({ format: 'jwk' })
  return Buffer.from(
    hkdfSync('sha256', Buffer.from(d, 'base64url'), '', `holdfast ${purpose}`, sealingKeyBytes),
  )
}

/** @param place identifies what the secret belongs to. It is authenticated as associated data, so decryption needs the same value. */
export function seal(key: Uint8Array, secret: string, place: string): string {
  const iv = randomBytes(ivBytes)
  const cipher = createCipheriv(algorithm, key, iv).setAAD(Buffer.from(place))
  const sealed = Buffer.concat([cipher.update(secret, 'utf8'), cipher.final()])
  return Buffer.concat([iv, cipher.getAuthTag(), sealed]).toString('base64url')
}

/** @throws Error if the key or the associated data differs, or the ciphertext was altered */
export function unseal(key: Uint8Array, text: string, place: string): string {
  const bytes = Buffer.from(text, 'base64url')
  const decipher = createDecipheriv(algorithm, key, bytes.subarray(0, ivBytes), { authTagLength: tagBytes })
  decipher.setAAD(Buffer.from(place)).setAuthTag(bytes.subarray(ivBytes, ivBytes + tagBytes))
  return Buffer.concat([decipher.update(bytes.subarray(ivBytes + tagBytes)), decipher.final()]).toString(
    'utf8',
  )
}
