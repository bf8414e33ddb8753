import { lookup } from 'node:dns/promises'
import { isIPv4, isIPv6 } from 'node:net'
import { isLoopbackHost, machineAddresses } from '../../platform/addresses.ts'

/** How often a member that does not listen on all addresses looks for its cluster address. */
const recheckMs = 15_000

export interface ClusterSockets {
  peerLink: string[]
  raft: string[]
}

/**
 * The addresses on which a member opens the ports for the other members: `host`, and also its cluster address if that is another
 * address of this machine, because the others know no other. Behind NAT, the cluster address is not local and adds nothing.
 * @param host an IP address
 * @param cluster the IP addresses of the cluster address
 * @param own the IP addresses of this machine
 */
export function clusterSockets(
  host: string,
  cluster: readonly string[],
  own: readonly string[],
): ClusterSockets {
  // etcd opens a dual-stack socket for either wildcard, and 0.0.0.0 also works on a machine without IPv6.
  if (host === '::') return { peerLink: [host], raft: [cluster.some(isIPv6) ? '::' : '0.0.0.0'] }
  const local = cluster.filter((address) => own.includes(address) || isLoopbackHost(address))
  if (host !== '0.0.0.0') {
    const addresses = [...new Set([host, ...local])]
    return { peerLink: addresses, raft: addresses }
  }
  // To keep etcd off IPv6, its addresses are listed. Debian resolves the machine's own name to 127.0.1.1, which the others do not use.
  const raft = local.every(isLoopbackHost) ? [...new Set([...own.filter(isIPv4), ...local])] : local
  return { peerLink: [host, ...local.filter(isIPv6)], raft }
}

/** Applies `clusterSockets` to this machine, whose addresses and name resolution can change while the node runs. */
export class ListenAddresses {
  readonly #host: string
  readonly #clusterAddress: string
  #cluster: string[]
  #checkedAtMs = performance.now()
  /** Those with which the node started. */
  readonly atStart: ClusterSockets

  private constructor(host: string, clusterAddress: string, cluster: string[]) {
    this.#host = host
    this.#clusterAddress = clusterAddress
    this.#cluster = cluster
    this.atStart = this.current()
  }

  static async resolve(host: string, clusterAddress: string): Promise<ListenAddresses> {
    if (host === '::') return new ListenAddresses(host, clusterAddress, [clusterAddress])
    // etcd accepts no names. For a name that does not resolve, the HTTPS server reports the error.
    const [address = host] = await addressesOf(host)
    return new ListenAddresses(address, clusterAddress, await addressesOf(clusterAddress))
  }

  current(): ClusterSockets {
    return clusterSockets(this.#host, this.#cluster, machineAddresses())
  }

  /** Restarts the node if it needs an address that it could not use at its start, such as one that DHCP assigned late. */
  async restartIfIncomplete(restart: (reason: string) => void): Promise<void> {
    if (this.#host === '::' || performance.now() - this.#checkedAtMs < recheckMs) return
    this.#checkedAtMs = performance.now()
    if (this.#cluster.length === 0) this.#cluster = await addressesOf(this.#clusterAddress)
    if (this.current().raft.some((address) => !this.atStart.raft.includes(address)))
      restart('the machine has a new address at which the other members must reach it')
  }
}

async function addressesOf(name: string): Promise<string[]> {
  const found = await lookup(name, { all: true }).catch(() => [])
  return found.map(({ address }) => address)
}
