import type { TellFrame } from '../../../../edge/link/protocol.ts'
import { heartbeatsKind } from '../../../../edge/link/protocol.ts'
import type { EdgeRecord } from '../../../../state/directory.ts'
import type { Heartbeats } from '../../../alarms/heartbeats/heartbeats.ts'
import { clientAlarmKind, type TakeDelegated } from '../../../alarms/intake/spool/delegated-spool.ts'
import { type CoreSubmission, timelineKind } from '../../../alarms/timeline/submission.ts'
import { callKind } from '../../../cluster/nodes/call-protocol.ts'
import type { EdgeCalls } from '../../../cluster/nodes/edge-calls.ts'
import type { Presence } from '../../../devices/presence/presence.ts'
import { presenceMessageSchema, typingKind, typingSchema } from '../../../devices/presence/presence-peers.ts'
import { alertsChangedKind, type EdgeAlertChanges } from '../../../operations/alerts/edge-alerts.ts'
import { type Loads, loadKind } from '../../../operations/overview/loads.ts'
import { topologyKind } from '../../topology/reports.ts'
import type { Topology } from '../../topology/topology.ts'
import type { EdgeLink } from './edge-link.ts'
import type { TypingPeers } from './typing-peers.ts'

interface Hearers {
  presence: Presence
  typing: TypingPeers
  topology: Pick<Topology, 'heard'>
  loads: Loads
  heartbeats: Pick<Heartbeats, 'exchange'>
  edgeAlerts: Pick<EdgeAlertChanges, 'heard'>
  edgeCalls: Pick<EdgeCalls, 'heard'>
  timelineWriter: { core: Pick<CoreSubmission, 'fromEdge'> }
  takeDelegated: TakeDelegated
}

/** An edge node tells how it reaches the core nodes; who is there and who types, of people who have signed in there; a gateway its load, and the alarms that it cannot store. */
export function told(
  {
    presence,
    typing,
    topology,
    loads,
    edgeCalls,
    edgeAlerts,
    heartbeats,
    timelineWriter,
    takeDelegated,
  }: Hearers,
  { edge, line }: { edge: EdgeRecord; line: Pick<EdgeLink, 'follower' | 'forwardedWrites' | 'tell'> },
  { kind, payload }: Pick<TellFrame, 'kind' | 'payload'>,
): void {
  const { follower } = line
  if (kind === topologyKind) topology.heard(edge.id, payload)
  else if (kind === callKind) edgeCalls.heard(edge.id, payload)
  else if (kind === alertsChangedKind) edgeAlerts.heard(edge.id)
  else if (kind === heartbeatsKind) heartbeats.exchange.fromEdge(edge.id, payload, (id) => follower.knows(id))
  else if (kind === timelineKind)
    timelineWriter.core.fromEdge(edge, payload, (answer) => line.tell(kind, answer))
  else if (kind === clientAlarmKind)
    takeDelegated(payload, (sender) => edge.isGateway && line.forwardedWrites.delegated.maySend(sender))
  else if (kind === loadKind) {
    if (edge.isGateway) loads.heard(edge.id, payload)
  } else if (kind === typingKind) {
    if (follower.knows(typingSchema.safeParse(payload).data?.person ?? ''))
      typing.heard(edge.id, kind, payload)
  } else {
    const message = presenceMessageSchema.safeParse(payload).data
    if (message === undefined) return
    presence.heard(edge.id, {
      ...message,
      people: message.people.filter(({ id }) => follower.knows(id)),
      receipts: message.receipts?.filter(([, personId]) => follower.knows(personId)),
    })
  }
}
