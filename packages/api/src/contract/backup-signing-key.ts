/**
 * The key by which nodes sign the backups for a recovery key. It follows from the secret half by HKDF-SHA-256 (RFC 5869), so
 * the paper is enough to check a signature, and it opens nothing.
 * @param secret AGE-SECRET-KEY-1…
 * @returns 32 bytes, hex
 */
export async function backupSigningKey(secret: string): Promise<string> {
  const bytes = (text: string) => new TextEncoder().encode(text)
  const material = await crypto.subtle.importKey('raw', bytes(secret), 'HKDF', false, ['deriveBits'])
  const how = { name: 'HKDF', hash: 'SHA-256', salt: bytes(''), info: bytes('holdfast backup signature 1') }
  const key = new Uint8Array(await crypto.subtle.deriveBits(how, material, 256))
  return Array.from(key, (byte) => byte.toString(16).padStart(2, '0')).join('')
}
