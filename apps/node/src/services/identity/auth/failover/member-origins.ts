import { hostOf } from '@holdfast/api/contract/domain'
import type { FailoverNode } from '@holdfast/api/contract/failover'
import { httpsUrl } from '../../../../platform/addresses.ts'
import type { Directory, NodeRecord } from '../../../../state/directory.ts'
import { ownSiteName, siteNamesOf } from '../../../../state/site-names.ts'
import { hostsOf } from '../../../../trust/certificates.ts'

/** A node may also listen here, through socket activation or a load balancer. */
const defaultHttpsPort = 443

export interface MemberOriginsOptions {
  directory: Pick<Directory, 'nodes' | 'settings'>
  /** A member's replicated certificate, PEM. It lists the member's host names, addresses and public names. */
  certificateOf: (nodeId: string) => string
}

/** The origins at which the members of this cluster serve the UI. */
export class MemberOrigins {
  readonly #o: MemberOriginsOptions
  /** The directory replaces a record when its row changes. */
  readonly #certified = new WeakMap<NodeRecord, string[]>()

  constructor(options: MemberOriginsOptions) {
    this.#o = options
  }

  has(origin: string): boolean {
    const url = URL.parse(origin)
    if (url?.protocol !== 'https:' || url.origin !== origin) return false
    const port = url.port === '' ? defaultHttpsPort : Number(url.port)
    return [...this.#o.directory.nodes.values()].some(
      (node) =>
        (port === node.httpsPort || port === defaultHttpsPort) &&
        this.#hostsOf(node).some((host) => originOf(host, port) === origin),
    )
  }

  /** Every origin that `has` accepts. */
  all(): string[] {
    return [...this.#o.directory.nodes.values()].flatMap((node) =>
      originsOf(this.#hostsOf(node), node.httpsPort),
    )
  }

  /** The members to which a page can fail over. A page at a site name gets site names, because its browser may not trust the facility's CA. */
  targets(exceptId?: string, isSiteName = false): FailoverNode[] {
    const { nodes } = this.#o.directory
    return [...nodes.values()].flatMap(({ id, name, address, httpsPort, addedAt }) => {
      if (id === exceptId || address === null || httpsPort === null) return []
      const siteName = isSiteName ? ownSiteName(this.#o.directory, { id, name }) : undefined
      const url = originOf(siteName ?? address, httpsPort)
      const isValid = url && /^https:\/\/([a-z\d.-]+|\[[a-f\d:]+\])(:\d+)?$/.test(url)
      return isValid ? [{ name, url, addedAt }] : []
    })
  }

  #hostsOf(node: NodeRecord): string[] {
    const { settings } = this.#o.directory
    const domain = settings.get('domain')
    const shared = settings.get('cluster.shared-address')
    const certified = this.#certified.get(node) ?? certifiedHosts(this.#o.certificateOf(node.id))
    this.#certified.set(node, certified)
    return [
      ...certified,
      ...siteNamesOf(this.#o.directory, node.id),
      ...(node.address === null ? [] : [node.address]),
      ...(shared == null ? [] : [shared.address]),
      ...(domain === null ? [] : [domain, hostOf(node.name, domain)]),
    ]
  }
}

const originOf = (host: string, port: number): string | undefined => URL.parse(httpsUrl(host, port))?.origin

export const originsOf = (hosts: readonly string[], port: number | null): string[] =>
  hosts.flatMap((host) =>
    [port ?? defaultHttpsPort, defaultHttpsPort].flatMap((each) => originOf(host, each) ?? []),
  )

function certifiedHosts(pem: string): string[] {
  // A member that is still joining has none.
  return pem.includes('BEGIN CERTIFICATE') ? hostsOf(pem) : []
}
