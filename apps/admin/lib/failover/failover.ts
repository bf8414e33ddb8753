/**
 * Chooses the node for a page's HTTP requests.
 *
 * 1. Requests follow the messaging connection, which detects a failure and dials the other nodes (`follow`).
 * 2. A failed or slow request starts a search for a node that responds, because not every page has that connection.
 * 3. After a move, queries are sent again. A mutation never is; it fails once its node has proved to be down.
 * 4. The page returns to its own node when that has passed 2 health checks in a row.
 */
import type { Client } from '@holdfast/api/client'
import type { DeviceKey } from '@holdfast/api/client/device-key'
import { createFailover } from '@holdfast/api/client/failover'
import { NodeList } from '@holdfast/api/client/node-list'
import { createStore } from 'zustand'
import { learnNodeTime, nodeNow } from '../clock.ts'
import type { Credential, credentialStore, Issue } from './credential-store.ts'
import { isHealthy } from './health.ts'
import { type NodeAccess, signedFetch } from './signed-fetch.ts'

/** A request without a response for this long starts a search. */
const slowMs = 2_000
/** A query is then sent once more, in case its keep-alive connection is half-open. */
const resendMs = 5_000
/** In a search, the delay before the next node is asked as well. */
const hedgeMs = 1_000
const searchTimeoutMs = 4_000
/** The longest that a request waits for a search. Behind a load balancer, the other nodes never respond. */
const searchWaitMs = 1_500
const queryAttempts = 4
/** The shortest interval between health checks of the page's own node. Jitter adds up to as much again. */
const returnCheckMs = 3_000
/** A node enters the content security policy only when it has finished joining. This also covers clock errors. */
const joinMs = 3600_000
const gatewayErrors = [502, 503, 504]
/** These calls need or set the cookie. */
const ownNodeOnly = /^\/trpc\/(auth\.(login|recover|failover)|oidc\.)/
/** After these calls, the credential belongs to a session that has ended. */
const endsSession = /^\/trpc\/(auth\.(login|recover|logout)|oidc\.login)/

export interface FailoverOptions {
  /** The page's origin. */
  origin: string
  store: Pick<typeof credentialStore, 'renew' | 'remove'>
  credential: Credential | null
  /** Makes nodes reachable that the page's content security policy lacks. */
  allowNodes: (urls: string[]) => Promise<void>
  onMove: (url: string) => void
}

interface Followed {
  client: Pick<Client, 'on' | 'state' | 'node' | 'start' | 'moveTo'>
  nodes: NodeList
  /** The page has left this node, and it is down or without a quorum. */
  onLost: (url: string) => void
}

const sleep = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms))

export class Failover {
  readonly #o: FailoverOptions
  /** By node: aborted when the page has left it and it is down. */
  readonly #lost = new Map<string, AbortController>()
  /** Counts the moves to another node. Each cancels the queries that await a response. */
  readonly #moves = createStore(() => 0)
  /** The nodes that the content security policy may block until `allowNodes` has ended. */
  readonly #pending = new Set<string>()
  #credential: Credential | null
  /** The nodes in the page's content security policy; null before the first renewal. */
  #original: string[] | null = null
  #current: string
  #followed: Followed | null = null
  #searching: Promise<void> | null = null
  #isReturning = false

  constructor(options: FailoverOptions) {
    this.#o = options
    this.#credential = options.credential
    this.#current = options.origin
  }

