import type { EdgeState, EdgeView } from '@holdfast/api/contract/edges'
import type { LinkUsage } from '../../../../edge/link/link-usage.ts'
import { trustedUntil } from '../../../../state/apply/lost-edges.ts'
import type { Directory, EdgeRecord } from '../../../../state/directory.ts'

/** An edge node for the API. `usage` is known only to the node that it follows. */
export function edgeView(
  record: EdgeRecord,
  directory: Directory,
  { isOpen, usage }: { isOpen: boolean; usage: LinkUsage | undefined },
): EdgeView {
  const { channels, groups, key, node, metAt, no: _, awayAt: __, names: ___, ...edge } = record
  const state: EdgeState = key === null ? 'invited' : isOpen ? 'connected' : 'cut'
  return {
    ...edge,
    state,
    sent: isOpen ? (usage?.lastHour() ?? null) : null,
    channels: channels && [...channels].map((id) => directory.channels.get(id)?.name ?? id),
    groups: groups && [...groups].map((id) => directory.groups.get(id)?.name ?? id),
    node: state === 'connected' ? (directory.nodes.get(node ?? '')?.name ?? null) : null,
    since: metAt,
    trustedAt: trustedUntil(record),
  }
}
