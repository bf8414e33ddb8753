/**
 * A model of the JSON stream in ntfy for Android, after its `JsonConnection.kt`, `ApiService.kt` and `HttpUtil.kt`:
 *
 * 1. It asks for `since=none` until it has a notification, and then for everything after the latest one.
 * 2. It sends nothing on an open stream, so only the read timeout reveals a dead node.
 * 3. It reconnects at once after an orderly end. After an error or any status but 2xx it waits, longer with each failure in a row.
 */
import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { request } from 'node:https'
import { setTimeout as sleep } from 'node:timers/promises'
import { basic, type Credential, type NtfyEvent } from '../pager-client.ts'

export const appTiming = {
  /** OkHttp's default. It covers TCP alone: the TLS handshake has the read timeout. */
  connectMs: 10_000,
  readMs: 77_000,
  retryMs: [5, 10, 15, 20, 30, 45, 60, 120].map((seconds) => seconds * 1000),
}

interface Listener {
  onEvent(event: NtfyEvent): void
  /** A stream or an attempt has ended. `delayMs` is the wait before the next. */
  onEnd(reason: string, delayMs: number): void
}

export class AndroidSubscription implements Disposable {
  readonly #server: { url: string; ca: string }
  readonly #credential: Credential
  readonly #listener: Listener
  readonly #timing: typeof appTiming
  readonly #abort = new AbortController()
  #since = 'none'
  #failures = 0

  constructor(
    server: { url: string; ca: string },
    credential: Credential,
    listener: Listener,
    timing = appTiming,
  ) {
    this.#server = server
    this.#credential = credential
    this.#listener = listener
    this.#timing = timing
    void this.#run()
  }

  [Symbol.dispose](): void {
    this.#abort.abort()
  }

  async #run(): Promise<void> {
    const { signal } = this.#abort
    const { retryMs } = this.#timing
    while (!signal.aborted) {
      const error = await this.#read().catch((error: Error) => error)
      if (signal.aborted) return
      const delayMs = error ? (retryMs[Math.min(this.#failures++, retryMs.length - 1)] ?? 0) : 0
      this.#listener.onEnd(error?.message ?? 'orderly end', delayMs)
      await sleep(delayMs, undefined, { signal }).catch(() => {})
    }
  }

  async #read(): Promise<undefined> {
    const { topic, user, password } = this.#credential
    const { connectMs, readMs } = this.#timing
    const call = request(`${this.#server.url}/${topic}/json?since=${this.#since}`, {
      ca: this.#server.ca,
      headers: basic(user, password),
      agent: false,
      signal: this.#abort.signal,
    })
    let timer: NodeJS.Timeout | undefined
    let timeout: Error | undefined
    const limit = (name: string, ms: number) => {
      clearTimeout(timer)
      timer = setTimeout(() => {
        timeout = new Error(`${name} timeout`)
        call.destroy(timeout)
      }, ms)
    }
    limit('connect', connectMs)
    call.once('socket', (socket) => socket.once('connect', () => limit('read', readMs)))
    // After the response, its stream reports the errors.
    call.on('error', () => {})
    try {
      const [response] = (await once(call.end(), 'response')) as [IncomingMessage]
      if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`)
      this.#failures = 0
      let rest = ''
      for await (const chunk of response.setEncoding('utf8')) {
        limit('read', readMs)
        const lines = (rest + chunk).split('\n')
        rest = lines.pop() ?? ''
        for (const line of lines) this.#receive(JSON.parse(line))
      }
    } catch (error) {
      throw timeout ?? error
    } finally {
      clearTimeout(timer)
      call.destroy()
    }
  }

  #receive(event: NtfyEvent): void {
    if (event.event.startsWith('message')) this.#since = event.id
    this.#listener.onEvent(event)
  }
}
