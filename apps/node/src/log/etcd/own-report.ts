import type { ChainHistory } from './chain-history.ts'
import type { EtcdStatus } from './etcd-client.ts'
import type { NodeReport } from './node-reports.ts'

/** What a log engine knows of itself. */
interface Reporting {
  index: number
  chain: string
  chains: Pick<ChainHistory, 'samples'>
  revision: number
  durableIndex: number
  durableRevision: number
  raftIndex: number
  ownState: NodeReport['state']
  commitMs: number | null
  status: EtcdStatus | null
  etcdRssBytes: number
  flushTimes: { latestMs: number | null }
}

/** What this node tells the others about itself, once a second. */
export function ownReport(
  log: Reporting,
  about: Pick<NodeReport, 'at' | 'generation' | 'version' | 'startedAt'>,
): NodeReport {
  const { index, chain, chains, revision, durableIndex, durableRevision, status } = log
  return {
    ...about,
    state: log.ownState,
    memberId: status?.memberId ?? '',
    index,
    chain,
    revision,
    durableIndex,
    durableRevision,
    raftIndex: log.raftIndex,
    marks: [...chains.samples(index), [index, chain]],
    commitMs: log.commitMs,
    etcd: {
      version: status?.version ?? '',
      databaseBytes: status?.databaseBytes ?? 0,
      databaseInUseBytes: status?.databaseInUseBytes ?? 0,
      rssBytes: log.etcdRssBytes,
      flushMs: log.flushTimes.latestMs,
    },
  }
}
