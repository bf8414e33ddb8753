/** A connection of the client protocol, for senders and screens. */
import type { ServerFrame } from '@holdfast/api/contract/frames'
import { RawClient } from '../../raw-client.ts'
import type { Account } from './facility.ts'

export class ChatClient {
  readonly account: Account
  readonly #onFrame: (frame: ServerFrame) => void
  readonly #replies = new Map<unknown, (isAccepted: boolean) => void>()
  #raw: RawClient | null = null

  constructor(account: Account, onFrame: (frame: ServerFrame) => void = () => {}) {
    this.account = account
    this.#onFrame = onFrame
  }

  get isConnected(): boolean {
    return this.#raw?.closedWith === null
  }

  /** @param canSound it answers the node's probes, like the browser UI */
  async connect({ canSound = false } = {}): Promise<RawClient> {
    const raw = await RawClient.open(this.account.node.port, this.account.node.ca)
    this.#raw = raw
    raw.socket.on('message', (data) => {
      for (const frame of [JSON.parse(String(data))].flat() as ServerFrame[]) {
        const isReply = frame.t === 'ack' || frame.t === 'pending' || frame.t === 'error'
        if (isReply) this.#replies.get(frame.id)?.(frame.t !== 'error' || frame.spooled === true)
        if (frame.t === 'probe') raw.send({ t: 'sound', state: 'ready' })
        this.#onFrame(frame)
      }
    })
    await raw.authenticate(this.account.token, canSound ? { probes: true } : {})
    return raw
  }

  disconnect(): void {
    this.#raw?.terminate()
  }

  /** Resolves with whether the node stored, queued or spooled the operation. */
  perform(frame: Record<string, unknown> & { id: string }): Promise<boolean> {
    return new Promise((resolve, reject) => {
      this.#replies.set(frame.id, resolve)
      this.#raw?.send(frame)
      void this.#raw?.closed.then(({ reason }) =>
        reject(new Error(`${this.account.name} was disconnected: ${reason}`)),
      )
    })
  }
}
