/** Lets a test connect to an address in the lab through a port on its own loopback. */
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { hub, type Lab } from './lab.ts'

/** A listening socket stays in the namespace that created it, also when a process in the hub takes it over. */
const forwarder = `
const { connect } = require('node:net')
process.once('message', ({ host, port }, server) => {
  server.on('connection', (near) => {
    const far = connect({ host, port })
    for (const [from, to] of [[near, far], [far, near]])
      from.on('error', () => {}).on('close', () => to.end()).pipe(to)
  })
  process.send('ready')
})`

/** @returns the local port, which closes with the lab */
export async function openDoor(lab: Lab, host: string, port: number): Promise<number> {
  const server = createServer()
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const child = lab.spawn(hub, [process.execPath, '-e', forwarder], {
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  })
  const local = (server.address() as AddressInfo).port
  child.send({ host, port }, server)
  await once(child, 'message')
  server.close()
  return local
}
