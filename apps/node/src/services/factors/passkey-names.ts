import { domainNames } from '../../data/own-names.ts'
import type { StateView } from '../../data/state-view.ts'
import { knownNames } from '../../state/ca-change.ts'

/** Host names under which browsers reach this node without a warning, the best first. */
export function passkeyNames({
  folder,
  directory,
  clock,
}: Pick<StateView, 'folder' | 'directory' | 'clock'>): string[] {
  const { domain, ca, isOverlap } = knownNames(directory, clock.now())
  const { nodeName } = folder.identity
  const former = isOverlap && ca ? domainNames(ca.formerDomain, nodeName) : []
  const inDomain = [...domainNames(domain, nodeName).toReversed(), ...former]
  const { hostnames } = folder.names()
  // Gateways have its public names only.
  const hasGateways = [...directory.edges.values()].some(({ isGateway }) => isGateway)
  return hasGateways ? [...hostnames, ...inDomain] : [...inDomain, ...hostnames]
}
