/** A user's open page: the real client, subscribed to every case that the user's role may query. */
import { isDeepStrictEqual } from 'node:util'
import type { Client } from '@holdfast/api/client'
import { LiveQueries } from '@holdfast/api/client/live-queries'
import { allowed, type Role } from '@holdfast/api/contract/policy'
import type { Person, TestNode } from '../../harness.ts'
import { type HttpsCaller, httpsCaller } from '../../https-caller.ts'
import { type Case, clockFields } from './cases.ts'

/** An error's message is its code. */
const failure = (error: unknown) => ({ failure: (error as Error).message })

const maskClock = (key: string, value: unknown): unknown =>
  clockFields.has(key) && typeof value === 'number' ? 'time' : value

const withoutClocks = (data: unknown): unknown => JSON.parse(JSON.stringify(data ?? null), maskClock)

export interface Difference {
  query: Case
  held: unknown
  fresh: unknown
}

export class Page {
  readonly token: string
  readonly role: Role
  readonly cases: Case[]
  /** The procedures whose result has changed. */
  readonly updated = new Set<string>()
  readonly live: LiveQueries
  readonly #node: TestNode
  readonly #http: HttpsCaller
  readonly #held = new Map<Case, unknown>()
  #connection: { client: Client; detach: () => void } | null = null

  constructor(node: TestNode, { token, role }: { token: string; role: Role }, cases: readonly Case[]) {
    this.token = token
    this.role = role
    this.cases = cases.filter(({ path }) => allowed(path, role))
    this.#node = node
    // `auth.me` returns the caller's address, which must be that of the connection.
    this.#http = httpsCaller({
      port: () => node.port,
      ca: () => node.ca,
      localAddress: '127.0.0.1',
      retriesIdleClose: true,
    })
    this.live = new LiveQueries({
      fetch: (path, input) => this.#fetch({ path, input }),
      toError: ({ data }) => new Error(data.holdfast),
    })
    for (const query of this.cases) {
      const hold = (data: unknown) => {
        const result = withoutClocks(data)
        if (this.#held.has(query) && !isDeepStrictEqual(this.#held.get(query), result))
          this.updated.add(query.path)
        this.#held.set(query, result)
      }
      this.live.subscribe(query.path, query.input, { onData: hold, onError: (error) => hold(failure(error)) })
    }
    this.connect()
  }

  get client(): Client | undefined {
    return this.#connection?.client
  }

  connect(): void {
    const queriesOnly = !allowed('frame.sync', this.role)
    const client = this.#node.sdk({ token: this.token } as Person, { queriesOnly })
    this.#connection = { client, detach: this.live.attach(client) }
  }

  disconnect(): void {
    this.#connection?.client.close()
    this.#connection?.detach()
    this.#connection = null
  }

  close(): void {
    this.disconnect()
    this.#http.close()
  }

  async differences(cases: readonly Case[]): Promise<Difference[]> {
    const found: Difference[] = []
    for (const query of cases) {
      const fresh = withoutClocks(await this.#fetch(query).catch(failure))
      const held = this.#held.get(query)
      if (!isDeepStrictEqual(held, fresh)) found.push({ query, held, fresh })
    }
    return found
  }

  /** The procedures whose input was rejected. */
  get malformed(): string[] {
    const rejected = failure(new Error('bad-request'))
    return this.cases
      .filter((query) => isDeepStrictEqual(this.#held.get(query), rejected))
      .map(({ path }) => path)
  }

  async #fetch({ path, input }: Case): Promise<unknown> {
    const search = input === undefined ? '' : `?input=${encodeURIComponent(JSON.stringify(input))}`
    const { body } = await this.#http.call(`/trpc/${path}${search}`, {
      headers: { authorization: `Bearer ${this.token}` },
    })
    const { result, error } = JSON.parse(body)
    if (error) throw new Error(error.data.holdfast)
    return result.data
  }
}
