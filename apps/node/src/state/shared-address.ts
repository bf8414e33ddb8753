import { hostOf } from '@holdfast/api/contract/domain'
import { isInSubnet, type SharedAddress } from '@holdfast/api/contract/shared-address'
import type { Directory } from './directory.ts'
import { isRestoreDrill } from './restore-drill.ts'
import { coreSiteNames, sharedSiteNames } from './site-names.ts'

type State = Pick<Directory, 'nodes' | 'settings'>

/** The shared address in effect. A restored single node and a restore drill have the setting, but must not use it. */
export function sharedAddressOf(directory: State): SharedAddress | null {
  const shared = directory.settings.get('cluster.shared-address')
  if (shared === null || isRestoreDrill(directory)) return null
  return [...directory.nodes.values()].some(({ address }) => address !== null) ? shared : null
}

/** The members that can hold the address, in the same order on every node. */
export const candidatesFor = ({ nodes }: State, shared: SharedAddress) =>
  [...nodes.values()]
    .flatMap(({ id, address }) => (address !== null && isInSubnet(shared, address) ? [{ id, address }] : []))
    .sort((a, b) => (a.id < b.id ? -1 : 1))

/**
 * The shared address, if a client has reached 1 member by that member's own address or name. Any other host, such as the
 * facility's domain, a relay or a load balancer, was chosen for a reason, and gives null.
 * A member's site name gives the shared site name, because the site certificate is not valid for the address.
 * @param host the Host header
 */
export function sharedAddressInsteadOf(directory: State, host = ''): string | null {
  const shared = sharedAddressOf(directory)
  const hostname = URL.parse(`https://${host}`)?.hostname
  const domain = directory.settings.get('domain')
  if (shared === null || hostname === undefined) return null
  if (coreSiteNames(directory).includes(hostname)) {
    const names = sharedSiteNames(directory)
    return names.includes(hostname) ? null : (names[0] ?? null)
  }
  const isMember = [...directory.nodes.values()].some(({ name, address }) =>
    [address, name, `${name}.local`, domain && hostOf(name, domain)].includes(hostname),
  )
  return isMember ? shared.address : null
}
