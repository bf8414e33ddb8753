import type { Connect } from './connection.ts'
import { connectHoldfast } from './holdfast-connection.ts'
import { connectNats } from './nats-connection.ts'
import type { Protocol } from './plan.ts'
import { connectXmpp } from './xmpp-connection.ts'

export const connectors: Record<Protocol, Connect> = {
  holdfast: connectHoldfast,
  xmpp: connectXmpp,
  nats: connectNats,
  // gRPC is large, and every other driver would carry it.
  etcd: async (request) => (await import('./etcd-connection.ts')).connectEtcd(request),
}
