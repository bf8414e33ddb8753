/** Explains what is wrong with the certificate or the CA of one of the site's servers. */
import { X509Certificate } from 'node:crypto'
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { oneLine } from '@holdfast/api/contract/printable'

export interface CertificateProblem {
  code: 'wrong-host' | 'expired' | 'not-yet-valid' | 'unknown-ca' | 'tls'
  message: string
}

/** Limits text that the server controls. */
export const quote = (text: string): string => oneLine(text).slice(0, 200)
const utc = (atMs: number): string => `${new Date(atMs).toISOString().slice(0, 19).replace('T', ' ')} UTC`

/**
 * @param socket has completed its handshake and is not authorized
 * @param noun names the server in the message, such as "log server"
 */
export function certificateProblem(
  socket: TLSSocket,
  { host, noun }: { host: string; noun: string },
  nowMs: number,
): CertificateProblem {
  const code = String(socket.authorizationError)
  const leaf = socket.getPeerCertificate(true)
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return {
      code: 'wrong-host',
      message: `The ${noun}’s certificate is for ${quote(leaf.subjectaltname ?? String(leaf.subject?.CN))}, not for ${host}. Use a name from the certificate.`,
    }
  for (const certificate of code.startsWith('CERT_') ? chainOf(leaf) : []) {
    const [from, until] = [Date.parse(certificate.valid_from), Date.parse(certificate.valid_to)]
    const subject = certificate === leaf ? `The ${noun}’s certificate` : `The ${noun}’s CA certificate`
    const advice = `the node’s time is ${utc(nowMs)}. Replace the certificate or correct the clock.`
    if (until < nowMs) return { code: 'expired', message: `${subject} expired at ${utc(until)}; ${advice}` }
    if (from > nowMs)
      return { code: 'not-yet-valid', message: `${subject} is not valid before ${utc(from)}; ${advice}` }
  }
  if (/SELF_SIGNED|UNABLE_TO_|CERT_SIGNATURE_FAILURE/.test(code))
    return {
      code: 'unknown-ca',
      message: `The ${noun}’s certificate is from an unknown CA (${quote(String(leaf.issuer?.CN ?? 'no name'))}). Provide that CA’s certificate.`,
    }
  return { code: 'tls', message: `The ${noun}’s certificate is invalid (${quote(code)}). Replace it.` }
}

export function chainOf(leaf: DetailedPeerCertificate): Set<DetailedPeerCertificate> {
  // A root is its own issuer, which ends the iteration.
  const chain = new Set([leaf])
  for (const { issuerCertificate } of chain) if (issuerCertificate) chain.add(issuerCertificate)
  return chain
}

/** @throws HoldfastError `bad-request` for a damaged certificate, which TLS would silently ignore */
export function caCertificates(pem: string | null): X509Certificate[] {
  const begin = '-----BEGIN CERTIFICATE-----'
  return (pem?.split(begin).slice(1) ?? []).map((block, index) => {
    try {
      return new X509Certificate(begin + block)
    } catch {
      throw new HoldfastError('bad-request', `ca: certificate ${index + 1} is damaged or incomplete`)
    }
  })
}

/** @throws like `caCertificates` */
export const caFingerprints = (pem: string | null): string[] =>
  caCertificates(pem).map(({ fingerprint256 }) => fingerprint256)
