/** The facts about site certificates and ACME. */

import { redactUrl } from '@holdfast/api/contract/redact-url'
import {
  type ListeningPort,
  type NodeSecurity,
  type SecurityNode,
  securityLimits,
} from '@holdfast/api/contract/security'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { Config } from '../../../config/config.ts'
import type { Directory } from '../../../state/directory.ts'
import { coreScope } from '../../../state/site-certificate.ts'
import { siteCertificateOf } from '../../../state/site-names.ts'
import { expiryState } from '../../network/site-certificate/expiry.ts'
import type { ServedCertificate } from '../../network/site-certificate/served.ts'
import {
  clientFindings,
  coverageFindings,
  orderFindings,
  outageFindings,
} from '../../network/site-certificate/warnings.ts'

export type Served = Pick<ServedCertificate, 'current' | 'view' | 'fileError'>

export function servedCertificate({ current, view }: Served, now: number): NodeSecurity['siteCertificate'] {
  if (current === null || view === null) return null
  return {
    names: current.names.slice(0, securityLimits.names),
    issuer: view.issuer.slice(0, securityLimits.issuerChars),
    expiresAt: view.notAfter,
    state: expiryState(view, now),
  }
}

/** The core also orders the certificates of edge nodes. */
export function acmeServers(directory: Directory): Set<string> {
  const orders = [coreScope, ...directory.edges.keys()].flatMap(
    (scope) => siteCertificateOf(directory, scope).acme ?? [],
  )
  return new Set(orders.map(({ config }) => redactUrl(config.directoryUrl)))
}

/** The core adds these to a node's ports, because an edge node lacks the ACME settings. */
export function acmePorts(
  directory: Directory,
  { id, kind }: Pick<SecurityNode, 'id' | 'kind'>,
): ListeningPort[] {
  const config = siteCertificateOf(directory, kind === 'edge' ? id : coreScope).acme?.config
  if (kind === 'relay' || config?.challenge !== 'http-01') return []
  return [{ service: 'acme', port: config.httpPort, protocol: 'tcp' }]
}

/** The problems of a node's site certificate that only the core knows. */
export function certificateWarnings(
  directory: Directory,
  { id, kind }: Pick<SecurityNode, 'id' | 'kind'>,
  config: Pick<Config, 'failover'>,
): Text[] {
  const scope = kind === 'edge' ? id : coreScope
  const hasFiles = id in directory.settings.get('certificate.files')
  const chain = hasFiles ? undefined : siteCertificateOf(directory, scope).installed?.chain
  return [
    ...clientFindings(chain),
    ...outageFindings(directory, scope),
    ...orderFindings(directory, scope),
    ...coverageFindings(directory, scope, config),
  ].map(({ message }) => message)
}
