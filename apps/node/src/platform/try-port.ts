import { connect } from 'node:tls'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'

/** How long a port may take to answer. */
const patienceMs = 5_000

export interface Door {
  /** Host name or address. */
  host: string
  port: number
  /** PEM of the authorities that its certificate may be of. */
  authorities: string
  /** PEM of what the other side asks for, where it does. */
  own?: { certificate: string; key: string }
  /** Common name that its certificate has to have; absent: any. */
  name?: string
}

const problems: Record<string, NodeText> = {
  ECONNREFUSED: msg`connection refused: nothing is listening on the port, or a firewall rejects the connection`,
  EHOSTUNREACH: msg`host unreachable: there is no route, or the machine is off`,
  ENETUNREACH: msg`network unreachable: there is no route`,
  ENOTFOUND: msg`its host name does not resolve`,
  EAI_AGAIN: msg`its host name does not resolve: no DNS server responds`,
  ECONNRESET: msg`connection reset, possibly by a firewall or proxy`,
  CERT_HAS_EXPIRED: msg`its certificate has expired: compare the clocks of both machines`,
  CERT_NOT_YET_VALID: msg`its certificate is not valid yet: compare the clocks of both machines`,
}
/** Codes of OpenSSL for a certificate that is sound, and of somebody else. */
const isForeign = /^(SELF_SIGNED|DEPTH_ZERO|UNABLE_TO_|CERT_)/
const findings = {
  foreign: msg`its certificate is not from this facility: another machine has this address, or a proxy intercepts TLS`,
  noHandshake: msg`connected, but no TLS handshake within ${patienceMs / 1000} s`,
  noResponse: msg`no response within ${patienceMs / 1000} s: a firewall may be dropping packets, or the machine is off`,
  otherNode: msg`a different node of this facility responds at this address`,
  otherServer: msg`the server at this address is not a Holdfast node`,
}

/** Tries a port by a TLS handshake. @returns why it cannot be used, in words, or how long it took */
export function tryPort({ host, port, authorities, own, name }: Door): Promise<{
  problem: Text | null
  delayMs: number | null
}> {
  return new Promise((resolve) => {
    const startedAt = performance.now()
    let isConnected = false
    const socket = connect({
      host,
      port,
      ca: authorities,
      minVersion: 'TLSv1.3',
      ...(own && { cert: own.certificate, key: own.key }),
      // Any address of the right node will do.
      checkServerIdentity: () => undefined,
    })
    const end = (problem: Text | null) => {
      clearTimeout(late)
      socket.destroy()
      resolve({ problem, delayMs: problem === null ? performance.now() - startedAt : null })
    }
    const late = setTimeout(() => end(isConnected ? findings.noHandshake : findings.noResponse), patienceMs)
    socket.once('connect', () => {
      isConnected = true
    })
    socket.once('secureConnect', () => {
      const shown = socket.getPeerCertificate().subject?.CN
      end(name === undefined || shown === name ? null : findings.otherNode)
    })
    socket.once('error', ({ code = '', message }: NodeJS.ErrnoException) => {
      const known = problems[code]
      if (known !== undefined) end(known)
      else if (isForeign.test(code)) end(findings.foreign)
      else if (isConnected) end(findings.otherServer)
      else end(message.slice(0, 200))
    })
  })
}
