import { connect } from 'node:tls'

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

const problems: Record<string, string> = {
  ECONNREFUSED: 'refused: nothing listens there, or a firewall rejects it',
  EHOSTUNREACH: 'there is no route to it, or its machine is off',
  ENETUNREACH: 'there is no route to it',
  ENOTFOUND: 'its name is not known here',
  EAI_AGAIN: 'its name is not known here: no DNS server answers',
  ECONNRESET: 'cut by something in between',
  CERT_HAS_EXPIRED: 'its certificate is over: compare the clocks of both machines',
  CERT_NOT_YET_VALID: 'its certificate is not valid yet: compare the clocks of both machines',
}
/** Codes of OpenSSL for a certificate that is sound, and of somebody else. */
const isForeign = /^(SELF_SIGNED|DEPTH_ZERO|UNABLE_TO_|CERT_)/
const foreign =
  'the certificate there is not of this facility: another machine has this address, or something in between opens the connections'

/** Tries a port by a TLS handshake. @returns why it cannot be used, in words, or how long it took */
export function tryPort({ host, port, authorities, own, name }: Door): Promise<{
  problem: string | null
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
    const end = (problem: string | null) => {
      clearTimeout(late)
      socket.destroy()
      resolve({ problem, delayMs: problem === null ? performance.now() - startedAt : null })
    }
    const late = setTimeout(() => {
      const within = `within ${patienceMs / 1000} s`
      end(
        isConnected
          ? `something answers there, and says nothing ${within}`
          : `no answer ${within}: a firewall may drop it, or its machine is off`,
      )
    }, patienceMs)
    socket.once('connect', () => {
      isConnected = true
    })
    socket.once('secureConnect', () => {
      const shown = socket.getPeerCertificate().subject?.CN
      end(name === undefined || shown === name ? null : 'another node of the facility answers there')
    })
    socket.once('error', ({ code = '', message }: NodeJS.ErrnoException) => {
      const known = problems[code]
      if (known !== undefined) end(known)
      else if (isForeign.test(code)) end(foreign)
      else if (isConnected) end('something else than a node answers there')
      else end(message.slice(0, 200))
    })
  })
}
