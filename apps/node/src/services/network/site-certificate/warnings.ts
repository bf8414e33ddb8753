/** Problems that leave a site certificate valid. The status, the alerts and the security report share these texts. */
import type { Finding } from '../../../platform/alerts.ts'
import type { Directory } from '../../../state/directory.ts'
import { sharedAddressOf } from '../../../state/shared-address.ts'
import { coreScope } from '../../../state/site-certificate.ts'
import {
  belongsTo,
  coreSiteNames,
  ownSiteName,
  sharedSiteNames,
  siteCertificateOf,
} from '../../../state/site-names.ts'

type State = Pick<Directory, 'nodes' | 'settings'>

/** The nodes that the certificate does not name. */
export const coverageFindings = (state: State, scope: string): Finding[] =>
  scope === coreScope ? [...failoverFindings(state), ...omissionFindings(state)] : []

const omittedNames = (state: State) => siteCertificateOf(state, coreScope).acme?.omittedNames ?? []

function failoverFindings(state: State): Finding[] {
  if (state.nodes.size < 2 || coreSiteNames(state).length === 0) return []
  if (sharedAddressOf(state) !== null && sharedSiteNames(state).length > 0) return []
  const nodes = [...state.nodes.values()]
    .filter(
      (node) => !ownSiteName(state, node) && !omittedNames(state).some((name) => belongsTo(name, node.name)),
    )
    .map(({ name }) => name)
    .sort()
    .join(', ')
  if (nodes === '') return []
  return [
    {
      level: 'warning',
      code: 'site-certificate-failover',
      message: `The site certificate has no name for these nodes: ${nodes}. Browsers and programs that trust only its CA cannot fail over to them. Add a name that begins with each node’s name, or set a shared address.`,
    },
  ]
}

function omissionFindings(state: State): Finding[] {
  const names = omittedNames(state).join(', ')
  if (names === '') return []
  return [
    {
      level: 'warning',
      code: 'site-certificate-partial',
      message: `The site certificate was ordered without the names of unreachable nodes: ${names}. They are ordered again when the nodes are back.`,
    },
  ]
}

export function orderFindings(state: State, scope: string): Finding[] {
  const { acme } = siteCertificateOf(state, scope)
  if (acme?.error == null) return []
  const [name] = acme.config.names
  return [
    {
      level: 'warning',
      code: `site-certificate-renewal:${name}`,
      message: `The ACME order for ${name} failed, and will be retried. ${acme.error}`,
    },
  ]
}
