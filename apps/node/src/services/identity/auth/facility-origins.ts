import { hostOf } from '@holdfast/api/contract/domain'
import { configSchema } from '../../../config/config.ts'
import type { StateView } from '../../../data/state-view.ts'
import { siteNamesOf } from '../../../state/site-names.ts'
import { type MemberOrigins, originsOf } from './failover/member-origins.ts'

interface FacilityOriginsOptions extends Pick<StateView, 'db' | 'directory' | 'folder'> {
  httpsPort: () => number
  /** Only on a cluster member. */
  failover: { origins: Pick<MemberOrigins, 'all'> } | null
}

/** The origins at which the facility serves its pages. The core does not know an edge node's port, and assumes the default. */
export function facilityOrigins({
  db,
  directory,
  folder,
  httpsPort,
  failover,
}: FacilityOriginsOptions): string[] {
  const { hostnames, ipAddresses } = folder.names()
  const domain = directory.settings.get('domain')
  const edges = db
    .prepare<[], { name: string; remote: string }>('SELECT name, remote FROM edge WHERE key IS NOT NULL')
    .all()
    .flatMap(({ name, remote }) => [remote, ...(domain === null ? [] : [hostOf(name, domain)])])
  const own = [...hostnames, ...ipAddresses, ...siteNamesOf(directory, folder.identity.nodeId)]
  return [
    ...new Set([
      ...originsOf(own, httpsPort()),
      ...(failover?.origins.all() ?? []),
      ...originsOf(edges, configSchema.shape.port.parse(undefined)),
    ]),
  ]
}
