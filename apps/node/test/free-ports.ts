import { createServer, type ListenOptions } from 'node:net'

/** Linux gives those from 32,768 on to outgoing connections (ip_local_port_range), which would take one while its server restarts. */
const range = { from: 10_000, to: 32_000 }

/** The ports of this process, in the order of their first use. */
const reserved: number[] = []
let recycled: number[] = []

/**
 * TCP ports for servers that start in a moment, and may stop and start again: no other process of tests gets them before this
 * one ends.
 */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = []
  while (ports.length < count) {
    const port = recycled.shift() ?? (await reserveAny())
    if (await isFree(port)) ports.push(port)
  }
  return ports
}

export async function freePort(): Promise<number> {
  const [port = 0] = await freePorts(1)
  return port
}

/** Offers the ports of this process again, oldest first. Call it only when no stopped server will start again. */
export function recyclePorts(): void {
  recycled = [...reserved]
}

async function reserveAny(): Promise<number> {
  for (;;) {
    const port = range.from + Math.floor(Math.random() * (range.to - range.from))
    if (!(await reserve(port))) continue
    reserved.push(port)
    return port
  }
}

/** An abstract socket of this name (unix(7)) belongs to one process of the network namespace, and ends with it. */
async function reserve(port: number): Promise<boolean> {
  const server = await listen({ path: `\0holdfast-test-port-${port}` })
  server?.unref()
  return server !== null
}

async function isFree(port: number): Promise<boolean> {
  const server = await listen({ port })
  if (server === null) return false
  await new Promise((closed) => server.close(closed))
  return true
}

function listen(options: ListenOptions) {
  return new Promise<ReturnType<typeof createServer> | null>((resolve) => {
    const server = createServer()
    server.once('error', () => resolve(null))
    server.listen(options, () => resolve(server))
  })
}
