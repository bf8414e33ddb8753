import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Api } from '@holdfast/api/client/api'
import { expect, test } from 'vitest'
import { startCluster } from '../cluster-harness.ts'
import { startEdge } from '../edge-harness.ts'
import { eventually, ownerName, startNode, type TestNode } from '../harness.ts'
import { readNodeViews } from '../node-views.ts'

const planOf = (api: Api, node: string) =>
  eventually(`${node} answers`, () => api.nodes.restartPlan.query({ node }).catch(() => null))

async function restart(api: Api, node: string, force = false): Promise<void> {
  const { startedAt } = await api.nodes.restart.mutate({ node, force })
  await eventually(`${node} has restarted`, async () => (await planOf(api, node)).startedAt !== startedAt)
}

const writeSettings = ({ dataDir }: TestNode, settings: object) =>
  writeFileSync(join(dataDir, 'holdfast.json'), JSON.stringify(settings))

test('a restart reloads the settings file, and bad settings leave the node running', async () => {
  await using node = await startNode()
  const { api } = node.owner
  const metricsWith = async (token: string) =>
    (await node.http().call('/metrics', { headers: { authorization: `Bearer ${token}` } })).status
  const token = 'a-metrics-token-of-sufficient-length'
  const metricsTokenFile = join(node.dataDir, 'token')
  writeFileSync(metricsTokenFile, token, { mode: 0o600 })
  expect(await metricsWith(token)).toBe(401)
  writeSettings(node, { metricsTokenFile })
  await restart(api, 'node1')
  expect(await metricsWith(token)).toBe(200)

  writeSettings(node, { colour: 'red' })
  await expect(api.nodes.restart.mutate({})).rejects.toThrow('unknown setting "colour"')
  writeSettings(node, { metricsTokenFile: join(node.dataDir, 'missing') })
  await restart(api, 'node1')
  expect(await metricsWith(token)).toBe(200)
  expect(node.log).toContain('uses the previous ones')

  const { rows } = await api.audit.search.query({ action: 'settings.node-restarted' })
  expect(rows).toHaveLength(2)
  const anna = await node.newPerson({ name: 'anna' })
  await expect(anna.api.nodes.restart.mutate({})).rejects.toMatchObject({ code: 'forbidden' })
  await api.edges.invite.mutate({ name: 'gate', channels: null, groups: null, isRelay: true })
  await expect(api.nodes.restart.mutate({ node: 'gate' })).rejects.toThrow('is a relay')
})

test('members and an edge node reach each other, and an offline node is reported', async () => {
  await using cluster = await startCluster(2)
  const [first, second] = cluster.nodes as [TestNode, TestNode]
  await using edge = await startEdge(first)
  const [atFirst, atSecond] = [cluster.api(first), cluster.api(second)]
  const { node: secondName, startedAt } = await atSecond.nodes.restartPlan.query({})
  expect(await planOf(atFirst, secondName)).toMatchObject({ startedAt })

  // One of the members has the link, and the other forwards to it.
  const pier = await planOf(atFirst, 'pier')
  expect(pier).toMatchObject({ node: 'pier', warning: null })
  expect(await planOf(atSecond, edge.id)).toEqual(pier)
  for (const node of [secondName, 'pier']) {
    await readNodeViews(atFirst, node)
    expect(await atFirst.nodeConfig.set.mutate({ node, key: 'logLevel', value: 'info' })).toMatchObject({
      configured: 'info',
    })
    await atFirst.nodeConfig.createMetricsToken.mutate({ node })
    await atFirst.nodeConfig.revokeMetricsToken.mutate({ node })
  }
  expect((await atFirst.storedFiles.nodes.query()).map(({ state }) => state?.files)).toEqual([0, 0])

  const { api: atEdge } = await edge.node.signIn(ownerName)
  expect(await atEdge.nodes.restartPlan.query({})).toEqual(pier)
  expect(await planOf(atEdge, secondName)).toMatchObject({ startedAt })
  expect(await atEdge.nodes.restart.mutate({})).toEqual(pier)
  await eventually(
    'pier has restarted',
    async () => (await planOf(atSecond, 'pier')).startedAt !== pier.startedAt,
  )

  await edge.node.kill('SIGKILL')
  await eventually('the outage is reported', () =>
    atSecond.nodes.restartPlan.query({ node: 'pier' }).then(
      () => false,
      (error: Error) => error.message.includes('its link is down'),
    ),
  )
  await expect(atFirst.nodes.restart.mutate({ node: secondName })).rejects.toThrow('The cluster is read-only')
  await restart(atFirst, secondName, true)
  await second.kill('SIGKILL')
  await expect(atFirst.nodes.restartPlan.query({ node: secondName })).rejects.toThrow('it is offline')

  // Without a quorum, only a forced restart works.
  const { node: firstName } = await atFirst.nodes.restartPlan.query({})
  await eventually(
    'the quorum is lost',
    async () => (await planOf(atFirst, firstName)).warning?.includes('audit log') ?? false,
  )
  await atFirst.nodes.restart.mutate({ force: true })
  await eventually('the warning is logged', async () => first.log.includes('without an audit event'))
})
