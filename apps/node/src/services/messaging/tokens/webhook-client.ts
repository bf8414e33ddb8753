/** One signed POST to the receiver of an outgoing webhook. */
import { createHmac } from 'node:crypto'
import { request as httpRequest } from 'node:http'
import { Agent, request as httpsRequest } from 'node:https'
import { tlsClientOptions } from '../../../trust/tls-client.ts'

/** By it the other server knows who sends, and a webhook that another one feeds refuses: the two would never end. */
export const signatureHeader = 'Holdfast-Signature'

/** For the whole exchange, so that a receiver that answers slowly cannot hold the webhook. */
const timeoutMs = 30_000
const idleTimeoutMs = 10_000
/** Nobody reads the answer; who says more is cut off. */
const answerBytes = 65_536

export interface WebhookPost {
  url: string
  /** PEM certificates to trust in addition to Node's own and the system's. */
  cas: readonly string[]
  body: string
  idempotencyKey: string
  signingKey: Buffer
  nowMs: number
}

export class WebhookClient {
  /** Kept while the CAs stay the same, because loading the trust store blocks the main thread. */
  #https: { cas: string; agent: Agent } | null = null

  /** @returns the status code @throws Error if the receiver gave no answer */
  post({ url, cas, body, idempotencyKey, signingKey, nowMs }: WebhookPost): Promise<number> {
    const target = new URL(url)
    const at = Math.floor(nowMs / 1000)
    const options = {
      method: 'POST',
      timeout: idleTimeoutMs,
      headers: {
        'Content-Type': 'application/json',
        'Content-Length': Buffer.byteLength(body),
        'Idempotency-Key': idempotencyKey,
        [signatureHeader]: `t=${at},v1=${createHmac('sha256', signingKey).update(`${at}.${body}`).digest('hex')}`,
      },
    }
    return new Promise((resolve, reject) => {
      const request =
        target.protocol === 'http:'
          ? httpRequest(target, options)
          : httpsRequest(target, { ...options, agent: this.#agent(cas) })
      const giveUp = (ms: number) => request.destroy(new Error(`no response within ${ms / 1000} s`))
      const deadline = setTimeout(() => giveUp(timeoutMs), timeoutMs).unref()
      request.on('response', (response) => {
        let bytes = 0
        response.on('data', (chunk: Buffer) => {
          bytes += chunk.length
          if (bytes > answerBytes) response.destroy()
        })
        resolve(response.statusCode ?? 0)
      })
      // An answer that switches protocols ends without either of the other events.
      request.on('close', () => {
        clearTimeout(deadline)
        reject(new Error(`${target.host} closed the connection without a response`))
      })
      request.on('timeout', () => giveUp(idleTimeoutMs))
      request.on('error', (error: NodeJS.ErrnoException) =>
        reject(new Error(`${target.host}: ${error.message || error.code}`)),
      )
      request.end(body)
    })
  }

  close(): void {
    this.#https?.agent.destroy()
    this.#https = null
  }

  #agent(cas: readonly string[]): Agent {
    if (this.#https?.cas === cas.join()) return this.#https.agent
    this.close()
    const agent = new Agent({ keepAlive: true, timeout: 5000, ...tlsClientOptions({ extraCas: cas }) })
    this.#https = { cas: cas.join(), agent }
    return agent
  }
}
