import { readFile } from 'node:fs/promises'

/** Counts the datagrams that Linux has discarded because a socket's receive buffer was full. Other systems report none. */
export class UdpDrops {
  /** By the socket's inode. */
  #counts = new Map<string, number>()

  /** @returns the number since the previous call */
  async read(ports: readonly number[]): Promise<number> {
    const files = ports.length === 0 ? [] : ['/proc/net/udp', '/proc/net/udp6']
    const tables = await Promise.all(files.map((file) => readFile(file, 'utf8').catch(() => '')))
    const previous = this.#counts
    this.#counts = new Map()
    for (const row of tables.join('').split('\n')) {
      const { 1: local = '', 9: inode = '', 12: drops } = row.trim().split(/\s+/)
      if (ports.includes(Number(`0x${local.split(':')[1]}`))) this.#counts.set(inode, Number(drops) || 0)
    }
    return [...this.#counts].reduce((sum, [inode, count]) => sum + count - (previous.get(inode) ?? 0), 0)
  }
}
