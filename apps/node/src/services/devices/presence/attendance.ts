/** Connections as presence sees them. */
import { addressesOf } from '../../../platform/networks.ts'
import type { Directory } from '../../../state/directory.ts'
import { addressLength, type PeerDevice } from './presence-peers.ts'

/** What makes somebody present: a connection of the client protocol, an open page, or a pager's subscription. */
export interface Attendance {
  readonly personId: string
  readonly deviceId: string | null
  readonly client: string
  readonly away: boolean
  /** A pager is online as a device, but does not make its owner online. */
  readonly pager?: true | undefined
  /** Why it cannot sound an alarm now. */
  readonly silent?: PeerDevice['silent']
  /** By the monotonic clock, ms. */
  readonly openedAt: number
  readonly meta?: { readonly remote: string }
}

/** A connection to any node of the facility. */
export interface ObservedConnection {
  deviceId: string | null
  since: number
  address: string
  /** Null: this node, or one of its worker processes. */
  node: string | null
  site: string
  client: string
}

export interface ConnectionObserver {
  /** The person's connections have changed. */
  changed(personId: string): void
  ended(personId: string, connection: ObservedConnection, at: number): void
}

export function presenceOf(connections: readonly Pick<Attendance, 'away'>[]): 'online' | 'away' | 'offline' {
  if (connections.length === 0) return 'offline'
  return connections.every(({ away }) => away) ? 'away' : 'online'
}

/** The origin of a connection. A page whose requests an edge node forwards counts as connected to that node. */
export function originOf(
  { meta, deviceId }: Attendance,
  directory: Pick<Directory, 'edgeOf'>,
): Pick<PeerDevice, 'address' | 'edge'> {
  if (meta === undefined) return {}
  const [known, forwardedFor] = addressesOf(meta.remote)
  const edge = forwardedFor === undefined ? undefined : directory.edgeOf(meta.remote)
  return {
    ...(deviceId !== null && { address: (forwardedFor ?? known).slice(0, addressLength) }),
    ...(edge && { edge: edge.id }),
  }
}
