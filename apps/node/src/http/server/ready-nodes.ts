import { createHash } from 'node:crypto'
import { Agent, request } from 'node:https'
import type { Part } from '../../data/part.ts'
import { Job } from '../../platform/jobs/job.ts'
import { within } from '../../platform/within.ts'

/** Clients of a node that goes away are at another one so soon. Over a connection that stays open a question takes some 200 bytes. */
const everyMs = 3_000
const patienceMs = 3_000

export interface ReadyNodesOptions {
  /** Addresses of the nodes at home, `https://host:port`. */
  urls: () => readonly string[]
  /** PEM of the authorities that their certificates are of. */
  authorities: () => string
}

/** Which nodes at home take clients now, as they say themselves. */
export class ReadyNodes implements Part {
  readonly name = 'ready-nodes'
  readonly jobs = [
    new Job({
      name: 'core-readiness',
      everyMs,
      runsAtStart: true,
      // A node that times out must not delay the next check of the others.
      run: () => within(everyMs / 2, Promise.all(this.#o.urls().map((url) => this.#ask(url)))),
    }),
  ]
  readonly #o: ReadyNodesOptions
  readonly #agent = new Agent({ keepAlive: true })
  readonly #ready = new Set<string>()

  constructor(options: ReadyNodesOptions) {
    this.#o = options
  }

  stop(): void {
    this.#agent.destroy()
  }

  /** It could not be reached a moment ago. */
  missed(url: string): void {
    this.#ready.delete(url)
  }

  /**
   * All nodes, those that take clients first. Each client has an order of its own (rendezvous hashing), which stays as it is when a node
   * goes or comes: clients are spread, and one stays with the node that has the beginning of its uploads.
   */
  orderFor(client: string): string[] {
    const rank = (url: string) => createHash('sha256').update(`${client} ${url}`).digest('hex')
    const urls = [...this.#o.urls()]
    const ready = urls.filter((url) => this.#ready.has(url))
    const ranked = ready.map((url) => ({ url, rank: rank(url) }))
    return [
      ...ranked.toSorted((a, b) => (a.rank < b.rank ? -1 : 1)).map(({ url }) => url),
      ...urls.filter((url) => !this.#ready.has(url)),
    ]
  }

  async #ask(url: string): Promise<void> {
    const isReady = await new Promise<boolean>((resolve) => {
      const asked = request(`${url}/readyz`, {
        agent: this.#agent,
        ca: this.#o.authorities(),
        // Any address of a node will do.
        checkServerIdentity: () => undefined,
        timeout: patienceMs,
      })
      asked.once('response', (answer) => {
        answer.resume()
        resolve(answer.statusCode === 200)
      })
      asked.once('timeout', () => asked.destroy())
      asked.once('error', () => resolve(false))
      asked.once('close', () => resolve(false))
      asked.end()
    })
    if (isReady) this.#ready.add(url)
    else this.#ready.delete(url)
  }
}
