import type { ConnectionOptions, TLSSocket } from 'node:tls'

/** With less to exchange: the secret of the session before, which was agreed with the safe one, goes into the new keys as well. */
const keyExchange = 'X25519'

interface Place {
  url: string
  /** PEM of the authorities that its certificate may be of. */
  authorities: string
}

/**
 * What the last handshake with a node left (RFC 8446, section 2.2): for a day the next one needs no certificates, and a fifth of the bytes. It
 * proves only that the same node answers. Whose line it is, the edge node proves on each, and one that was removed cannot.
 */
export class TlsResumption {
  #known: (Place & { session: Buffer }) | null = null

  /** For a connection to a node. Under another authority it has to show its certificate again. */
  options({ url, authorities }: Place): ConnectionOptions {
    if (this.#known?.url !== url || this.#known.authorities !== authorities) this.#known = null
    return {
      ca: authorities,
      ...(this.#known && { session: this.#known.session, ecdhCurve: keyExchange }),
    }
  }

  /** Hears what a new connection leaves. One that is weaker than a first one, because the node has forgotten, ends. */
  watch(socket: TLSSocket, position: Place): void {
    const wasKnown = this.#known !== null
    socket.once('secureConnect', () => {
      if (!wasKnown || socket.isSessionReused()) return
      this.#known = null
      socket.destroy()
    })
    socket.on('session', (session) => {
      if (!socket.destroyed) this.#known = { ...position, session }
    })
  }
}
