import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { Clock } from '../../../platform/clock.ts'
import type { Directory } from '../../../state/directory.ts'
import { lastIssuedTokens } from '../../../state/newest-token.ts'
import { coreScope } from '../../../state/site-certificate.ts'
import { discoveryUrl, readMetadata } from '../../identity/oidc/discovery.ts'
import { providerFetch } from '../../identity/oidc/provider-fetch.ts'
import { servingEdges } from '../../network/site-certificate/edge-delivery.ts'
import type { TlsServer } from './certificate-probe.ts'

/** A server of the site to which the facility connects over TLS. */
export interface TlsPeer {
  /** The suffix of its alert code. */
  id: string
  /** Completes "The certificate of". */
  noun: NodeText
  /** PEM certificates that were configured for it. */
  ca: string | null
  server: TlsServer
  /** An OpenID issuer, whose discovery document may name more servers. */
  issuer?: string
}

const ldapPorts: Record<string, number> = { 'ldap:': 389, 'ldaps:': 636 }

function serverOf(url: string): TlsServer {
  const { protocol, hostname, port } = new URL(url)
  return {
    host: hostname.replace(/^\[|\]$/g, ''),
    port: Number(port) || (ldapPorts[protocol] ?? 443),
    ...(protocol === 'ldap:' && { startTls: 'ldap' }),
  }
}

/** The servers of an identity provider that nodes connect to. @throws if the discovery fails */
export async function discoverServers(
  { issuer, ca }: TlsPeer,
  clock: Pick<Clock, 'now'>,
): Promise<TlsServer[]> {
  if (issuer === undefined) return []
  const metadata = await readMetadata(await providerFetch(ca, clock)(discoveryUrl(issuer)), issuer)
  return [metadata.token_endpoint, metadata.jwks_uri, metadata.userinfo_endpoint ?? issuer].map(serverOf)
}

export function* tlsPeers(directory: Directory): Generator<TlsPeer> {
  const { settings, people } = directory
  for (const id of lastIssuedTokens(directory).keys()) {
    const program = people.get(id)
    if (!program?.pushTo || new URL(program.pushTo).protocol !== 'https:') continue
    const { name, pushCa: ca, pushTo } = program
    const noun = msg`the receiver of the outgoing webhook ${name}`
    yield { id: `webhook:${name}`, noun, ca, server: serverOf(pushTo) }
  }
  const { relay } = settings.get('alerts.config')
  if (relay !== null && relay.security !== 'none') {
    const server: TlsServer = {
      host: relay.host,
      port: relay.port,
      ...(relay.security === 'starttls' && { startTls: 'smtp' }),
    }
    yield { id: 'mail-relay', noun: msg`the mail relay`, ca: relay.ca, server }
  }
  const log = settings.get('audit.forwarding').server
  if (log !== null)
    yield {
      id: 'log-server',
      noun: msg`the log server`,
      ca: log.ca,
      server: { host: log.host, port: log.port },
    }
  const ldap = settings.get('ldap.config')?.config
  if (ldap)
    for (const [index, url] of ldap.urls.entries())
      yield {
        id: `directory:${index + 1}`,
        noun: msg`the directory server`,
        ca: ldap.ca,
        server: serverOf(url),
      }
  const oidc = settings.get('oidc').config
  if (oidc) {
    const { issuer, ca } = oidc
    yield { id: 'identity-provider', noun: msg`the identity provider`, ca, server: serverOf(issuer), issuer }
  }
  for (const scope of new Set([coreScope, ...servingEdges(directory).map((edge) => edge.scope)])) {
    const acme = settings.get(`certificate:${scope}`).acme?.config
    if (acme)
      yield {
        id: `acme:${scope}`,
        noun: msg`the ACME server`,
        ca: acme.ca,
        server: serverOf(acme.directoryUrl),
      }
  }
}
