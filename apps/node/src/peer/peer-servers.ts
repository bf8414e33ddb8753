import { PeerServer, type PeerServerOptions } from './peer-server.ts'

/** The peer link on each address on which a member listens. */
export class PeerServers implements AsyncDisposable {
  readonly #servers: PeerServer[] = []

  /** @throws PeerListenError */
  async start(hosts: readonly string[], options: Omit<PeerServerOptions, 'host'>): Promise<void> {
    for (const host of hosts) {
      const server = new PeerServer({ ...options, host })
      this.#servers.push(server)
      await server.start()
    }
  }

  reload(): void {
    for (const server of this.#servers) server.reload()
  }

  recheck(): void {
    for (const server of this.#servers) server.recheck()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const server of this.#servers) await server[Symbol.asyncDispose]()
  }
}
