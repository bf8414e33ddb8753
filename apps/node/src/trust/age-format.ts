/**
 * The age format (age-encryption.org/v1) for files that grow piece by piece and are read from anywhere, which the library for backups
 * cannot do. A file is a header, 16 bytes of nonce, and segments of 64 KB, each with a tag of 16 bytes.
 *
 * The header always has `headerBytes`, so that the file's key can be wrapped for other recipients in place; a stanza that no
 * program knows fills it up, which age allows. It also says for whom the key is wrapped, which the others do not show.
 */
import {
  createCipheriv,
  createDecipheriv,
  createHmac,
  createPrivateKey,
  createPublicKey,
  createSecretKey,
  diffieHellman,
  generateKeyPairSync,
  hash,
  hkdfSync,
  type KeyObject,
  randomBytes,
  timingSafeEqual,
} from 'node:crypto'
import { bech32 } from '@scure/base'

export const segmentBytes = 65_536
export const tagBytes = 16
export const sealedBytes = segmentBytes + tagBytes
const headerBytes = 1024
const nonceBytes = 16
/** Header and nonce. */
export const headBytes = headerBytes + nonceBytes

/** Segments of a file of this size; an empty file has one, which is empty. */
export const segmentsOf = (size: number): number => Math.max(1, Math.ceil(size / segmentBytes))
/** Where a segment begins on the disk. */
export const positionOf = (segment: number): number => headBytes + segment * sealedBytes
export const sizeOnDisk = (size: number): number => headBytes + size + segmentsOf(size) * tagBytes
/** The inverse of `sizeOnDisk`. */
export const contentSize = (onDisk: number): number =>
  onDisk - headBytes - Math.max(1, Math.ceil((onDisk - headBytes) / sealedBytes)) * tagBytes

const cipher = 'chacha20-poly1305'

/** Eleven bytes of number, one that marks the last segment. */
function nonceOf(segment: number, isLast: boolean): Buffer {
  const nonce = Buffer.alloc(12)
  nonce.writeUIntBE(segment, 5, 6)
  nonce[11] = isLast ? 1 : 0
  return nonce
}

/** @returns the ciphertext and its tag. The key is a KeyObject: taking bytes for each segment costs a quarter more. */
export function seal(key: KeyObject, segment: number, isLast: boolean, plain: Uint8Array): [Buffer, Buffer] {
  const sealer = createCipheriv(cipher, key, nonceOf(segment, isLast), { authTagLength: tagBytes })
  const sealed = sealer.update(plain)
  sealer.final()
  return [sealed, sealer.getAuthTag()]
}

/** @throws when a byte of it, its number or its place at the end is not what was written */
export function unseal(key: KeyObject, segment: number, isLast: boolean, sealed: Uint8Array): Buffer {
  const opener = createDecipheriv(cipher, key, nonceOf(segment, isLast), { authTagLength: tagBytes })
  opener.setAuthTag(sealed.subarray(-tagBytes))
  const plain = opener.update(sealed.subarray(0, -tagBytes))
  opener.final()
  return plain
}

/**
 * A whole file as it lies on the disk, with its key and the SHA-256 of its segments' tags, hex.
 * @throws RangeError as `newHead`
 */
export function sealWhole(
  content: Uint8Array,
  recipients: readonly string[],
): { pieces: Buffer[]; digest: string; key: KeyObject } {
  const { head, key } = newHead(recipients)
  const last = segmentsOf(content.length) - 1
  const segments = Array.from({ length: last + 1 }, (_, n) =>
    seal(key, n, n === last, content.subarray(n * segmentBytes, (n + 1) * segmentBytes)),
  )
  const digest = hash('sha256', Buffer.concat(segments.map(([, tag]) => tag)))
  return { pieces: [head, ...segments.flat()], digest, key }
}

/** It takes a KeyObject too: telling that bytes are none costs it more than the rest. */
const hkdf = (key: Uint8Array, salt: Uint8Array | string, info: string): KeyObject =>
  createSecretKey(Buffer.from(hkdfSync('sha256', createSecretKey(key), salt, info, 32)))

const base64 = (bytes: Buffer): string => bytes.toString('base64').replaceAll('=', '')
const x25519Info = 'age-encryption.org/v1/X25519'
const publicKeyOf = (raw: Uint8Array): KeyObject =>
  createPublicKey({
    key: { kty: 'OKP', crv: 'X25519', x: Buffer.from(raw).toString('base64url') },
    format: 'jwk',
  })
const rawPublic = (key: KeyObject): Buffer => Buffer.from(key.export({ format: 'jwk' }).x ?? '', 'base64url')

/** PKCS #8 of an X25519 key is this and the 32 bytes. */
const pkcs8 = Buffer.from('302e020100300506032b656e04220420', 'hex')

/** @param secret `AGE-SECRET-KEY-1…` */
export function identityOf(secret: string): KeyObject {
  const raw = bech32.decodeToBytes(secret.toLowerCase()).bytes
  return createPrivateKey({ key: Buffer.concat([pkcs8, raw]), format: 'der', type: 'pkcs8' })
}

/**
 * The beginning of a new file: a random key, wrapped for each recipient (`age1…`), and a nonce. With it the key of its segments.
 * @throws RangeError when there are more recipients than the header has room for
 */
