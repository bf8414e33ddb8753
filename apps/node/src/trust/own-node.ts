import { X509Certificate } from 'node:crypto'
import { existsSync } from 'node:fs'
import type { ClientRequest } from 'node:http'
import { type RequestOptions, request } from 'node:https'
import type { TLSSocket } from 'node:tls'
import { issuedBy } from './certificates.ts'
import { trustPaths } from './files.ts'

/** Extended key usage of a server (RFC 5280, section 4.2.1.12), which certificates of devices do not have. */
const serverAuth = '1.3.6.1.5.5.7.3.1'

export const isRelayFolder = (dataFolder: string): boolean => existsSync(trustPaths(dataFolder).home)

/** The file of the CA that issued the certificate presented on this node's port. On a relay, a core node presents it. */
export const answeringAuthority = (dataFolder: string): string =>
  trustPaths(dataFolder)[isRelayFolder(dataFolder) ? 'home' : 'authority']

/**
 * Sends a request to the node on this machine, which must present a certificate from its own CA. Validity dates are ignored, so that a
 * node with a wrong clock can still report that and be corrected. Nothing is sent before the certificate is checked.
 * @param ca PEM
 */
export function askOwnNode(ca: string, options: RequestOptions, body?: string | Buffer): ClientRequest {
  // There is no agent, because a reused connection would skip the check.
  const call = request({ ...options, ca, rejectUnauthorized: false, agent: false })
  call.once('socket', (socket) => {
    socket.once('secureConnect', () => {
      if (isOwn(socket as TLSSocket, ca)) call.end(body)
      else call.destroy(new Error('the responding server is not this node'))
    })
  })
  return call
}

function isOwn(socket: TLSSocket, ca: string): boolean {
  if (socket.authorized) return true
  const shown = socket.getPeerCertificate().raw
  if (shown === undefined) return false
  const certificate = new X509Certificate(shown)
  return certificate.keyUsage?.includes(serverAuth) === true && issuedBy(certificate.toString(), ca)
}
