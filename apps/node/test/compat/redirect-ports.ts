/** Preloaded into a node: redirects its connections by FIXTURE_PORTS, a JSON object of stored and actual ports. */
import { Socket } from 'node:net'

const ports: Record<string, number> = JSON.parse(process.env.FIXTURE_PORTS ?? '{}')

Socket.prototype.connect = new Proxy(Socket.prototype.connect, {
  apply(connect, socket, args) {
    // net.connect passes its arguments as an array.
    const list = Array.isArray(args[0]) ? args[0] : args
    const port = ports[list[0]?.port]
    if (port !== undefined) list[0] = { ...list[0], host: '127.0.0.1', port }
    return Reflect.apply(connect, socket, args)
  },
})
