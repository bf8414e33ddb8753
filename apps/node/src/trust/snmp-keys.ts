/** The cryptography of SNMPv3's user-based security model: RFC 3414 (MD5, SHA-1, DES), RFC 3826 (AES) and RFC 7860 (SHA-2). */

import { createCipheriv, createDecipheriv, createHash, createHmac, randomBytes } from 'node:crypto'
import type { SnmpAuthProtocol, SnmpPrivProtocol } from '@holdfast/api/contract/snmp-users'
import { snmpAuthProtocols, snmpPrivProtocols } from '@holdfast/api/contract/snmp-users'
import * as z from 'zod'

const hashes: Record<SnmpAuthProtocol, { hash: string; macBytes: number }> = {
  md5: { hash: 'md5', macBytes: 12 },
  sha: { hash: 'sha1', macBytes: 12 },
  'sha-224': { hash: 'sha224', macBytes: 16 },
  'sha-256': { hash: 'sha256', macBytes: 24 },
  'sha-384': { hash: 'sha384', macBytes: 32 },
  'sha-512': { hash: 'sha512', macBytes: 48 },
}

/** A key that is longer than the hash is extended as in the Blumenthal draft, or as in the Reeder draft, which Cisco follows. */
const ciphers: Record<SnmpPrivProtocol, { keyBytes: number; isReeder?: true }> = {
  des: { keyBytes: 16 },
  aes: { keyBytes: 16 },
  'aes-192': { keyBytes: 24 },
  'aes-256': { keyBytes: 32 },
  'aes-192-c': { keyBytes: 24, isReeder: true },
  'aes-256-c': { keyBytes: 32, isReeder: true },
}

const stretchedBytes = 1024 * 1024
const saltBytes = 8
const desBlockBytes = 8

/** The authoritative engine of a message: the sender of a trap, or the receiver of an inform. */
export interface Engine {
  id: Buffer
  boots: number
  time: number
}

/** A password, or the key that is derived from it (RFC 3414, section A.2) in hex. */
const secretSchema = z.union([z.object({ password: z.string() }), z.object({ key: z.string() })])
type Secret = z.infer<typeof secretSchema>

export const snmpCredentials = z.object({
  name: z.string(),
  auth: z.object({ protocol: z.enum(snmpAuthProtocols) }).and(secretSchema),
  priv: z
    .object({ protocol: z.enum(snmpPrivProtocols) })
    .and(secretSchema)
    .optional(),
})
export type SnmpCredentials = z.infer<typeof snmpCredentials>

/** A user's keys. Deriving them hashes 1 MB per password, so callers keep the object. */
export class SnmpKeys {
  readonly macBytes: number
  readonly #hash: string
  readonly #authKey: Buffer
  readonly #priv: { protocol: SnmpPrivProtocol; key: Buffer } | null

  constructor({ auth, priv }: SnmpCredentials) {
    this.macBytes = hashes[auth.protocol].macBytes
    this.#hash = hashes[auth.protocol].hash
    this.#authKey = this.#keyOf(auth)
    this.#priv = priv ? { protocol: priv.protocol, key: this.#keyOf(priv) } : null
  }

  /** The same user with keys in place of passwords. */
  static withoutPasswords(user: SnmpCredentials): SnmpCredentials {
    const keys = new SnmpKeys(user)
    const priv = keys.#priv
    return {
      name: user.name,
      auth: { protocol: user.auth.protocol, key: keys.#authKey.toString('hex') },
      ...(priv && { priv: { protocol: priv.protocol, key: priv.key.toString('hex') } }),
    }
  }

  /** @param message the message with zeros in place of the MAC */
  mac(message: Buffer, engine: Engine): Buffer {
    const key = this.#localize(this.#authKey, engine)
    return createHmac(this.#hash, key).update(message).digest().subarray(0, this.macBytes)
  }

  encrypt(plain: Buffer, engine: Engine): { data: Buffer; salt: Buffer } {
    const salt = randomBytes(saltBytes)
    const cipher = createCipheriv(...this.#cipher(engine, salt)).setAutoPadding(false)
    const padding = Buffer.alloc(this.#priv?.protocol === 'des' ? -plain.length & (desBlockBytes - 1) : 0)
    return { salt, data: Buffer.concat([cipher.update(plain), cipher.update(padding), cipher.final()]) }
  }

  /** A wrong key yields random bytes. @throws Error if the salt or the length does not fit the cipher */
  decrypt(data: Buffer, engine: Engine, salt: Buffer): Buffer {
    const decipher = createDecipheriv(...this.#cipher(engine, salt)).setAutoPadding(false)
    return Buffer.concat([decipher.update(data), decipher.final()])
  }

  #cipher(engine: Engine, salt: Buffer): [algorithm: string, key: Buffer, iv: Buffer] {
    if (this.#priv === null) throw new Error('The user has no privacy key.')
    const { keyBytes, isReeder } = ciphers[this.#priv.protocol]
    let key = this.#localize(this.#priv.key, engine)
    // One extension suffices: the shortest hash has 16 bytes, and the longest key 32.
    if (key.length < keyBytes)
      key = Buffer.concat([key, isReeder ? this.#localize(this.#stretch(key), engine) : this.#digest(key)])
    if (this.#priv.protocol === 'des') {
      // OpenSSL 3 has single DES only in its legacy provider. Triple DES with 3 equal keys is the same cipher.
      const single = key.subarray(0, desBlockBytes)
      const iv = Buffer.from(salt.map((byte, at) => byte ^ (key[desBlockBytes + at] ?? 0)))
      return ['des-ede3-cbc', Buffer.concat([single, single, single]), iv]
    }
    const clock = Buffer.alloc(8)
    clock.writeUInt32BE(engine.boots >>> 0, 0)
    clock.writeUInt32BE(engine.time >>> 0, 4)
    return [`aes-${keyBytes * 8}-cfb`, key.subarray(0, keyBytes), Buffer.concat([clock, salt])]
  }

  #keyOf(secret: Secret): Buffer {
    return 'key' in secret ? Buffer.from(secret.key, 'hex') : this.#stretch(Buffer.from(secret.password))
  }

  #stretch(password: Buffer): Buffer {
    return this.#digest(Buffer.alloc(stretchedBytes, password))
  }

  #localize(key: Buffer, { id }: Engine): Buffer {
    return this.#digest(Buffer.concat([key, id, key]))
  }

  #digest(bytes: Buffer): Buffer {
    return createHash(this.#hash).update(bytes).digest()
  }
}
