/** Answers HTTP-01 (RFC 8555, section 8.3) and TLS-ALPN-01 (RFC 8737) challenges while an order is being validated. */
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import { createSecureContext, type SecureContext } from 'node:tls'
import { acmeChallenges, certificateLimits } from '@holdfast/api/contract/certificate'
import { HoldfastError } from '@holdfast/api/contract/errors'
import * as z from 'zod'
import { readEnvironment } from '../../../../config/env.ts'
import { nodeCall, noResult } from '../../../../data/calls/definition.ts'
import { appliancePaths } from '../../../../machine/paths.ts'
import { runningSlot } from '../../../../machine/release.ts'
import { loadX509 } from '../../../../trust/ca.ts'
import { createKey, signerOf } from '../signing-request.ts'

/** `lifeMs` ends the challenges of a leader that has failed. */
const responderLimits = { lifeMs: 5 * 60_000, connections: 128, idleMs: 5000 }
const acmeIdentifier = '1.3.6.1.5.5.7.1.31'

const text = z.string().max(500)
const challengeSet = z.object({
  type: z.enum(acmeChallenges),
  httpPort: z.int().min(1).max(65_535),
  /** Empty: the validation has ended. */
  challenges: z
    .array(z.object({ name: text, token: text, keyAuthorization: text }))
    .max(certificateLimits.names),
})
type ChallengeSet = z.output<typeof challengeSet>
export type Challenge = ChallengeSet['challenges'][number]

export const challengeCall = nodeCall('certificate.challenges', challengeSet, noResult)

export class ChallengeResponder {
  readonly #host: string
  readonly #contexts = new Map<string, SecureContext>()
  #server: Server | null = null
  #expiry: NodeJS.Timeout | undefined

  constructor(host: string) {
    this.#host = host
  }

  /** Replaces the open challenges. */
  async set({ type, httpPort, challenges }: ChallengeSet): Promise<void> {
    this.close()
    if (challenges.length === 0) return
    this.#expiry = setTimeout(() => this.close(), responderLimits.lifeMs).unref()
    if (type === 'http-01') return await this.#listen(httpPort, challenges)
    for (const challenge of challenges) this.#contexts.set(challenge.name, await this.#context(challenge))
  }

  contextFor(name: string): SecureContext | undefined {
    return this.#contexts.get(name.toLowerCase())
  }

  close(): void {
    clearTimeout(this.#expiry)
    this.#contexts.clear()
    this.#server?.close().closeAllConnections()
    this.#server = null
  }

  async #listen(port: number, challenges: Challenge[]): Promise<void> {
    if (port !== 80 && runningSlot(appliancePaths(readEnvironment().machineRoot)) !== null)
      throw new HoldfastError('conflict', `The appliance's firewall blocks port ${port}. Use HTTP port 80.`)
    const server = createServer(({ url }, response) => {
      const found = challenges.find(({ token }) => url === `/.well-known/acme-challenge/${token}`)
      response.writeHead(found ? 200 : 404, {
        'Content-Type': 'application/octet-stream',
        Connection: 'close',
      })
      response.end(found?.keyAuthorization)
    })
    server.maxConnections = responderLimits.connections
    // A failed accept must not end the process; the validation reports it.
    this.#server = server.setTimeout(responderLimits.idleMs).on('error', () => {})
    // Without a host, Node.js falls back to IPv4 on a machine that lacks IPv6.
    server.listen({ port, ...(this.#host !== '::' && { host: this.#host }) })
    await once(server, 'listening').catch(({ code }: NodeJS.ErrnoException) => {
      throw new HoldfastError(
        'conflict',
        `Port ${port} cannot be opened (${code}). Forward port 80 to another HTTP port, or use TLS-ALPN-01.`,
      )
    })
  }

  async #context({ name, keyAuthorization }: Challenge): Promise<SecureContext> {
    const x509 = await loadX509()
    const key = await createKey('ecdsa-p256')
    const digest = createHash('sha256').update(keyAuthorization).digest()
    const octetString = Uint8Array.of(0x04, digest.length, ...digest)
    const certificate = await x509.X509CertificateGenerator.createSelfSigned({
      ...signerOf(key),
      name: 'CN=ACME challenge',
      extensions: [
        new x509.SubjectAlternativeNameExtension([{ type: 'dns', value: name }]),
        new x509.Extension(acmeIdentifier, true, octetString),
      ],
    })
    return createSecureContext({ key, cert: certificate.toString('pem') })
  }
}
