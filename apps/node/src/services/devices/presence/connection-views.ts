import type { PresenceState } from '@holdfast/api/contract/frames'
import type { Directory, EdgeRecord } from '../../../state/directory.ts'
import type { ObservedConnection } from './attendance.ts'
import type { PeerDevice } from './presence-peers.ts'
import type { RemoteDevice } from './remote-presence.ts'

/** A connection to this node, or one that another node has reported. */
export type ReportedConnection = PeerDevice | RemoteDevice

/** The link identifies an edge node, so it cannot report a connection in another's name. */
export function edgeOf({ edges }: Directory, connection: ReportedConnection): EdgeRecord | undefined {
  const sender = 'nodeId' in connection ? edges.get(connection.nodeId) : undefined
  return sender ?? (connection.edge === undefined ? undefined : edges.get(connection.edge))
}

/** Adds the names of its device, node and site to a connection. */
export class ConnectionViews {
  readonly #directory: Directory
  readonly #site: string

  constructor(directory: Directory, site: string) {
    this.#directory = directory
    this.#site = site
  }

  observed(connection: ReportedConnection): ObservedConnection {
    const { id, since, address = '', client } = connection
    const node =
      edgeOf(this.#directory, connection) ??
      ('nodeId' in connection ? this.#directory.nodes.get(connection.nodeId) : null)
    return { deviceId: id, since, address, client, node: node?.name ?? null, site: this.#siteOf(connection) }
  }

  /** The device's own record takes precedence over the client's name. */
  shown(connection: ReportedConnection): PresenceState['devices'][number] {
    const { id, client, away, since } = connection
    const device = id === null ? undefined : this.#directory.devices.get(id)
    return {
      id,
      name: device?.name ?? client,
      platform: device?.platform ?? '',
      state: away ? 'away' : 'online',
      site: this.#siteOf(connection),
      since,
    }
  }

  nodeName(nodeId: string): string {
    const { nodes, edges } = this.#directory
    return nodes.get(nodeId)?.name ?? edges.get(nodeId)?.name ?? nodeId
  }

  /** The site assigned to the device; without one, the site of the node that it is connected to. */
  #siteOf(connection: ReportedConnection): string {
    const assigned = connection.id === null ? undefined : this.#directory.devices.get(connection.id)?.site
    if (assigned && assigned !== this.#site) return assigned
    const edge = edgeOf(this.#directory, connection)
    return edge === undefined || edge.isGateway ? this.#site : edge.name
  }
}
