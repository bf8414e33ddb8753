/** Encrypts content whose files a page cannot delete. The key is in a database that a sign-out deletes. */
import { transact } from './databases.ts'

const ivBytes = 12

export async function loadKey(): Promise<CryptoKey> {
  const read = () => transact<CryptoKey | undefined>('tabKey', 'readonly', (rows) => rows.get('key'))
  const known = await read()
  if (known !== undefined) return known
  const made = await crypto.subtle.generateKey({ name: 'AES-GCM', length: 256 }, false, [
    'encrypt',
    'decrypt',
  ])
  // This fails if another tab was first.
  await transact('tabKey', 'readwrite', (rows) => rows.add(made, 'key')).catch(() => {})
  return (await read()) ?? made
}

/** The person's ID is authenticated, so the browser's next user cannot decrypt the content. */
function algorithm(person: string, iv: Uint8Array<ArrayBuffer>): AesGcmParams {
  return { name: 'AES-GCM', iv, additionalData: new TextEncoder().encode(person) }
}

/** @returns the IV, followed by the ciphertext */
export async function encrypt(
  key: CryptoKey,
  person: string,
  plain: BufferSource,
): Promise<Uint8Array<ArrayBuffer>> {
  const iv = crypto.getRandomValues(new Uint8Array(ivBytes))
  const ciphertext = new Uint8Array(await crypto.subtle.encrypt(algorithm(person, iv), key, plain))
  const encrypted = new Uint8Array(ivBytes + ciphertext.length)
  encrypted.set(iv)
  encrypted.set(ciphertext, ivBytes)
  return encrypted
}

/** @throws if the content is another user's, or a sign-out has replaced its key */
export function decrypt(
  key: CryptoKey,
  person: string,
  encrypted: Uint8Array<ArrayBuffer>,
): Promise<ArrayBuffer> {
  const iv = encrypted.subarray(0, ivBytes)
  return crypto.subtle.decrypt(algorithm(person, iv), key, encrypted.subarray(ivBytes))
}
