/** A device that keeps a passkey, with an owner who always confirms: what a browser would send (WebAuthn level 3, section 6). */
import { createHash, generateKeyPairSync, randomBytes, sign } from 'node:crypto'
import type {
  NewPasskey,
  PasskeyCreation,
  PasskeyRequest,
  PasskeyResponse,
} from '@holdfast/api/contract/passkeys'
import { isoCBOR } from '@simplewebauthn/server/helpers'

const flag = { present: 0x01, verified: 0x04, attested: 0x40 }

export interface Behaviour {
  /** The page's origin. */
  origin: string
  /** False: the owner only touched it. */
  isVerified?: boolean
  /** The answer carries a certificate of the maker. */
  isCertified?: boolean
}

export class SoftPasskey {
  readonly id = randomBytes(16).toString('base64url')
  readonly #keys = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  #counter = 0

  create({ rp, challenge }: PasskeyCreation, page: Behaviour): NewPasskey {
    const { x = '', y = '' } = this.#keys.publicKey.export({ format: 'jwk' })
    const id = Buffer.from(this.id, 'base64url')
    const key = isoCBOR.encode(
      new Map<number, number | Uint8Array>([
        [1, 2],
        [3, -7],
        [-1, 1],
        [-2, new Uint8Array(Buffer.from(x, 'base64url'))],
        [-3, new Uint8Array(Buffer.from(y, 'base64url'))],
      ]),
    )
    const credential = Buffer.concat([Buffer.alloc(16), Buffer.from([0, id.length]), id, key])
    const authData = Buffer.concat([this.#data(rp.id, page, flag.attested), credential])
    const statement = new Map(page.isCertified ? [['x5c', [new Uint8Array(8)]]] : [])
    const attestationObject = isoCBOR.encode(
      new Map<string, string | Uint8Array | typeof statement>([
        ['fmt', 'none'],
        ['attStmt', statement],
        ['authData', new Uint8Array(authData)],
      ]),
    )
    const clientDataJSON = clientData('webauthn.create', challenge, page).toString('base64url')
    return {
      ...this.#credential,
      response: { clientDataJSON, attestationObject: Buffer.from(attestationObject).toString('base64url') },
    }
  }

  show({ rpId, challenge }: PasskeyRequest, page: Behaviour): PasskeyResponse {
    this.#counter += 1
    const authData = this.#data(rpId, page, 0)
    const client = clientData('webauthn.get', challenge, page)
    const signed = Buffer.concat([authData, createHash('sha256').update(client).digest()])
    return {
      ...this.#credential,
      response: {
        clientDataJSON: client.toString('base64url'),
        authenticatorData: authData.toString('base64url'),
        signature: sign('sha256', signed, this.#keys.privateKey).toString('base64url'),
      },
    }
  }

  get #credential() {
    return { id: this.id, rawId: this.id, type: 'public-key' } as const
  }

  #data(party: string, { isVerified = true }: Behaviour, more: number): Buffer {
    const counter = Buffer.alloc(4)
    counter.writeUInt32BE(this.#counter)
    const flags = flag.present | (isVerified ? flag.verified : 0) | more
    return Buffer.concat([createHash('sha256').update(party).digest(), Buffer.from([flags]), counter])
  }
}

const clientData = (type: string, challenge: string, { origin }: Behaviour): Buffer =>
  Buffer.from(JSON.stringify({ type, challenge, origin, crossOrigin: false }))
