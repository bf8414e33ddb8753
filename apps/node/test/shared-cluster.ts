/** One cluster for all tests of a file, because forming it costs more than most tests. */
import { afterAll, afterEach } from 'vitest'
import { type PerNode, startCluster, type TestNodes } from './cluster-harness.ts'
import { startEdge, type TestEdge } from './edge-harness.ts'

export interface SharedCluster {
  /** Forms the cluster on first use. Later calls restart the nodes that a test has ended, and wait until all are online voters. */
  cluster(): Promise<TestNodes>
  /** The edge node "pier", which replicates everything. It starts on first use, and again if a test has ended it. */
  edge(): Promise<TestEdge>
}

/** Tests may change settings, and may stop or kill nodes. After a failed test, the next one gets a new cluster. */
export function sharedCluster(size: number, perNode?: PerNode): SharedCluster {
  let cluster: TestNodes | undefined
  let edge: TestEdge | undefined

  async function dispose(): Promise<void> {
    await edge?.[Symbol.asyncDispose]()
    await cluster?.[Symbol.asyncDispose]()
    edge = undefined
    cluster = undefined
  }

  async function healed(): Promise<TestNodes> {
    cluster ??= await startCluster(size, perNode)
    await Promise.all(cluster.nodes.filter((node) => node.hasEnded).map((node) => node.startAgain()))
    await cluster.whole()
    return cluster
  }

  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') await dispose()
    for (const node of [...(cluster?.nodes ?? []), edge?.node]) node?.closeClients()
  })
  afterAll(dispose)
  return {
    cluster: healed,
    edge: async () => {
      const { first } = await healed()
      edge ??= await startEdge(first)
      if (edge.node.hasEnded) await edge.node.startAgain()
      return edge
    },
  }
}
