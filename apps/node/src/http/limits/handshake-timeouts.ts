import type { Socket } from 'node:net'
import { httpBounds } from './bounds.ts'

export interface HandshakeTimeoutsConfig {
  headersTimeoutMs: number
  requestTimeoutMs: number
}

/**
 * The timeouts for the ClientHello and for the rest of the handshake. A storm also congests proxies and the network, and a client
 * that is closed for that only adds another handshake. A timeout therefore starts again if many handshakes were unfinished meanwhile.
 */
export class HandshakeTimeouts {
  readonly #config: HandshakeTimeoutsConfig
  readonly #cancels = new Map<Socket, () => void>()
  /** Changes whenever a storm is seen. */
  #stormCount = 0

  constructor(config: HandshakeTimeoutsConfig) {
    this.#config = config
  }

  noteUnfinished(handshakes: number): void {
    if (handshakes >= httpBounds.stormHandshakes) this.#stormCount += 1
  }

  start(socket: Socket): void {
    const { headersTimeoutMs, requestTimeoutMs } = this.#config
    let periodsLeft = Math.floor(requestTimeoutMs / headersTimeoutMs)
    let stormCount = this.#stormCount
    const expire = () => {
      if (--periodsLeft <= 0 || stormCount === this.#stormCount) return void socket.destroy()
      stormCount = this.#stormCount
      timer = setTimeout(expire, headersTimeoutMs)
    }
    let timer = setTimeout(expire, headersTimeoutMs)
    const cancel = () => {
      clearTimeout(timer)
      socket.off('close', cancel)
      this.#cancels.delete(socket)
    }
    socket.on('close', cancel)
    this.#cancels.set(socket, cancel)
  }

  cancel(socket: Socket): void {
    this.#cancels.get(socket)?.()
  }
}
