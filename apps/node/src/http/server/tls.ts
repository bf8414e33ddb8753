import {
  createSecureContext,
  type SecureContext,
  type SecureContextOptions,
  type TLSSocket,
  type TlsOptions,
} from 'node:tls'
import type { ServedCertificate, TlsMaterial } from '../dependencies.ts'
import { httpBounds } from '../limits/bounds.ts'

/**
 * Key exchanges in order of preference. The first is safe against a future quantum computer that decrypts what was
 * recorded today; it costs 6 KB of memory per connection, which the budget of 75 KB holds.
 */
const keyExchanges = 'X25519MLKEM768:X25519:P-256'

/** TLS options for new connections. TLS 1.3 only: every client is ours or a current browser. */
export function secureContextOptions(tls: ServedCertificate): SecureContextOptions {
  return {
    key: tls.key,
    cert: tls.cert,
    minVersion: 'TLSv1.3',
    ecdhCurve: keyExchanges,
    sessionTimeout: httpBounds.resumeSeconds,
  }
}

/** What a client gets that asks for this name (RFC 6066, section 3); undefined: the certificate for all others. */
export type ContextsByName = (servername: string) => SecureContext | undefined

export function contextsByName({ byName = [] }: TlsMaterial): ContextsByName {
  const contexts = new Map<string, SecureContext>()
  for (const served of byName) {
    const context = createSecureContext(secureContextOptions(served))
    for (const name of served.names) if (!contexts.has(name)) contexts.set(name, context)
  }
  return (servername) => contexts.get(servername.toLowerCase())
}

const acmeProtocol = 'acme-tls/1'

/** Selects the protocol and the certificate. In TLS 1.3, OpenSSL calls the ALPN callback first. */
export function handshakeCallbacks(byName: ContextsByName, acmeChallenge?: ContextsByName): TlsOptions {
  /** The connections that validate a TLS-ALPN-01 challenge (RFC 8737, section 3). */
  const validations = new WeakMap<TLSSocket, SecureContext>()
  return {
    // Node copies `ALPNProtocols` into the buffer pool for each socket, which then retains a whole slab of 64 KB.
    ALPNCallback(this: TLSSocket, { servername, protocols }) {
      if (protocols.includes('http/1.1')) return 'http/1.1'
      const challenge = servername && protocols.includes(acmeProtocol) && acmeChallenge?.(servername)
      if (!challenge) return undefined
      validations.set(this, challenge)
      return acmeProtocol
    },
    SNICallback(this: TLSSocket, name, answerWith) {
      answerWith(null, validations.get(this) ?? byName(name))
    },
  }
}
