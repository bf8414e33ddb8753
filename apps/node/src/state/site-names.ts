/** Site names: the host names for which nodes serve a site certificate. */
import { checkHost, hostOf } from '@holdfast/api/contract/domain'
import type { Directory } from './directory.ts'
import { coreScope } from './site-certificate.ts'

type State = Pick<Directory, 'nodes' | 'settings'>

export const siteCertificateOf = ({ settings }: State, scope: string) => settings.get(`certificate:${scope}`)

export const installedNames = (state: State, scope: string): string[] =>
  siteCertificateOf(state, scope).installed?.view.names ?? []

/** Names that keep the facility's certificate, because nodes connect to them or they test the facility's CA. */
export function reservedNames({ nodes, settings }: State): string[] {
  const domain = settings.get('domain')
  const addresses = [...nodes.values()].flatMap(({ address }) => address?.toLowerCase() ?? [])
  return ['localhost', ...(domain === null ? [] : [checkHost(domain)]), ...addresses]
}

/** The site names of a core node. Its certificate files take precedence over the shared certificate. */
export function siteNamesOf(state: State, nodeId: string): string[] {
  const names = state.settings.get('certificate.files')[nodeId]?.names ?? installedNames(state, coreScope)
  return names.filter((name) => !reservedNames(state).includes(name))
}

export const coreSiteNames = (state: State): string[] => [
  ...new Set([...state.nodes.keys()].flatMap((id) => siteNamesOf(state, id))),
]

/** @param host a Host header */
export const hostnameIn = (host = ''): string => URL.parse(`https://${host}`)?.hostname ?? ''

/** @param host a Host header */
export function isSiteHost(
  state: State & Partial<Pick<Directory, 'edges'>>,
  host: string | undefined,
): boolean {
  const ofEdges = [...(state.edges?.keys() ?? [])].flatMap((id) => installedNames(state, id))
  return [...coreSiteNames(state), ...ofEdges].includes(hostnameIn(host))
}

/** A site name belongs to a node if its first label is the node's name. */
export const belongsTo = (siteName: string, nodeName: string): boolean =>
  siteName.startsWith(hostOf(nodeName, ''))

export const ownSiteName = (state: State, node: { id: string; name: string }): string | undefined =>
  siteNamesOf(state, node.id).find((name) => belongsTo(name, node.name))

/** The site names that belong to no single node. */
export const sharedSiteNames = (state: State): string[] =>
  coreSiteNames(state).filter((name) => ![...state.nodes.values()].some((node) => belongsTo(name, node.name)))
