import { expect, request } from '@playwright/test'
import { asOwner } from './calls.ts'
import { clusterAddress, type TestNode } from './node.ts'

/** A hang guard. */
const slow = { timeout: 120_000 }

async function expectVoters(node: TestNode, voters: number): Promise<void> {
  await using calls = await request.newContext({ ignoreHTTPSErrors: true })
  await expect(async () => {
    const state = await (await calls.get(`${node.url}/readyz`)).json()
    expect(state).toMatchObject({ ready: true, cluster: { voters, healthy: voters } })
    expect(state.readOnly).toBeUndefined()
  }).toPass(slow)
}

export async function formCluster(first: TestNode, others: TestNode[]): Promise<void> {
  await asOwner(first, (call) => call('cluster.create', { address: clusterAddress }))
  await expectVoters(first, 1)
  for (const [i, { port, setupCode }] of others.entries()) {
    const added = { address: clusterAddress, port, setupCode, nodeName: `server-room-${i + 2}` }
    await asOwner(first, (call) => call('cluster.add', added))
    await expectVoters(first, i + 2)
  }
}
