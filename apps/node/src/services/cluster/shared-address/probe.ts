import { readFile } from 'node:fs/promises'
import { connect } from 'node:net'

/** The appliance's firewall lets this port out to any address. */
const probePort = 443
/** ARP gives up after 3 s, or after about 9 s if it still has an entry for the address. */
const probeMs = 10_000

/** Opens and closes a TCP connection. @returns `connected`, `timeout` or the error's code */
export function tryConnection(host: string, port: number, timeoutMs: number): Promise<string> {
  const socket = connect({ host, port, timeout: timeoutMs })
  return new Promise<string>((resolve) => {
    socket.once('connect', () => resolve('connected'))
    socket.once('timeout', () => resolve('timeout'))
    socket.once('error', ({ code = 'error' }: NodeJS.ErrnoException) => resolve(code))
  }).finally(() => socket.destroy())
}

/** Looks for a device with the address in this node's subnet. A firewall can drop or reject the connection, but not ARP. */
export async function isInUse(address: string): Promise<boolean> {
  const result = await tryConnection(address, probePort, probeMs)
  if (result === 'connected' || result === 'ECONNREFUSED') return true
  const table = await readFile('/proc/self/net/arp', 'latin1')
  return table.split('\n').some((row) => {
    const [ip, , flags] = row.split(/\s+/)
    // ATF_COM of if_arp.h: the entry is complete.
    return ip === address && (Number(flags) & 2) !== 0
  })
}
