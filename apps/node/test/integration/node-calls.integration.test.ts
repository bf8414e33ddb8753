/** The status and the restart of a single node. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { eventually, type TestNode, testPassword } from '../harness.ts'
import { sharedNode } from '../shared-facility.ts'
import { restart } from './restart-steps.ts'

const shared = sharedNode()

const writeSettings = ({ dataDir }: TestNode, settings: object) =>
  writeFileSync(join(dataDir, 'holdfast.json'), JSON.stringify(settings))

test('programs are not counted as people', async () => {
  const { node } = shared
  await node.owner.api.people.add.mutate({
    name: 'ups',
    displayName: 'UPS',
    role: 'member',
    kind: 'service',
    password: testPassword,
  })
  await node.connect(await node.signIn('ups'))
  await node.connect(node.owner)
  expect((await node.status()).people).toBe(1)
  await eventually('both connections are sampled', async () => (await node.status()).sample.connections === 2)
  expect((await node.status()).sample.peopleOnline).toBe(1)
})

test('a restart reloads the settings file, and bad settings leave the node running', async () => {
  const { node } = shared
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
