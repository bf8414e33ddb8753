import type { Directory } from '../../../state/directory.ts'
import { lastIssuedTokens } from '../../../state/newest-token.ts'
import type { TlsServer } from './certificate-probe.ts'

/** A server of the site to which the facility connects over TLS. */
export interface TlsPeer {
  /** The suffix of its alert code. */
  id: string
  noun: string
  /** PEM certificates that were configured for it. */
  ca: string | null
  /** Null: only `ca` is checked. */
  server: TlsServer | null
}

function serverOf(url: string): TlsServer {
  const { hostname, port } = new URL(url)
  return { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port || 443) }
}

export function* tlsPeers(directory: Directory): Generator<TlsPeer> {
  const { settings, people } = directory
  for (const id of lastIssuedTokens(directory).keys()) {
    const program = people.get(id)
    if (!program?.pushTo || new URL(program.pushTo).protocol !== 'https:') continue
    const { name, pushCa: ca, pushTo } = program
    const noun = `the receiver of the outgoing webhook ${name}`
    yield { id: `webhook:${name}`, noun, ca, server: serverOf(pushTo) }
  }
  const { relay } = settings.get('alerts.config')
  if (relay !== null && relay.security !== 'none') {
    const server = { host: relay.host, port: relay.port, usesStartTls: relay.security === 'starttls' }
    yield { id: 'mail-relay', noun: 'the mail relay', ca: relay.ca, server }
  }
  const log = settings.get('audit.forwarding').server
  if (log !== null)
    yield { id: 'log-server', noun: 'the log server', ca: log.ca, server: { host: log.host, port: log.port } }
  const ldapCa = settings.get('ldap.config')?.config.ca
  if (ldapCa) yield { id: 'directory', noun: 'the directory', ca: ldapCa, server: null }
  const oidcCa = settings.get('oidc').config?.ca
  if (oidcCa) yield { id: 'identity-provider', noun: 'the identity provider', ca: oidcCa, server: null }
}
