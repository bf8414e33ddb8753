import { EventEmitter, once } from 'node:events'
import type { ServerFrame } from '@holdfast/api/contract/frames'
import WebSocket from 'ws'
import { BenchError } from '../lib/bench-error.ts'
import { loopback } from '../lib/network.ts'

/** A chat connection that counts the frames it receives. It has one operation in flight at a time. */
export class ChatClient implements Disposable {
  frames = 0
  readonly #socket: WebSocket
  readonly #events = new EventEmitter()
  #operations = 0

  private constructor(port: number, localAddress: string) {
    this.#socket = new WebSocket(`wss://${loopback}:${port}/client/v1`, {
      rejectUnauthorized: false, // the certificate was created for this run
      perMessageDeflate: false,
      localAddress,
    })
    this.#socket.on('error', (error) => this.#events.emit('error', error))
    this.#socket.on('close', (code) => this.#events.emit('error', new BenchError(`disconnected: ${code}`)))
    this.#socket.on('message', (data) => {
      const frames = [JSON.parse(String(data)) as ServerFrame | ServerFrame[]].flat()
      this.frames += frames.length
      for (const frame of frames)
        this.#events.emit(frame.t, frame.t === 'error' ? new BenchError(frame.message) : frame)
    })
  }

  static async connect(port: number, token: string, localAddress = loopback): Promise<ChatClient> {
    const client = new ChatClient(port, localAddress)
    await once(client.#events, 'hello')
    client.#socket.send(JSON.stringify({ t: 'auth', token }))
    await once(client.#events, 'ready')
    return client
  }

  /** Resolves with the sequence number in the node's `ack`. */
  async perform(operation: { t: string; channel: string } & Record<string, unknown>): Promise<number> {
    this.#socket.send(JSON.stringify({ ...operation, id: `paging-${this.#operations++}` }))
    const [{ seq }] = (await once(this.#events, 'ack')) as [{ seq: number }]
    return seq
  }

  [Symbol.dispose](): void {
    this.#socket.removeAllListeners('close')
    this.#socket.terminate()
  }
}
