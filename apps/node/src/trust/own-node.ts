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

/** File of the CA whose certificate is shown at the port of a node: through a relay, a node at home answers. */
export const answeringAuthority = (dataFolder: string): string =>
  trustPaths(dataFolder)[isRelayFolder(dataFolder) ? 'home' : 'authority']

/**
 * Asks the node of this machine, which has to show a certificate of its own CA. Its dates do not count: a machine whose clock is
 * wrong must be able to say so, and to be put right. Nothing is sent before the certificate is checked.
 * @param ca PEM
 */
export function askOwnNode(ca: string, options: RequestOptions, body?: string): ClientRequest {
  // A connection that is used again would not be checked.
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
