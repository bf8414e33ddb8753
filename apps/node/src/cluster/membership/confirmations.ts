import type { Pace } from '@holdfast/api/contract/overview'
import type { ClusterNode } from '../cluster-node.ts'

/** How fast the etcd of each member answers this node, and writes to its disk. */
export function confirmationsOf({ log, probe, nodeId, nodes }: ClusterNode): Pace['members'] {
  return nodes.map(({ id, name }) =>
    id === nodeId
      ? { name, answerMs: log.answerMs, flushMs: log.flushTimes.latestMs }
      : { name, answerMs: probe.answerMs(id), flushMs: log.reports.of(id)?.etcd.flushMs ?? null },
  )
}
