/** Relays, gateways and edge nodes check core nodes that have no `/readyz/writable`. */
import { expect, test } from 'vitest'
import { CoreProbe } from '../../src/edge/link/core-probe.ts'
import { startCluster } from '../cluster-harness.ts'
import { releaseOf, runBy, useRelease } from './built-releases.ts'

const built = useRelease(releaseOf('0.3.0'))

test('the health check tells the writable, read-only and stopped nodes of 0.3.0 apart', async () => {
  await using cluster = await startCluster(2, () => runBy(built()))
  const probe = new CoreProbe(() => cluster.first.ca, 30_000)
  using _ = { [Symbol.dispose]: () => probe.close() }
  const states = () => Promise.all(cluster.nodes.map(async ({ url }) => (await probe.ask(url))?.state))
  await expect.poll(states).toEqual(['writable', 'writable'])
  await cluster.nodes[1]?.kill('SIGKILL')
  await expect.poll(states).toEqual(['read-only', 'down'])
})
