import type { Api } from '@holdfast/api/client/api'

/** Reads every view of a node. Through another node, it rejects if a result does not match its schema. */
export async function readNodeViews(api: Api, node: string): Promise<void> {
  await api.nodeStatus.get.query({ node })
  await api.nodeStatus.charts.query({ node, range: 'live' })
  await api.nodeConfig.get.query({ node })
  await api.nodeConfig.inputs.query({ node })
  await api.nodeLogs.read.query({ node })
  await api.nodeLogs.supportReport.mutate({ node })
  await api.machine.platform.query({ node })
  await api.machine.network.query({ node })
  await api.machine.timeServers.query({ node })
}
