/** The options of every TLS connection to a server outside the facility. Connections between nodes pin the facility's CA instead. */
import { isIP } from 'node:net'
import { createSecureContext, getCACertificates, type SecureContext } from 'node:tls'

export interface TlsClient {
  /** Sent as SNI. Omit it for an HTTPS agent, which takes it from each URL. */
  host?: string
  /** PEM certificates that replace the public and system CAs. */
  ca?: string | null
  /** PEM certificates that are trusted in addition. */
  extraCas?: readonly string[]
  /**
   * The handshake succeeds with any certificate, so the caller must check `socket.authorized` before it writes.
   * Node's own rejection discards the certificate, which `certificateProblem` needs.
   */
  callerVerifies?: boolean
}

/** Kept, because loading the trust store blocks the main thread. */
let systemContext: SecureContext | undefined

export function tlsClientOptions({ host, ca = null, extraCas = [], callerVerifies = false }: TlsClient) {
  return {
    secureContext: contextFor(ca, extraCas),
    rejectUnauthorized: !callerVerifies,
    // RFC 6066, section 3: SNI must not be an IP address.
    ...(host !== undefined && isIP(host) === 0 && { servername: host }),
  }
}

function contextFor(ca: string | null, extraCas: readonly string[]): SecureContext {
  if (ca !== null) return trusting([ca, ...extraCas])
  if (extraCas.length > 0) return trusting([...systemCas(), ...extraCas])
  systemContext ??= trusting(systemCas())
  return systemContext
}

/** "default" includes NODE_EXTRA_CA_CERTS. */
const systemCas = (): string[] => [...getCACertificates('default'), ...getCACertificates('system')]

/** A partial chain lets an intermediate CA, or the server's own certificate, be trusted without its root. */
const trusting = (cas: string[]): SecureContext =>
  createSecureContext({ ca: [...new Set(cas)], allowPartialTrustChain: true, minVersion: 'TLSv1.2' })
