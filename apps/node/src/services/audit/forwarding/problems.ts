/** Explains why a connection to the log server failed. */

import type { LogServerProblem } from '@holdfast/api/contract/audit-forwarding'
import { durationValue, msg, type NodeText } from '@holdfast/api/contract/node-text'
import { quote } from '../../../trust/certificate-problem.ts'

export interface Problem {
  code: LogServerProblem['code']
  message: NodeText
}

export type Phase = 'connect' | 'handshake' | 'transfer'

export function timeoutProblem(phase: Phase, address: string, timeoutMs: number): Problem {
  const timeout = durationValue(timeoutMs, `${timeoutMs / 1000} s`)
  const message = {
    connect: msg`${address} did not respond within ${timeout}. Check the address and the firewall rules.`,
    handshake: msg`${address} accepted the connection, but did not answer the TLS handshake within ${timeout}. Check that the port uses TLS.`,
    transfer: msg`${address} did not finish reading and close the connection within ${timeout}. Check the log server’s load and the network.`,
  }[phase]
  return { code: phase === 'handshake' ? 'not-tls' : 'timeout', message }
}

export function closedProblem(phase: Phase, address: string): Problem {
  return phase === 'transfer'
    ? {
        code: 'closed',
        message: msg`${address} closed the connection early. Check that the log server is running and does not require a client certificate.`,
      }
    : {
        code: 'not-tls',
        message: msg`${address} did not complete the TLS handshake. Check that the port uses TLS.`,
      }
}

export function socketProblem(
  phase: Phase,
  address: string,
  { code = '', message, reason }: NodeJS.ErrnoException & { reason?: string },
): Problem {
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN')
    return {
      code: 'name',
      message: msg`The host name of ${address} does not resolve. Check the name and DNS.`,
    }
  if (code === 'ECONNREFUSED')
    return {
      code: 'refused',
      message: msg`${address} refused the connection. Check the port and that the log server is running.`,
    }
  if (phase === 'connect')
    return {
      code: 'unreachable',
      message: msg`${address} is unreachable (${code || quote(message)}). Check the address and the route.`,
    }
  if (!/ALERT|UNSUPPORTED_PROTOCOL/.test(code)) return closedProblem(phase, address)
  return {
    code: 'tls',
    message: msg`TLS with ${address} failed: ${quote(reason ?? message)}. The server must offer TLS 1.2 or later and must not require a client certificate.`,
  }
}
