import type { Authority } from '../../../data/authority.ts'
import { Topology, type TopologyOptions } from '../topology/topology.ts'
import { EdgeLinks, type EdgeLinksOptions } from './link/edge-links.ts'

interface Options
  extends Omit<EdgeLinksOptions, 'topology' | 'readOnly' | 'isReadOnlyMember'>,
    Omit<TopologyOptions, 'view' | 'edges' | 'config'> {
  config: EdgeLinksOptions['config'] & TopologyOptions['config']
  core: Authority
}

/** Home's side of edge nodes, and the picture of all nodes: each of the two asks the other. */
export function edgesParts(o: Options): { edges: EdgeLinks; topology: Topology } {
  const { core, standing, httpsPort, config, cluster } = o
  const topology = new Topology({
    view: core,
    standing,
    httpsPort,
    config,
    cluster,
    edges: () => edges.registry.list(),
  })
  const edges = new EdgeLinks({
    ...o,
    topology,
    readOnly: () => standing.notReady() ?? standing.readOnly(),
    isReadOnlyMember: () =>
      standing.mode === 'cluster' && standing.notReady() === null && standing.readOnly() !== null,
  })
  return { edges, topology }
}
