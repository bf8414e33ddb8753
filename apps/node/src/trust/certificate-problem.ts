/** Explains what is wrong with the certificate or the CA of one of the site's servers. */
import { X509Certificate } from 'node:crypto'
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { inEnglish, msg, type NodeText, timeValue } from '@holdfast/api/contract/node-text'
import { oneLine } from '@holdfast/api/contract/printable'

export interface CertificateProblem {
  code: 'wrong-host' | 'expired' | 'not-yet-valid' | 'unknown-ca' | 'tls'
  message: string
  text: NodeText
}

/** Limits text that the server controls. */
export const quote = (text: string): string => oneLine(text).slice(0, 200)
const utc = (atMs: number) =>
  timeValue(atMs, `${new Date(atMs).toISOString().slice(0, 19).replace('T', ' ')} UTC`)

const problem = (code: CertificateProblem['code'], text: NodeText): CertificateProblem => ({
  code,
  message: inEnglish(text),
  text,
})

/** The subjects of the messages, by the kind of server. */
const subjects = {
  'log server': { leaf: msg`The log server’s certificate`, ca: msg`The log server’s CA certificate` },
  'directory server': {
    leaf: msg`The directory server’s certificate`,
    ca: msg`The directory server’s CA certificate`,
  },
  'mail relay': { leaf: msg`The mail relay’s certificate`, ca: msg`The mail relay’s CA certificate` },
  provider: { leaf: msg`The provider’s certificate`, ca: msg`The provider’s CA certificate` },
}

/** @param socket has completed its handshake and is not authorized */
export function certificateProblem(
  socket: TLSSocket,
  { host, noun }: { host: string; noun: keyof typeof subjects },
  nowMs: number,
): CertificateProblem {
  const code = String(socket.authorizationError)
  const leaf = socket.getPeerCertificate(true)
  const names = subjects[noun]
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return problem(
      'wrong-host',
      msg`${names.leaf} is for ${quote(leaf.subjectaltname ?? String(leaf.subject?.CN))}, not for ${host}. Use a name from the certificate.`,
    )
  for (const certificate of code.startsWith('CERT_') ? chainOf(leaf) : []) {
    const [from, until] = [Date.parse(certificate.valid_from), Date.parse(certificate.valid_to)]
    const subject = certificate === leaf ? names.leaf : names.ca
    if (until < nowMs)
      return problem(
        'expired',
        msg`${subject} expired at ${utc(until)}; the node’s time is ${utc(nowMs)}. Replace the certificate or correct the clock.`,
      )
    if (from > nowMs)
      return problem(
        'not-yet-valid',
        msg`${subject} is not valid before ${utc(from)}; the node’s time is ${utc(nowMs)}. Replace the certificate or correct the clock.`,
      )
  }
  if (/SELF_SIGNED|UNABLE_TO_|CERT_SIGNATURE_FAILURE/.test(code))
    return problem(
      'unknown-ca',
      msg`${names.leaf} is from an unknown CA (${quote(String(leaf.issuer?.CN ?? 'no name'))}). Provide that CA’s certificate.`,
    )
  return problem('tls', msg`${names.leaf} is invalid (${quote(code)}). Replace it.`)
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
