/** The facts of the security report that are the same on every core node. */
import { logServerAddress } from '@holdfast/api/contract/audit-forwarding'
import { targetLocation } from '@holdfast/api/contract/backup-target'
import { redactUrl } from '@holdfast/api/contract/redact-url'
import type { FacilityDestination, FacilitySecurity } from '@holdfast/api/contract/security'
import type { Directory } from '../../../state/directory.ts'
import { factorDemand } from '../../../state/factor-demand.ts'
import { lastIssuedTokens } from '../../../state/newest-token.ts'
import { isRestoreDrill } from '../../../state/restore-drill.ts'
import { fingerprint, validity } from '../../../trust/certificates.ts'
import { acmeServers } from './site-certificate.ts'

/** @param ca the PEM certificate of the facility's CA */
export function facilitySecurity(directory: Directory, ca: string): FacilitySecurity {
  const { server } = directory.settings.get('audit.forwarding')
  const { deliveredAt, failure } = directory.settings.get('audit.forwarding.progress')
  return {
    ca: { fingerprint: fingerprint(ca).colons, expiresAt: validity(ca).until },
    staff: directory
      .staff()
      .filter(({ kind, status }) => kind === 'person' && status === 'active')
      .map((person) => ({
        name: person.name,
        role: person.role,
        hasFactor: person.factors.length > 0,
        isRequired: factorDemand(directory, person) !== null,
        usesSingleSignOn: person.identities.some(({ provider }) => provider === 'oidc'),
      }))
      .sort((a, b) => a.name.localeCompare(b.name)),
    auditForwarding: server && {
      address: logServerAddress(server),
      deliveredAt,
      failure,
      isPaused: isRestoreDrill(directory),
    },
    destinations: [...destinationsOf(directory)],
  }
}

function* destinationsOf(directory: Directory): Generator<FacilityDestination> {
  const { settings } = directory
  // An ldap:// URL always uses StartTLS.
  for (const address of settings.get('ldap.config')?.config.urls ?? [])
    yield { purpose: 'directory', address, isEncrypted: true }
  const oidc = settings.get('oidc').config
  if (oidc) yield { purpose: 'identity-provider', address: redactUrl(oidc.issuer), isEncrypted: true }
  const { relay } = settings.get('alerts.config')
  if (relay)
    yield { purpose: 'mail-relay', address: logServerAddress(relay), isEncrypted: relay.security !== 'none' }
  const { server } = settings.get('audit.forwarding')
  if (server) yield { purpose: 'log-server', address: logServerAddress(server), isEncrypted: true }
  const { target } = settings.get('backup-target')
  if (target) {
    const node =
      target.kind === 'node'
        ? (directory.nodes.get(target.node) ?? directory.edges.get(target.node))
        : undefined
    yield { purpose: 'backup-target', address: node?.name ?? targetLocation(target), isEncrypted: true }
  }
  for (const address of acmeServers(directory)) yield { purpose: 'acme', address, isEncrypted: true }
  const tokens = lastIssuedTokens(directory)
  for (const { id, name, pushTo } of directory.programs()) {
    if (!pushTo || !tokens.has(id)) continue
    const address = redactUrl(pushTo)
    yield { purpose: 'webhook', name, address, isEncrypted: address.startsWith('https:') }
  }
}
