import type { Server } from 'node:net'
import { listenError } from '../errors.ts'
import { httpBounds } from '../limits/bounds.ts'

/** Every IPv4 address, for a machine whose kernel has no IPv6. */
const everyIpv4 = '0.0.0.0'

/** @throws ListenError in one line that says how to fix it */
export async function listen(server: Server, host: string, port: number): Promise<void> {
  const attempt = (address: string) =>
    new Promise<void>((resolve, reject) => {
      server.once('error', reject)
      server.listen({ host: address, port, backlog: httpBounds.backlog }, () => {
        server.removeListener('error', reject)
        resolve()
      })
    })
  try {
    await attempt(host)
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    const noIpv6 = host === '::' && (code === 'EAFNOSUPPORT' || code === 'EADDRNOTAVAIL')
    if (!noIpv6) throw listenError(error as NodeJS.ErrnoException, host, port)
    await attempt(everyIpv4).catch((second) => {
      throw listenError(second, everyIpv4, port)
    })
  }
}
