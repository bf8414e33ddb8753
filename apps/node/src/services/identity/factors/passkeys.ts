/**
 * Passkeys by WebAuthn: 1 the page asks for options with a challenge · 2 the browser lets the person choose and confirm
 * with a PIN, a finger or the face · 3 the answer is checked. That confirmation makes a passkey two factors in one.
 */
import { HoldfastError } from '@holdfast/api/contract/errors'
import type {
  NewPasskey,
  PageInput,
  PasskeyCreation,
  PasskeyRequest,
  PasskeyResponse,
} from '@holdfast/api/contract/passkeys'
import type { Clock } from '../../../platform/clock.ts'
import type { PersonRecord } from '../../../state/directory.ts'
import { Challenges } from '../../../trust/challenges.ts'
import { ownOrigin, relyingParty } from '../../../trust/relying-party.ts'

export interface PasskeysOptions {
  clock: Pick<Clock, 'monotonic'>
  /** Host names under which browsers reach this node without a warning; with an address, those whose passkeys count from there. */
  names: (remote?: string) => readonly string[]
  facility: () => string
}

export interface StoredPasskey {
  credentialId: string
  relyingParty: string
  /** COSE public key, base64url. */
  key: string
  counter: number
}

/** ES256 and RS256: what authenticators have, phones and Windows. */
const algorithms = [-7, -257]
const timeout = 5 * 60_000
const clientExtensionResults = {}
/** The address of somebody who comes through none. */
const noEdge = ''

export class Passkeys {
  readonly #o: PasskeysOptions
  readonly #challenges: Challenges

  constructor(options: PasskeysOptions) {
    this.#o = options
    this.#challenges = new Challenges(options.clock)
  }

  /** @param known the person's passkeys, of which a device gets no second one */
  creation(
    { host }: PageInput,
    person: Pick<PersonRecord, 'id' | 'name' | 'displayName'>,
    known: readonly { credentialId: string | null }[],
  ): PasskeyCreation {
    return {
      rp: { id: this.#partyAt(host), name: this.#o.facility() },
      user: {
        id: Buffer.from(person.id).toString('base64url'),
        name: person.name,
        displayName: person.displayName,
      },
      challenge: this.#challenges.make(),
      pubKeyCredParams: algorithms.map((alg) => ({ type: 'public-key', alg })),
      excludeCredentials: known.flatMap(({ credentialId }) =>
        credentialId === null ? [] : [{ type: 'public-key', id: credentialId }],
      ),
      authenticatorSelection: { residentKey: 'required', userVerification: 'required' },
      attestation: 'none',
      timeout,
    }
  }

  request({ host }: PageInput): PasskeyRequest {
    return {
      rpId: this.#partyAt(host),
      challenge: this.#challenges.make(),
      userVerification: 'required',
      timeout,
    }
  }

  /** @throws HoldfastError `proof-invalid` */
  async created({ response, ...rest }: NewPasskey, personId: string): Promise<StoredPasskey> {
    const { verifyRegistrationResponse } = await import('@simplewebauthn/server')
    const { decodeAttestationObject } = await import('@simplewebauthn/server/helpers')
    const { origin, party } = this.#from(response.clientDataJSON)
    const result = await this.#checked(personId, (expectedChallenge) => {
      // A chain of certificates names a list to be fetched from wherever it says; none was asked for.
      const object = new Uint8Array(Buffer.from(response.attestationObject, 'base64url'))
      if (decodeAttestationObject(object).get('attStmt').get('x5c') !== undefined)
        throw new Error('it includes attestation certificates')
      return verifyRegistrationResponse({
        response: { ...rest, response, clientExtensionResults },
        expectedChallenge,
        expectedOrigin: origin,
        expectedRPID: party,
        supportedAlgorithmIDs: algorithms,
      })
    })
    const { registrationInfo: info } = result
    if (info === undefined) throw invalid('its signature is invalid')
    const { id, publicKey, counter } = info.credential
    return {
      credentialId: id,
      relyingParty: party,
      key: Buffer.from(publicKey).toString('base64url'),
      counter,
    }
  }

  /** The new signature counter. @throws HoldfastError `proof-invalid` */
  async proven({ response, ...rest }: PasskeyResponse, stored: StoredPasskey): Promise<number> {
    const { verifyAuthenticationResponse } = await import('@simplewebauthn/server')
    const { userHandle, ...signed } = response
    const { origin } = this.#from(response.clientDataJSON)
    const { verified, authenticationInfo } = await this.#checked(stored.credentialId, (expectedChallenge) =>
      verifyAuthenticationResponse({
        response: {
          ...rest,
          response: { ...signed, ...(userHandle !== undefined && { userHandle }) },
          clientExtensionResults,
        },
        expectedChallenge,
        expectedOrigin: origin,
        expectedRPID: stored.relyingParty,
        credential: {
          id: stored.credentialId,
          publicKey: new Uint8Array(Buffer.from(stored.key, 'base64url')),
          counter: stored.counter,
        },
      }),
    )
    if (!verified) throw invalid('its signature is invalid')
    return authenticationInfo.newCounter
  }

  /**
   * Host name of the edge node on whose page a passkey says it was shown; null: at the core, and it counts from everywhere.
   * @throws HoldfastError `proof-invalid`
   */
  edgePageOf({ response }: PasskeyResponse): string | null {
    const { hostname } = new URL(this.#from(response.clientDataJSON).origin)
    return this.#o.names(noEdge).includes(hostname) ? null : hostname
  }

  /** @throws HoldfastError `proof-invalid` when what was shown on this page does not count from this address */
  checkPage(page: string | null, remote: string): void {
    if (page !== null && !this.#o.names(remote).includes(page))
      throw invalid(`it was presented at ${page} and is valid only there`)
  }

  /** Runs the library's check; the challenge is used up only when all else was right. */
  async #checked<Result extends { verified: boolean }>(
    owner: string,
    check: (expectedChallenge: (given: string) => boolean) => Promise<Result>,
  ): Promise<Result> {
    let answered = ''
    try {
      const result = await check((given) => {
        answered = given
        return this.#challenges.isOpen(given)
      })
      if (result.verified && !this.#challenges.take(answered, owner))
        throw new Error('its challenge was already used')
      return result
    } catch (error) {
      throw error instanceof HoldfastError ? error : invalid((error as Error).message, error)
    }
  }

  #partyAt(host: string): string {
    const party = relyingParty(host, this.#o.names())
    if (party !== null) return party
    throw new HoldfastError(
      'bad-request',
      `Passkeys do not work at ${host}. Open this node by its host name, such as ${this.host()}.`,
    )
  }

  /** A name at which passkeys work; with an address, for somebody who comes from there. */
  host(remote?: string): string {
    const names = this.#o.names(remote).filter((name) => name !== 'localhost')
    return names.find((name) => name.includes('.') && !name.endsWith('.local')) ?? names[0] ?? 'localhost'
  }

  #from(clientDataJson: string): { origin: string; party: string } {
    const origin = ownOrigin(clientDataJson, this.#o.names())
    if (origin === null) throw invalid('it was created for another site')
    return { origin, party: this.#partyAt(new URL(origin).hostname) }
  }
}

const invalid = (why: string, cause?: unknown) =>
  new HoldfastError('proof-invalid', `This passkey was not accepted: ${why}. Try again.`, { cause })
