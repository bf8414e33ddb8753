import type { Origin } from '@holdfast/api/contract/calls'
import { hostOf } from '@holdfast/api/contract/domain'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { oidcCallbackPath } from '@holdfast/api/contract/oidc'
import { clientAddresses } from '../../../cluster/membership/client-addresses.ts'
import { httpsUrl } from '../../../platform/addresses.ts'
import { knownNames } from '../../../state/ca-change.ts'
import type { Directory } from '../../../state/directory.ts'
import { sharedAddressOf } from '../../../state/shared-address.ts'
import { coreSiteNames, installedNames } from '../../../state/site-names.ts'

const callbackAt = (url: string): string => new URL(oidcCallbackPath, url).href

/** The callback on the host that the client uses. The provider accepts only registered ones, so the header needs no trust. */
export function redirectUriOf({ host = '' }: Origin): string {
  if (!/^[\w.:[\]-]{1,260}$/.test(host) || !URL.canParse(`https://${host}`))
    throw new HoldfastError('bad-request', 'The request has no valid Host header.')
  return callbackAt(`https://${host}`)
}

/** The caller's callback, then those of the facility's domain and of each node. Edge nodes are assumed to use `httpsPort`. */
export function redirectUris(
  directory: Directory,
  { origin, now, httpsPort }: { origin: Origin; now: number; httpsPort: number },
): string[] {
  const { domain } = knownNames(directory, now)
  const edges = [...directory.edges.values()].filter(({ key }) => key !== null)
  const others =
    domain === null
      ? clientAddresses(directory).map(({ url }) => url)
      : [
          httpsUrl(domain, httpsPort),
          ...[...directory.nodes.values()].map((node) =>
            httpsUrl(hostOf(node.name, domain), node.httpsPort ?? httpsPort),
          ),
          ...edges.map(({ name }) => httpsUrl(hostOf(name, domain), httpsPort)),
        ]
  const shared = sharedAddressOf(directory)
  if (shared !== null) others.push(httpsUrl(shared.address, httpsPort))
  const siteNames = [...coreSiteNames(directory), ...edges.flatMap(({ id }) => installedNames(directory, id))]
  others.push(...siteNames.map((name) => httpsUrl(name, httpsPort)))
  return [...new Set([redirectUriOf(origin), ...others.map(callbackAt)])]
}
