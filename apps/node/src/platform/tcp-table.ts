/** Reads the state of TCP connections from /proc/net/tcp, because Node.js exposes neither TCP_INFO nor the send queue. */
import { readFile } from 'node:fs/promises'
import { type Socket, SocketAddress } from 'node:net'
import { endianness } from 'node:os'

export interface TcpState {
  /** The bytes that the kernel has taken, and the peer has not acknowledged. */
  unacknowledgedBytes: number
  /** Retransmissions and unanswered probes since the last acknowledgement. */
  retries: number
}

/** Local port, remote address, remote port, send queue, retransmissions and unanswered probes of an established connection. */
const established = /: \w+:(\w{4}) (\w+):(\w{4}) 01 (\w{8}):\S+ \S+ (\w{8}) +\d+ +(\d+) /g

/**
 * A socket that is closed, or on a system without the table, has no state.
 * @param isWanted selects the states before their addresses are decoded, which is most of the work
 */
export async function readTcpStates(
  sockets: Iterable<Socket>,
  isWanted: (state: TcpState) => boolean,
): Promise<Map<Socket, TcpState>> {
  const byPorts = Map.groupBy(sockets, ({ localPort, remotePort }) => `${localPort} ${remotePort}`)
  const states = new Map<Socket, TcpState>()
  for (const file of byPorts.size === 0 ? [] : ['/proc/net/tcp', '/proc/net/tcp6']) {
    const table = await readFile(file, 'latin1').catch((error: NodeJS.ErrnoException) => {
      // IPv6 is disabled, or the system is not Linux.
      if (error.code === 'ENOENT') return ''
      throw error
    })
    for (const [, localPort, address = '', port, queued, resent, probes] of table.matchAll(established)) {
      const state = { unacknowledgedBytes: hex(queued), retries: hex(resent) + Number(probes) }
      if (!isWanted(state)) continue
      const socket = byPorts
        .get(`${hex(localPort)} ${hex(port)}`)
        ?.find(({ remoteAddress }) => remoteAddress?.split('%')[0] === addressOf(address))
      if (socket) states.set(socket, state)
    }
  }
  return states
}

const hex = (text = ''): number => Number.parseInt(text, 16)

/** The kernel prints an address as 32-bit words in host byte order. */
function addressOf(text: string): string {
  const bytes = Buffer.from(text, 'hex')
  if (endianness() === 'LE') bytes.swap32()
  if (bytes.length === 4) return bytes.join('.')
  return new SocketAddress({ family: 'ipv6', address: bytes.toString('hex').replace(/.{4}(?!$)/g, '$&:') })
    .address
}
