import { hostOf } from '@holdfast/api/contract/domain'
import { domainNames } from '../../../data/own-names.ts'
import type { StateView } from '../../../data/state-view.ts'
import { knownNames } from '../../../state/ca-change.ts'
import {
  coreSiteNames,
  hostnameIn,
  installedNames,
  isSiteHost,
  ownSiteName,
} from '../../../state/site-names.ts'

/**
 * Host names under which browsers reach this node without a warning, also through edge nodes and relays; the best first.
 * @param remote only those whose passkeys count when they come from this address. What is shown on the page of an edge node counts
 * within its line alone: so the session is known to be its, and ends when it is lost.
 */
export function passkeyNames(
  { folder, directory, clock }: Pick<StateView, 'folder' | 'directory' | 'clock'>,
  remote?: string,
): string[] {
  const { domain, ca, isOverlap } = knownNames(directory, clock.now())
  const { nodeName } = folder.identity
  const former = isOverlap && ca ? domainNames(ca.formerDomain, nodeName) : []
  const inDomain = [...domainNames(domain, nodeName).toReversed(), ...former]
  const { hostnames } = folder.names()
  // Gateways have its public names only.
  const edges = [...directory.edges.values()]
  const hasGateways = edges.some(({ isGateway }) => isGateway)
  // By the name that an owner gave each, not by those that it claims; one that is removed has none.
  const through = remote === undefined ? undefined : directory.edgeOf(remote)
  const joined = edges
    .filter(({ key }) => key !== null)
    .filter(({ id, isRelay }) => remote === undefined || isRelay || id === through?.id)
  const ofEdges = [domain, isOverlap ? ca?.formerDomain : null].flatMap((each) =>
    each == null ? [] : joined.map(({ name }) => hostOf(name, each)),
  )
  const ofCore = hasGateways ? [...hostnames, ...inDomain] : [...inDomain, ...hostnames]
  // People at a site may reach nothing but their edge node.
  const ofSite = through?.isGateway === false && domain !== null ? [hostOf(through.name, domain)] : []
  const ofFacility = [...ofSite, ...ofCore, ...ofEdges]
  // A site name above one of these would become its relying party, and invalidate the existing passkeys.
  const siteNames = [
    ...coreSiteNames(directory),
    ...joined.flatMap(({ id }) => installedNames(directory, id)),
  ]
  return [...ofFacility, ...siteNames.filter((name) => !ofFacility.some((each) => each.endsWith(`.${name}`)))]
}

/** The name at which a browser confirms the sign-in of a terminal that uses a site name. Only this node knows the request. */
export function terminalSiteName(
  { folder, directory }: Pick<StateView, 'folder' | 'directory'>,
  hostHeader: string | undefined,
): string | null {
  if (!isSiteHost(directory, hostHeader)) return null
  const used = hostnameIn(hostHeader)
  const own = ownSiteName(directory, { id: folder.identity.nodeId, name: folder.identity.nodeName })
  return own?.endsWith(`.${used}`) ? own : used
}