  /** @param deviceKey this browser's key, if it is an approved device */
  access(deviceKey: DeviceKey | null, url = this.#current): NodeAccess {
    const credential = this.#credential
    if (url === this.#o.origin || credential === null)
      return { url: this.#o.origin, ...(deviceKey && { deviceKey }) }
    return { url, token: credential.token, deviceKey: deviceKey ?? credential.key }
  }

  async renew(issue: Issue): Promise<void> {
    const renewed = await this.#o.store.renew(issue)
    const loadedAt = nodeNow() - performance.now()
    this.#original ??=
      renewed?.nodes.filter(({ addedAt }) => addedAt < loadedAt - joinMs).map(({ url }) => url) ?? []
    this.#credential = renewed
    const later = renewed?.nodes.map(({ url }) => url).filter((url) => !this.#original?.includes(url)) ?? []
    for (const url of later) this.#pending.add(url)
    try {
      await this.#o.allowNodes(later)
    } finally {
      for (const url of later) this.#pending.delete(url)
      this.#followed?.nodes.learn(this.#others())
    }
  }

  /** The session has ended. */
  async forget(): Promise<void> {
    this.#credential = null
    await this.#o.store.remove()
  }

  /** Tells a messaging client the other nodes, and follows its moves. @returns the function that ends this */
  follow(followed: Followed): () => void {
    const { client, nodes } = followed
    this.#followed = followed
    nodes.learn(this.#others())
    nodes.answered(this.#current)
    // A client that is already dialling tries the new nodes at once.
    client.start()
    let previous = client.node
    const off = client.on('state', ({ state }) => {
      if (state !== 'syncing') return
      const { node } = client
      // A shared address may lead to another node than before.
      const hasMoved = node.url !== previous.url || node.name !== previous.name
      if (hasMoved && previous.name !== null) void this.#checkLeft(previous.url, previous.name)
      previous = node
      this.#move(node.url)
    })
    return () => {
      off()
      if (this.#followed === followed) this.#followed = null
    }
  }

  async fetch(path: string, init: RequestInit, deviceKey: DeviceKey | null): Promise<Response> {
    const answer =
      this.#credential === null || ownNodeOnly.test(path)
        ? await signedFetch(this.access(deviceKey, this.#o.origin), path, init)
        : await this.#route(path, init, deviceKey)
    if (answer.ok && endsSession.test(path)) await this.forget()
    return answer
  }

  /**
   * Sends a query without input to the named members, and to the page's own node if the page has left it.
   * @returns the results by URL, without those of nodes that fail
   */
  async queryAt<T>(names: string[], procedure: string, deviceKey: DeviceKey | null): Promise<[string, T][]> {
    const named = this.#nodes().filter(({ name }) => names.includes(name))
    const urls = [this.#o.origin, ...named.map(({ url }) => url)].filter((url) => url !== this.#current)
    const ask = async (url: string): Promise<[string, T]> => {
      const signal = AbortSignal.timeout(searchTimeoutMs)
      const answer = await signedFetch(this.access(deviceKey, url), `/trpc/${procedure}`, { signal })
      return [url, (await answer.json()).result.data]
    }
    const results = await Promise.allSettled(urls.map(ask))
    return results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []))
  }

  async #route(path: string, init: RequestInit, deviceKey: DeviceKey | null): Promise<Response> {
    const isQuery = ['GET', 'HEAD'].includes(init.method ?? 'GET')
    if (!isQuery && this.#searching !== null) await Promise.race([this.#searching, sleep(searchWaitMs)])
    for (let attempt = 1; ; attempt++) {
      const url = this.#current
      const signal = AbortSignal.any([this.#lostSignal(url), ...(init.signal ? [init.signal] : [])])
      const send = (sent: AbortSignal) =>
        signedFetch(this.access(deviceKey, url), path, { ...init, signal: sent })
      const slow = setTimeout(() => this.#search(), slowMs)
      try {
        const answer = await (isQuery ? this.#query(send, signal) : send(signal))
        if (gatewayErrors.includes(answer.status)) void this.#search()
        return answer
      } catch (error) {
        if (init.signal?.aborted) throw error
        if (url === this.#current) await Promise.race([this.#search(), sleep(searchWaitMs)])
        if (!isQuery || url === this.#current || attempt === queryAttempts) throw error
      } finally {
        clearTimeout(slow)
      }
    }
  }

  /** Rejects when the page moves before the response has begun. */
  async #query(send: (signal: AbortSignal) => Promise<Response>, signal: AbortSignal): Promise<Response> {
    const running = new Set<AbortController>()
    const { promise, resolve, reject } = Promise.withResolvers<Response>()
    const start = () => {
      const controller = new AbortController()
      running.add(controller)
      send(AbortSignal.any([signal, controller.signal])).then((answer) => {
        running.delete(controller)
        resolve(answer)
      }, reject)
    }
    const cancel = () => reject(new Error('The page has moved to another node.'))
    const timer = setTimeout(start, resendMs)
    const unsubscribe = this.#moves.subscribe(cancel)
    start()
    try {
      return await promise
    } finally {
      clearTimeout(timer)
      unsubscribe()
      for (const controller of running) controller.abort()
    }
  }

  #nodes(): Credential['nodes'] {
    return this.#credential?.nodes.filter(({ url }) => !this.#pending.has(url)) ?? []
  }

  #others(): string[] {
    return this.#nodes().map(({ url }) => url)
  }

  #lostSignal(url: string): AbortSignal {
    const controller = this.#lost.get(url) ?? new AbortController()
    this.#lost.set(url, controller)
    return controller.signal
  }

  /** Moves to the first node that accepts the session, or that knows it has ended. Callers share one search. */
  #search(): Promise<void> {
    const from = this.#current
    const send = async (target: string, init: RequestInit) => {
      const { origin: url, pathname } = new URL(target)
      // A node without a quorum responds too, but the messaging connection has left it on purpose.
      if (url !== from && this.#followed?.client.state === 'live' && !(await isHealthy(url)))
        throw new Error(`${url} cannot write.`)
      const answer = await signedFetch(this.access(null, url), pathname, init)
      // After a reload, a browser with a wrong clock needs this for its next proof.
      learnNodeTime(answer.headers.get('date'))
      const text = await answer.text()
      if (!answer.ok && !text.includes('"holdfast":"session-ended"')) throw new Error(text)
      return answer
    }
    const find = async () => {
      const nodes = new NodeList([from, this.#o.origin, ...this.#others()])
      const ask = createFailover({ nodes, send, hedgeMs, repeatable: false })
      await ask('/trpc/auth.me', { signal: AbortSignal.timeout(searchTimeoutMs) }, () => {})
      if (this.#current !== from || nodes.best === from) return
      this.#move(nodes.best)
      void this.#checkLeft(from)
    }
    this.#searching ??= find()
      .catch(() => {})
      .finally(() => {
        this.#searching = null
      })
    return this.#searching
  }

  #move(url: string): void {
    if (url === this.#current) return
    this.#current = url
    this.#moves.setState((count) => count + 1)
    this.#o.onMove(url)
    void this.#returnWhenHealthy()
  }

  /** Mutations and uploads at a node that the page has left continue if that node is healthy. */
  async #checkLeft(url: string, name?: string): Promise<void> {
    if (await isHealthy(url, name)) return
    if (url !== this.#current) {
      this.#lost.get(url)?.abort()
      this.#lost.delete(url)
    }
    this.#followed?.onLost(url)
  }

  async #returnWhenHealthy(): Promise<void> {
    if (this.#isReturning) return
    this.#isReturning = true
    const { origin } = this.#o
    const isAway = () => {
      const client = this.#followed?.client
      return (
        this.#current !== origin ||
        (client !== undefined && client.state !== 'stopped' && client.node.url !== origin)
      )
    }
    for (let passed = 0; isAway();) {
      await sleep(returnCheckMs * (1 + Math.random()))
      passed = (await isHealthy(origin)) ? passed + 1 : 0
      if (passed < 2) continue
      this.#followed?.client.moveTo(origin)
      this.#move(origin)
    }
    this.#isReturning = false
  }
}
