/** Asks core nodes whether they can write, and for their version. */
import { Agent, request } from 'node:https'
import * as z from 'zod'
import { parseJson } from '../../platform/parse-json.ts'
import type { NodeVersion } from '../../platform/version-window.ts'

/** A health check's answer is one short line. The rest of a longer one is discarded. */
const answerBytes = 4096

export type CoreHealth = { state: 'writable' | 'down' } | { state: 'read-only'; reason: string }

const answerSchema = z.object({
  ready: z.boolean(),
  writable: z.boolean(),
  reason: z.string().nullish(),
})

const identitySchema = z.object({ holdfast: z.string(), node: z.object({ name: z.string() }) })

export class CoreProbe {
  readonly #agent = new Agent({ keepAlive: true })
  readonly #authorities: () => string
  readonly #timeoutMs: number

  /** @param authorities PEM of the CAs that have signed the nodes' certificates */
  constructor(authorities: () => string, timeoutMs: number) {
    this.#authorities = authorities
    this.#timeoutMs = timeoutMs
  }

  close(): void {
    this.#agent.destroy()
  }

  /** @returns null if the node has rate-limited the check, which says nothing about its state */
  async ask(url: string): Promise<CoreHealth | null> {
    const { status, body } = await this.#get(`${url}/readyz/writable`)
    if (status === 429) return null
    const answer = answerSchema.safeParse(parseJson(body)).data
    if (answer?.ready && !answer.writable && answer.reason)
      return { state: 'read-only', reason: answer.reason }
    return { state: status === 200 ? 'writable' : 'down' }
  }

  /** Every release answers this. @returns null if the node did not */
  async identify(url: string): Promise<NodeVersion | null> {
    const { body } = await this.#get(`${url}/.well-known/holdfast`)
    const answer = identitySchema.safeParse(parseJson(body)).data
    return answer ? { name: answer.node.name, version: answer.holdfast } : null
  }

  /** Status 0: there was no complete answer in time. */
  #get(url: string): Promise<{ status: number; body: string }> {
    return new Promise((resolve) => {
      const failed = () => resolve({ status: 0, body: '' })
      const asked = request(url, {
        agent: this.#agent,
        ca: this.#authorities(),
        // Any address of a node will do.
        checkServerIdentity: () => undefined,
        signal: AbortSignal.timeout(this.#timeoutMs),
      })
      asked.once('response', (answer) => {
        let body = ''
        answer.setEncoding('utf8').on('data', (chunk: string) => {
          if (body.length < answerBytes) body += chunk
        })
        answer.once('end', () => resolve({ status: answer.statusCode ?? 0, body })).on('error', failed)
      })
      asked.on('error', failed).end()
    })
  }
}
