/** Explains why a connection to the log server failed. */
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls'
import type { LogServerProblem } from '@holdfast/api/contract/audit-forwarding'
import { oneLine } from '@holdfast/api/contract/printable'

/** Limits text that the server controls. */
const quote = (text: string): string => oneLine(text).slice(0, 200)
const utc = (atMs: number): string => `${new Date(atMs).toISOString().slice(0, 19).replace('T', ' ')} UTC`

export type Phase = 'connect' | 'handshake' | 'transfer'

export function timeoutProblem(phase: Phase, address: string, timeoutMs: number): LogServerProblem {
  const within = `within ${timeoutMs / 1000} s`
  const message = {
    connect: `${address} did not respond ${within}. Check the address and the firewall rules.`,
    handshake: `${address} accepted the connection, but did not answer the TLS handshake ${within}. Check that the port uses TLS.`,
    transfer: `${address} did not finish reading and close the connection ${within}. Check the log server’s load and the network.`,
  }[phase]
  return { code: phase === 'handshake' ? 'not-tls' : 'timeout', message }
}

export function closedProblem(phase: Phase, address: string): LogServerProblem {
  return phase === 'transfer'
    ? {
        code: 'closed',
        message: `${address} closed the connection early. Check that the log server is running and does not require a client certificate.`,
      }
    : {
        code: 'not-tls',
        message: `${address} did not complete the TLS handshake. Check that the port uses TLS.`,
      }
}

export function socketProblem(
  phase: Phase,
  address: string,
  { code = '', message, reason }: NodeJS.ErrnoException & { reason?: string },
): LogServerProblem {
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN')
    return { code: 'name', message: `The host name of ${address} does not resolve. Check the name and DNS.` }
  if (code === 'ECONNREFUSED')
    return {
      code: 'refused',
      message: `${address} refused the connection. Check the port and that the log server is running.`,
    }
  if (phase === 'connect')
    return {
      code: 'unreachable',
      message: `${address} is unreachable (${code || quote(message)}). Check the address and the route.`,
    }
  if (!/ALERT|UNSUPPORTED_PROTOCOL/.test(code)) return closedProblem(phase, address)
  return {
    code: 'tls',
    message: `TLS with ${address} failed: ${quote(reason ?? message)}. The server must offer TLS 1.2 or later and must not require a client certificate.`,
  }
}

/** @param socket has completed its handshake and is not authorized */
export function certificateProblem(socket: TLSSocket, host: string, nowMs: number): LogServerProblem {
  const code = String(socket.authorizationError)
  const leaf = socket.getPeerCertificate(true)
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return {
      code: 'wrong-host',
      message: `The log server’s certificate is for ${quote(leaf.subjectaltname ?? String(leaf.subject?.CN))}, not for ${host}. Use a name from the certificate.`,
    }
  for (const certificate of code.startsWith('CERT_') ? chainOf(leaf) : []) {
    const [from, until] = [Date.parse(certificate.valid_from), Date.parse(certificate.valid_to)]
    const subject = certificate === leaf ? 'The log server’s certificate' : 'The log server’s CA certificate'
    const advice = `the node’s time is ${utc(nowMs)}. Replace the certificate or correct the clock.`
    if (until < nowMs) return { code: 'expired', message: `${subject} expired at ${utc(until)}; ${advice}` }
    if (from > nowMs)
      return { code: 'not-yet-valid', message: `${subject} is not valid before ${utc(from)}; ${advice}` }
  }
  if (/SELF_SIGNED|UNABLE_TO_|CERT_SIGNATURE_FAILURE/.test(code))
    return {
      code: 'unknown-ca',
      message: `The log server’s certificate is from an unknown CA (${quote(String(leaf.issuer?.CN ?? 'no name'))}). Provide that CA’s certificate.`,
    }
  return { code: 'tls', message: `The log server’s certificate is invalid (${quote(code)}). Replace it.` }
}

function chainOf(leaf: DetailedPeerCertificate): Set<DetailedPeerCertificate> {
  // A root is its own issuer, which ends the iteration.
  const chain = new Set([leaf])
  for (const { issuerCertificate } of chain) if (issuerCertificate) chain.add(issuerCertificate)
  return chain
}
