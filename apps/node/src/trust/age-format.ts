/**
 * The age format (age-encryption.org/v1) with appends and random access, which the age library used for backups does not support. A
 * file consists of a header, a 16-byte nonce, and 64 KB segments that each have a 16-byte tag.
 *
 * The header is always `headerBytes` long, so that the file key can be rewrapped for other recipients in place. It is padded with a
 * stanza of an unknown type, which age allows. That stanza also identifies the recipients, which X25519 stanzas do not reveal.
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

/** The number of segments in a file of this size. An empty file has 1 empty segment. */
export const segmentsOf = (size: number): number => Math.max(1, Math.ceil(size / segmentBytes))
/** Where a segment begins on the disk. */
export const positionOf = (segment: number): number => headBytes + segment * sealedBytes
export const sizeOnDisk = (size: number): number => headBytes + size + segmentsOf(size) * tagBytes
/** The inverse of `sizeOnDisk`. */
export const contentSize = (onDisk: number): number =>
  onDisk - headBytes - Math.max(1, Math.ceil((onDisk - headBytes) / sealedBytes)) * tagBytes

const cipher = 'chacha20-poly1305'

/** The nonce is an 11-byte segment number followed by a byte that flags the last segment. */
function nonceOf(segment: number, isLast: boolean): Buffer {
  const nonce = Buffer.alloc(12)
  nonce.writeUIntBE(segment, 5, 6)
  nonce[11] = isLast ? 1 : 0
  return nonce
}

/** @returns the ciphertext and its tag. The key is a KeyObject, because passing raw bytes for each segment costs 25 % more. */
export function seal(key: KeyObject, segment: number, isLast: boolean, plain: Uint8Array): [Buffer, Buffer] {
  const sealer = createCipheriv(cipher, key, nonceOf(segment, isLast), { authTagLength: tagBytes })
  const sealed = sealer.update(plain)
  sealer.final()
  return [sealed, sealer.getAuthTag()]
}

/** @throws if the segment's content, number or last-segment flag differs from what was encrypted */
export function unseal(key: KeyObject, segment: number, isLast: boolean, sealed: Uint8Array): Buffer {
  const opener = createDecipheriv(cipher, key, nonceOf(segment, isLast), { authTagLength: tagBytes })
  opener.setAuthTag(sealed.subarray(-tagBytes))
  const plain = opener.update(sealed.subarray(0, -tagBytes))
  opener.final()
  return plain
}

/**
 * Encrypts a whole file. Returns its on-disk pieces, its key, and the SHA-256 of its segments' tags in hex.
 * @throws RangeError like `newHead`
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

/** Passes a KeyObject, because `hkdfSync` spends longer on finding out that raw bytes are not one than on the derivation. */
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

/** The PKCS #8 encoding of an X25519 key is this prefix followed by the 32 key bytes. */
const pkcs8 = Buffer.from('302e020100300506032b656e04220420', 'hex')

/** @param secret `AGE-SECRET-KEY-1…` */
export function identityOf(secret: string): KeyObject {
  const raw = bech32.decodeToBytes(secret.toLowerCase()).bytes
  return createPrivateKey({ key: Buffer.concat([pkcs8, raw]), format: 'der', type: 'pkcs8' })
}

/**
 * Creates the head of a new file: a random file key wrapped for each recipient (`age1…`), and a nonce. Also returns the payload key.
 * @throws RangeError if the recipients do not fit into the header
 */
export function newHead(recipients: readonly string[]): { head: Buffer; key: KeyObject } {
  const [fileKey, nonce] = [randomBytes(16), randomBytes(nonceBytes)]
  return {
    head: Buffer.concat([header(fileKey, recipients), nonce]),
    key: hkdf(fileKey, nonce, 'payload'),
  }
}

/** Caches each identity's raw public key. */
const publicHalves = new WeakMap<KeyObject, Buffer>()
function publicHalf(identity: KeyObject): Buffer {
  const half = publicHalves.get(identity) ?? rawPublic(createPublicKey(identity))
  publicHalves.set(identity, half)
  return half
}

/** Returns the file's head with its key wrapped for other recipients. */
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

/** The padding stanza begins with a hash of all recipients. */
const fillStart = (recipients: readonly string[]): string =>
  `-> fill-grease ${hash('sha256', recipients.join()).slice(0, 32)} `

/** Returns the payload key. @throws if none of the identities decrypts the header, or the header was altered */
export function contentKey(head: Uint8Array, identities: readonly KeyObject[]): KeyObject {
  return hkdf(unwrap(head, identities), head.subarray(headerBytes, headBytes), 'payload')
}

/** This cache needs no limit: every new file has the same few recipients, the facility's key and the recovery key. */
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
  // The rest of the header is a newline, an empty body line, '--- ' with a 43-character MAC, and a newline.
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

/** Unwraps the file key from a stanza. Returns null if the stanza is for another recipient. */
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
  const statedMac = Buffer.from(text.slice(end + 1, -1), 'base64')
  return statedMac.length === mac.length && timingSafeEqual(mac, statedMac)
}
