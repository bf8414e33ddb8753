/** Explains why a connection to the log server failed. */
import type { LogServerProblem } from '@holdfast/api/contract/audit-forwarding'
import { quote } from '../../../trust/certificate-problem.ts'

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
