/** Orders a certificate's chain, and checks it as a TLS client would. */
import type { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { duplexPair } from 'node:stream'
import { connect, createSecureContext, TLSSocket } from 'node:tls'
import { certificateLimits } from '@holdfast/api/contract/certificate'
import { joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import { utcValue } from '../../../platform/alerts.ts'
import { quote } from '../../../trust/certificate-problem.ts'
import { tlsClientOptions } from '../../../trust/tls-client.ts'
import { refusal } from './refusal.ts'

/** A new certificate may come from a CA whose clock is slightly ahead. */
const clockSkewMs = 5 * 60_000

/** The common name of a distinguished name, or else all of it. Node.js gives undefined for an empty one. */
export const commonName = (name = ''): string => quote(/^CN=(.*)$/m.exec(name)?.[1] ?? name)

export const isRoot = (certificate: X509Certificate): boolean =>
  certificate.subject === certificate.issuer && certificate.verify(certificate.publicKey)

/**
 * @param given must not contain unrelated certificates, unless the chain reaches a root
 * @param known the previous chain, because a renewed certificate often comes without one
 * @returns leaf first
 */
export function buildChain(
  leaf: X509Certificate,
  given: readonly X509Certificate[],
  known: readonly X509Certificate[],
): X509Certificate[] {
  const candidates = [...given, ...known].sort((a, b) => +b.validToDate - +a.validToDate)
  const chain = [leaf]
  let last = leaf
  while (!isRoot(last)) {
    const issuer = candidates.find(
      (each) => !chain.includes(each) && each.subject === last.issuer && last.verify(each.publicKey),
    )
    if (issuer === undefined) break
    if (chain.push(issuer) > certificateLimits.chainLength)
      throw refusal(msg`The chain has more than ${certificateLimits.chainLength} certificates.`)
    last = issuer
  }
  const unrelated = given.find((each) => !chain.some(({ publicKey }) => publicKey.equals(each.publicKey)))
  const hasGivenIssuer = chain.slice(1).some((each) => given.includes(each))
  if (unrelated === undefined || (isRoot(last) && hasGivenIssuer)) return chain
  if (chain.some(({ issuer }) => issuer === unrelated.subject))
    throw refusal(
      msg`The CA certificate "${commonName(unrelated.subject)}" has the issuer’s name, but another key. Provide the one whose key signed the chain.`,
    )
  const lacksIssuer = chain.find((_, index) => !given.some((each) => each === chain[index + 1])) ?? last
  throw refusal(
    msg`The chain is wrong or incomplete: "${commonName(unrelated.subject)}" did not sign it. Provide the certificate of the issuer "${commonName(lacksIssuer.issuer)}".`,
  )
}

export function checkDates(chain: readonly X509Certificate[], now: number): void {
  for (const [index, { subject, validFromDate, validToDate }] of chain.entries()) {
    const name = commonName(subject)
    const [from, until] = [utcValue(+validFromDate), utcValue(+validToDate)]
    const refuse = (problem: NodeText) =>
      refusal(joinTexts([problem, msg`The node’s time is ${utcValue(now)}.`]))
    if (+validToDate <= now)
      throw refuse(
        index === 0
          ? msg`The certificate expired at ${until}.`
          : msg`The chain’s CA certificate "${name}" expired at ${until}.`,
      )
    if (+validFromDate > now + clockSkewMs)
      throw refuse(
        index === 0
          ? msg`The certificate is not valid before ${from}.`
          : msg`The chain’s CA certificate "${name}" is not valid before ${from}.`,
      )
  }
}

/** A handshake in memory, in which OpenSSL checks key sizes, critical extensions, path length and name constraints. */
export async function testHandshake(
  served: { key: string; cert: string },
  anchor: X509Certificate,
): Promise<void> {
  const [near, far] = duplexPair()
  const sockets: TLSSocket[] = []
  try {
    const server = new TLSSocket(far, { isServer: true, secureContext: createSecureContext(served) })
    const client = connect({
      socket: near,
      ...tlsClientOptions({ ca: anchor.toString() }),
      checkServerIdentity: () => undefined,
    })
    sockets.push(server, client)
    server.on('error', (error) => client.destroy(error))
    await once(client, 'secureConnect')
  } catch (error) {
    const { code, reason, message } = error as Error & { code?: string; reason?: string }
    // `checkDates` uses the facility's time, which may differ from the machine's.
    if (code === 'CERT_NOT_YET_VALID' || code === 'CERT_HAS_EXPIRED') return
    if (message.includes('subtree violation'))
      throw refusal(msg`The certificate violates the name constraints of its CA.`)
    throw refusal(msg`TLS clients would reject the chain: ${quote(reason ?? message)}.`)
  } finally {
    for (const socket of sockets) socket.destroy()
  }
}
