import type { Api } from '@holdfast/api/client/api'
import { eventually } from '../harness.ts'

export const planOf = (api: Api, node: string) =>
  eventually(`${node} answers`, () => api.nodes.restartPlan.query({ node }).catch(() => null))

/** Restarts a node through the API, and waits until it answers again. */
export async function restart(api: Api, node: string, force = false): Promise<void> {
  const { startedAt } = await api.nodes.restart.mutate({ node, force })
  await eventually(`${node} has restarted`, async () => (await planOf(api, node)).startedAt !== startedAt)
}