export function newHead(recipients: readonly string[]): { head: Buffer; key: KeyObject } {
  const [fileKey, nonce] = [randomBytes(16), randomBytes(nonceBytes)]
  return {
    head: Buffer.concat([header(fileKey, recipients), nonce]),
    key: hkdf(fileKey, nonce, 'payload'),
  }
}

/** Public halves of keys that were used, as they stand in headers. */
const publicHalves = new WeakMap<KeyObject, Buffer>()
function publicHalf(identity: KeyObject): Buffer {
  const half = publicHalves.get(identity) ?? rawPublic(createPublicKey(identity))
  publicHalves.set(identity, half)
  return half
}

/** The same file's beginning for other recipients. */
export function rewrap(
  head: Uint8Array,
  identities: readonly KeyObject[],
  recipients: readonly string[],
): Buffer {
  const nonce = head.subarray(headerBytes, headBytes)
  return Buffer.concat([header(unwrap(head, identities), recipients), nonce])
}

/** Whether a file's key is wrapped for exactly these recipients. */
export const isWrappedFor = (head: Uint8Array, recipients: readonly string[]): boolean =>
  Buffer.from(head.subarray(0, headerBytes)).includes(fillStart(recipients))

/** Whether a header has the layout that `header` writes, whatever its recipients. */
export const isWellFormed = (head: Uint8Array): boolean =>
  /^age-encryption\.org\/v1\n(-> X25519 \S{43}\n\S{43}\n)+-> fill-grease [0-9a-f]{32} \.+\n\n--- \S{43}\n$/.test(
    Buffer.from(head.subarray(0, headerBytes)).toString('latin1'),
  )

/** The stanza that fills the header up begins with a hash of all recipients. */
const fillStart = (recipients: readonly string[]): string =>
  `-> fill-grease ${hash('sha256', recipients.join()).slice(0, 32)} `

/** The key of the segments. @throws when the file is for none of these identities, or its header was altered */
export function contentKey(head: Uint8Array, identities: readonly KeyObject[]): KeyObject {
  return hkdf(unwrap(head, identities), head.subarray(headerBytes, headBytes), 'payload')
}

/** Those of the facility and of the paper: few, and each new file is for them. */
const recipientKeys = new Map<string, { theirs: Buffer; publicKey: KeyObject }>()
function recipientKey(recipient: string): { theirs: Buffer; publicKey: KeyObject } {
  const known = recipientKeys.get(recipient)
  if (known !== undefined) return known
  const theirs = Buffer.from(bech32.decodeToBytes(recipient).bytes)
  const made = { theirs, publicKey: publicKeyOf(theirs) }
  recipientKeys.set(recipient, made)
  return made
}

function header(fileKey: Buffer, recipients: readonly string[]): Buffer {
  let text = 'age-encryption.org/v1\n'
  for (const recipient of recipients) {
    const { theirs, publicKey } = recipientKey(recipient)
    const own = generateKeyPairSync('x25519')
    const share = rawPublic(own.publicKey)
    const secret = diffieHellman({ privateKey: own.privateKey, publicKey })
    const wrapped = seal(hkdf(secret, Buffer.concat([share, theirs]), x25519Info), 0, false, fileKey)
    text += `-> X25519 ${base64(share)}\n${base64(Buffer.concat(wrapped))}\n`
  }
  text += fillStart(recipients)
  // What is missing: a line end, an empty body line, '--- ' with 43 characters and a line end.
  const fill = headerBytes - text.length - '\n\n--- \n'.length - 43
  if (fill < 1) throw new RangeError('too many recipients for the file header')
  text += `${'.'.repeat(fill)}\n\n---`
  const mac = createHmac('sha256', hkdf(fileKey, '', 'header'))
    .update(text)
    .digest()
  return Buffer.from(`${text} ${base64(mac)}\n`)
}

function unwrap(head: Uint8Array, identities: readonly KeyObject[]): Buffer {
  const text = Buffer.from(head.subarray(0, headerBytes)).toString('latin1')
  for (const identity of identities) {
    const mine = publicHalf(identity)
    for (const [, share = '', body = ''] of text.matchAll(/^-> X25519 (\S{43})\n(\S{43})\n/gm)) {
      const key = opened(identity, mine, Buffer.from(share, 'base64'), Buffer.from(body, 'base64'))
      if (key !== null && isGenuine(text, key)) return key
    }
  }
  throw new Error('no key of this facility decrypts the file, or its header was altered')
}

/** Null: it is wrapped for somebody else. */
function opened(identity: KeyObject, mine: Buffer, share: Buffer, body: Buffer): Buffer | null {
  try {
    const secret = diffieHellman({ privateKey: identity, publicKey: publicKeyOf(share) })
    return unseal(hkdf(secret, Buffer.concat([share, mine]), x25519Info), 0, false, body)
  } catch {
    return null
  }
}

function isGenuine(text: string, key: Buffer): boolean {
  const end = text.lastIndexOf('---') + 3
  const mac = createHmac('sha256', hkdf(key, '', 'header'))
    .update(text.slice(0, end))
    .digest()
  const said = Buffer.from(text.slice(end + 1, -1), 'base64')
  return said.length === mac.length && timingSafeEqual(mac, said)
}
