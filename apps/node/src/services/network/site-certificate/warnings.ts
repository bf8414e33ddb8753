/** Problems of a site certificate that stays in service. The status, the alerts and the security report share these texts. */
import { limits } from '@holdfast/api/contract/limits'
import { msg } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { Config } from '../../../config/config.ts'
import type { Finding } from '../../../platform/alerts.ts'
import type { Directory } from '../../../state/directory.ts'
import { facilitySettings } from '../../../state/facility-settings.ts'
import { sharedAddressOf } from '../../../state/shared-address.ts'
import { type AcmeState, coreScope } from '../../../state/site-certificate.ts'
import {
  belongsTo,
  coreSiteNames,
  ownSiteName,
  sharedSiteNames,
  siteCertificateOf,
} from '../../../state/site-names.ts'
import { caCertificates } from '../../../trust/certificate-problem.ts'
import { defectsOf } from './client-rules.ts'
import { renewalTime } from './expiry.ts'

const hourMs = 3_600_000
const dayMs = 24 * hourMs
/** Apple's limit for server certificates, which also applies to private CAs. */
const appleMaxDays = 825

type State = Pick<Directory, 'nodes' | 'settings'>

/** The nodes that the certificate does not name. */
export function coverageFindings(
  state: State,
  scope: string,
  { failover }: Pick<Config, 'failover'>,
): Finding[] {
  if (scope !== coreScope) return []
  return [...(failover === 'clients' ? failoverFindings(state) : []), ...omissionFindings(state)]
}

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
      message: msg`The site certificate has no name for these nodes: ${nodes}. Browsers and programs that trust only its CA cannot fail over to them. Add a name that begins with each node’s name, or set a shared address.`,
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
      message: msg`The site certificate was ordered without the names of unreachable nodes: ${names}. They are ordered again when the nodes are back.`,
    },
  ]
}

export const orderError = ({ error, errorText }: AcmeState): Text | null => error && (errorText ?? error)

export function orderFindings(state: State, scope: string): Finding[] {
  const { acme } = siteCertificateOf(state, scope)
  const error = acme && orderError(acme)
  if (acme === null || error === null || acme.isHeld) return []
  const [name = ''] = acme.config.names
  return [
    {
      level: 'warning',
      code: `site-certificate-renewal:${name}`,
      message: msg`The ACME order for ${name} failed, and will be retried. ${error}`,
    },
  ]
}

/** The clients that refuse an installed chain. An upload with such a defect is refused, but a stored chain can have one. */
export function clientFindings(pem: string | undefined): Finding[] {
  const chain = caCertificates(pem ?? null)
  const [leaf] = chain
  if (leaf === undefined) return []
  const findings: Finding[] = []
  const [defect] = defectsOf(chain)
  if (defect !== undefined)
    findings.push({
      level: 'warning',
      code: 'site-certificate-incompatible',
      message: msg`The site certificate stays in use, but some clients cannot connect by its names. ${defect.message}`,
    })
  const days = Math.ceil((+leaf.validToDate - +leaf.validFromDate) / dayMs)
  if (days > appleMaxDays)
    findings.push({
      level: 'info',
      code: 'site-certificate-long-lived',
      message: msg`The site certificate is valid for ${days} days, but iPhones, iPads and Safari reject more than ${appleMaxDays} days. If you use them, request a shorter lifetime.`,
    })
  return findings
}

/** The core renews an edge node's certificate over the link, so an outage may begin just before the renewal is due. */
export function outageFindings(state: State, scope: string): Finding[] {
  const { acme, installed } = siteCertificateOf(state, scope)
  if (scope === coreScope || acme === null || installed?.view.source !== 'acme') return []
  // Without offline sign-in, sessions and pagers still have to outlast an outage.
  const outageHours = facilitySettings(state).offlineSignInHours || limits.siteSignInMs / hourMs
  const hours = Math.ceil((installed.view.notAfter - renewalTime(installed)) / hourMs)
  if (hours >= outageHours) return []
  const [name = ''] = acme.config.names
  const days = Math.ceil((3 * outageHours) / 24)
  return [
    {
      level: 'warning',
      code: `site-certificate-short-lived:${name}`,
      message: msg`The site certificate for ${name} can expire within the first ${hours} h of a link outage, and browsers and pagers then cannot connect by that name. To outlast ${outageHours} h, have the ACME server issue certificates for at least ${days} days.`,
    },
  ]
}
