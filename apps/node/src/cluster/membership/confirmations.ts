import type { Pace } from '@holdfast/api/contract/overview'
import type { ClusterNode } from '../cluster-node.ts'

/** The latency of each member's etcd: its response time as seen from this node, and its disk flush time. */
export function confirmationsOf({ log, probe, nodeId, nodes }: ClusterNode): Pace['members'] {
  return nodes.map(({ id, name }) =>
    id === nodeId
      ? { name, answerMs: log.answerMs, flushMs: log.flushTimes.latestMs }
      : { name, answerMs: probe.answerMs(id), flushMs: log.reports.of(id)?.etcd.flushMs ?? null },
  )
}
