import type { OtherNode } from '@holdfast/api/contract/services'
import type { Config } from '../../config/config.ts'
import { httpsUrl, isLoopbackHost, isWildcard, lanAddresses } from '../../platform/addresses.ts'
import type { Directory } from '../../state/directory.ts'
import { isSiteHost, ownSiteName } from '../../state/site-names.ts'
import type { FacilityCode } from '../join/join-code.ts'

/** The URLs at which clients reach the cluster's members. Empty on a single node that has no recorded address. */
export function clientAddresses(
  directory: Pick<Directory, 'nodes'>,
  except?: string,
  isHeard: (nodeId: string) => boolean = () => true,
): OtherNode[] {
  return [...directory.nodes.values()].flatMap(({ id, name, address, httpsPort }) =>
    id === except || address === null || httpsPort === null
      ? []
      : [{ name, url: httpsUrl(address, httpsPort), isHeard: isHeard(id) }],
  )
}

/** Replaces addresses by site names for a client that uses one, because it may not trust the facility's CA. */
export function forHost(
  directory: Pick<Directory, 'nodes' | 'settings'>,
  host: string | undefined,
  others: OtherNode[],
): OtherNode[] {
  if (others.length === 0 || !isSiteHost(directory, host)) return others
  return others.map((other) => {
    const node = [...directory.nodes.values()].find(({ name }) => name === other.name)
    const name = node && ownSiteName(directory, node)
    return name && node.httpsPort !== null ? { ...other, url: httpsUrl(name, node.httpsPort) } : other
  })
}

/** The members' addresses for a code, with this node first. The code then works while any of them is available. */
export function codeMembers({ nodes }: Pick<Directory, 'nodes'>, nodeId: string): FacilityCode['members'] {
  return [...nodes.values()]
    .toSorted((a, b) => Number(b.id === nodeId) - Number(a.id === nodeId))
    .flatMap(({ address, httpsPort }) =>
      address !== null && httpsPort !== null ? [{ address, httpsPort }] : [],
    )
}

/** Like `codeMembers`, but falls back to this node's own addresses if the facility is a single node. */
export function reachedAt(
  directory: Pick<Directory, 'nodes'>,
  own: { nodeId: string; httpsPort: number; address: string | null; host: string },
): FacilityCode['members'] {
  const { nodeId, httpsPort, address, host } = own
  const members = codeMembers(directory, nodeId)
  if (members.length > 0) return members
  return (address === null ? addressesAt(host) : [address]).map((each) => ({ address: each, httpsPort }))
}

function addressesAt(host: string): string[] {
  if (isWildcard(host)) return [...lanAddresses(), 'localhost']
  // Other machines reach a node on loopback only through a proxy on its machine.
  return isLoopbackHost(host) ? [host, ...lanAddresses()] : [host]
}

/** The load balancer in front of the nodes, for the holders of a code who cannot reach single nodes. */
export function loadBalancerOf(
  { failover, publicNames: [address], publicPort }: Pick<Config, 'failover' | 'publicNames' | 'publicPort'>,
  httpsPort: number,
): FacilityCode['members'] {
  return failover === 'load-balancer' && address !== undefined
    ? [{ address, httpsPort: publicPort || httpsPort }]
    : []
}
