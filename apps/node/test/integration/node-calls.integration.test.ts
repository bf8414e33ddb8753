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
  const { people, now } = await node.status()
  expect(people).toBe(1)
  // An earlier sample can count a connection that has not signed in yet.
  await eventually('the next sample', async () => (await node.status()).sample.at > now)
  expect((await node.status()).sample).toMatchObject({ connections: 2, peopleOnline: 1 })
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
