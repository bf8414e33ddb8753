/** Clients of 1 address in the lab, for a process that is connected to its switch. */
import { type Api, createApi } from '@holdfast/api/client/api'
import type { Client } from '@holdfast/api/client/client'
import { connectNode, createNodeFetch } from '@holdfast/api/client/node'
import { type Person, testPassword } from '../harness.ts'
import type { HttpsCaller } from '../https-caller.ts'

/** Alertmanager's shortest timeout for a webhook. Without one, a request to a dead node would hang. */
const requestTimeoutMs = 10_000

export class LabServer implements Disposable {
  readonly url: string
  readonly ca: string
  readonly #clients = new DisposableStack()

  constructor(url: string, ca: string) {
    this.url = url
    this.ca = ca
  }

  http(): Pick<HttpsCaller, 'call'> {
    const fetch = this.#newFetch()
    return {
      call: async (path, { method = 'GET', headers = {}, body } = {}) => {
        const signal = AbortSignal.timeout(requestTimeoutMs)
        const reply = await fetch(this.url + path, { method, headers, signal, ...(body && { body }) })
        return { status: reply.status, headers: Object.fromEntries(reply.headers), body: await reply.text() }
      },
    }
  }

  api(token?: string): Api {
    return createApi({
      urls: [this.url],
      fetch: this.#newFetch(),
      prove: async () => ({ kind: 'password', password: testPassword }),
      ...(token && { token }),
    })
  }

  async signIn(name: string, password = testPassword): Promise<Person> {
    const { token = '', sessionId, person } = await this.api().auth.login.mutate({ name, password })
    return { id: person.id, name, password, token, sessionId, api: this.api(token) }
  }

  /** The SDK with its default timing. It learns of the other nodes by itself. */
  sdk({ token }: Person): Client {
    return this.#clients.adopt(connectNode({ urls: [this.url], ca: this.ca, token }), (each) => each.close())
  }

  [Symbol.dispose](): void {
    this.#clients.dispose()
  }

  #newFetch() {
    return this.#clients.use(createNodeFetch({ ca: this.ca }))
  }
}
