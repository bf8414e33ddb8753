import { once } from 'node:events'
import { type AddressInfo, createServer, type Server } from 'node:net'

/** Stubs for the external servers in a fixture's settings. Each notes a connection and resets it. */
export class StubServers implements Disposable {
  /** Names of the servers that the node has connected to. */
  readonly contacted = new Set<string>()
  readonly #byStoredPort = new Map<number, Server>()

  static async start(storedPorts: Record<string, number> = {}): Promise<StubServers> {
    const stubs = new StubServers()
    for (const [name, port] of Object.entries(storedPorts)) {
      const server = createServer((socket) => {
        stubs.contacted.add(name)
        socket.on('error', () => {}).resetAndDestroy()
      })
      stubs.#byStoredPort.set(port, server)
      await once(server.listen(0, '127.0.0.1'), 'listening')
    }
    return stubs
  }

  /** The node's environment. The stored ports may belong to other programs on this machine. */
  get env(): Record<string, string> {
    if (this.#byStoredPort.size === 0) return {}
    const ports = [...this.#byStoredPort].map(([stored, server]) => [
      stored,
      (server.address() as AddressInfo).port,
    ])
    return {
      NODE_OPTIONS: `--import=${new URL('./redirect-ports.ts', import.meta.url)}`,
      FIXTURE_PORTS: JSON.stringify(Object.fromEntries(ports)),
    }
  }

  [Symbol.dispose](): void {
    for (const server of this.#byStoredPort.values()) server.close()
  }
}
