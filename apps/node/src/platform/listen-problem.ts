import { once } from 'node:events'
import { createServer } from 'node:net'
import type { Platform } from '@holdfast/api/contract/node-config'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'

const privilegedPortRemedies: Record<Platform, NodeText> = {
  appliance: msg`Choose the standard port or a port above 1023.`,
  package: msg`Choose a port above 1023. Or run "sudo systemctl edit holdfast", add the lines "[Service]", "PrivateUsers=no", "CapabilityBoundingSet=CAP_NET_BIND_SERVICE" and "AmbientCapabilities=CAP_NET_BIND_SERVICE", and run "sudo systemctl restart holdfast".`,
  container: msg`Choose a port above 1023, and publish it under the lower number, as in "-p 514:5514/udp".`,
  program: msg`Choose a port above 1023, or give the process the capability CAP_NET_BIND_SERVICE.`,
}

/** Explains why a port could not be opened, and what to do. */
export function listenProblem(
  error: unknown,
  place: { host: string; port: number; platform: Platform },
): NodeText {
  const { code, message } = error as NodeJS.ErrnoException
  const { host, port, platform } = place
  if (code === 'EADDRINUSE') return msg`Port ${port} is already in use on this machine. Choose another port.`
  if (code === 'EACCES')
    return msg`The node is not permitted to open port ${port}. ${privilegedPortRemedies[platform]}`
  if (code === 'EADDRNOTAVAIL') return msg`This machine does not have the address ${host}.`
  return msg`Port ${port} cannot be opened: ${message}.`
}

/** Listens on `host`, or on all IPv4 addresses if that is `::` and the kernel has no IPv6. */
export async function withIPv4Fallback<Result>(
  host: string,
  listen: (host: string) => Promise<Result>,
): Promise<Result> {
  try {
    return await listen(host)
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (host !== '::' || code === 'EADDRINUSE' || code === 'EACCES') throw error
    return await listen('0.0.0.0')
  }
}

/** Opens a TCP port and closes it again. @throws the system's error */
export function probeTcpPort(host: string, port: number): Promise<void> {
  return withIPv4Fallback(host, async (address) => {
    const server = createServer((socket) => socket.destroy()).listen(port, address)
    await once(server, 'listening')
    await once(server.close(), 'close')
  })
}
