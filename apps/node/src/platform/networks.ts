import { BlockList, isIP, isIPv6 } from 'node:net'

const typeOf = (address: string) => (isIPv6(address) ? 'ipv6' : 'ipv4')

/** A list of addresses, and of networks as `10.0.0.0/8`. */
export class Networks {
  readonly #list = new BlockList()

  constructor(networks: readonly string[]) {
    for (const each of networks) {
      const [address = '', bits] = each.split('/')
      if (bits === undefined) this.#list.addAddress(address, typeOf(address))
      else this.#list.addSubnet(address, Number(bits), typeOf(address))
    }
  }

  /** @param address IPv4 in its own notation */
  has(address: string): boolean {
    return isIP(address) !== 0 && this.#list.check(address, typeOf(address))
  }
}

/**
 * Where somebody is who comes through an edge node: its address, what it says of its client, and its name. What it says tells clients
 * apart, and opens nothing.
 */
export const throughEdge = (client: string, { remote, name }: { remote: string; name: string }): string =>
  `${remote} for ${client} at ${name}`

/** The address that this facility knows itself, of a client or of the edge node that speaks for it; what that says, and its name. */
export function addressesOf(remote: string): [known: string, told?: string, edge?: string] {
  const [, known, told, edge] = /^(\S*) for (.*) at (\S+)$/.exec(remote) ?? []
  return known === undefined ? [remote] : [known, told, edge]
}

/** Whether somebody is on this machine. A client of an edge node that runs here is not, unless it runs here too. */
export function isLoopback(remote: string): boolean {
  const isOwn = (address: string) => address === '::1' || address.startsWith('127.')
  if (!remote.includes(' ')) return isOwn(remote)
  const [known, told = ''] = addressesOf(remote)
  return isOwn(known) && isOwn(told)
}
