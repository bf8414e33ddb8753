/**
 * Cuts TCP connections whose peer has stopped acknowledging data. Linux itself retransmits for about 15 minutes, sends no keepalive
 * probes meanwhile, and Node.js cannot set TCP_USER_TIMEOUT. The retry counters are therefore read from /proc/net/tcp.
 */
import { readFile } from 'node:fs/promises'
import { type Socket, SocketAddress } from 'node:net'
import { endianness } from 'node:os'
import { Job } from './jobs/job.ts'

/** A connection is cut at the fifth check that finds it retrying: 40 s to 50 s after the first unacknowledged byte. */
const deadPeerLimits = { checkMs: 10_000, checks: 5, minRetries: 3 } as const

/** Local port, remote address, remote port, retransmissions and unanswered probes of an established connection that is retrying. */
const retrying = /: \w+:(\w{4}) (\w+):(\w{4}) 01 \S+ \S+ (?!0{8} +\d+ +0 )(\w{8}) +\d+ +(\d+) /g

export class DeadPeers {
  readonly job = new Job({
    name: 'dead-connections',
    everyMs: deadPeerLimits.checkMs,
    run: () => this.check(),
  })
  readonly #sockets = new Set<Socket>()
  #suspects = new Map<Socket, { retries: number; checks: number }>()

  watch(socket: Socket): void {
    if (socket.destroyed) return
    this.#sockets.add(socket)
    socket.once('close', () => this.#sockets.delete(socket))
  }

  async check(): Promise<void> {
    const previous = this.#suspects
    this.#suspects = new Map()
    if (this.#sockets.size === 0) return
    const table = await readRetries()
    for (const socket of table.size === 0 ? [] : this.#sockets) {
      const retries = table.get(
        `${socket.localPort} ${socket.remoteAddress?.split('%')[0]} ${socket.remotePort}`,
      )
      if (retries === undefined) continue
      // An acknowledgement resets the kernel's counter.
      const known = previous.get(socket)
      const checks = known !== undefined && known.retries <= retries ? known.checks + 1 : 1
      if (checks >= deadPeerLimits.checks && retries >= deadPeerLimits.minRetries) socket.destroy()
      else this.#suspects.set(socket, { retries, checks })
    }
  }
}

async function readRetries(): Promise<Map<string, number>> {
  const retries = new Map<string, number>()
  for (const file of ['/proc/net/tcp', '/proc/net/tcp6']) {
    const table = await readFile(file, 'latin1').catch((error: NodeJS.ErrnoException) => {
      // IPv6 is disabled, or the system is not Linux.
      if (error.code === 'ENOENT') return ''
      throw error
    })
    for (const [, localPort, address = '', port, resent, probes] of table.matchAll(retrying))
      retries.set(`${hex(localPort)} ${addressOf(address)} ${hex(port)}`, hex(resent) + Number(probes))
  }
  return retries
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
