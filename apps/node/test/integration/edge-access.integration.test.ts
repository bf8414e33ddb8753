/** What home decides about people holds at an edge node, too, and what they show there reaches home. */
import { deviceKeyOf, generateKeyPair } from '@holdfast/api/client/device-key'
import { login } from '@holdfast/api/client/login'
import { createNodeFetch } from '@holdfast/api/client/node'
import { closeCodes } from '@holdfast/api/contract/frames'
import { expect, test } from 'vitest'
import { SoftPasskey } from '../../src/services/identity/factors/passkey-fixture.ts'
import { startEdge } from '../edge-harness.ts'
import { eventually, startNode, testPassword } from '../harness.ts'

test('regression: a second factor that is asked of a group is asked at an edge node, which knows no groups', async () => {
  await using home = await startNode()
  const anna = await home.newPerson()
  const channel = await home.newChannel([anna])
  await using edge = await startEdge(home)
  const talking = await edge.node.connect(anna)
  const { groups, settings, messages } = home.owner.api
  const crew = await groups.create.mutate({ name: 'crew', members: [anna.id] })
  const { version } = await settings.get.query()
  await settings.update.mutate({ version, factorRules: { [crew.id]: 'factor' }, factorGraceDays: 0 })
  await eventually('the end of her time', async () => (await anna.api.auth.me.query()).factorDue?.isOver)
  const owner = await edge.node.connect(home.owner)
  await messages.post.mutate({ channel, text: 'later' })
  await owner.next('entry', ({ body }) => body === 'later')
  await expect(edge.node.connect(anna)).rejects.toThrow(/Add one first/)
  expect((await talking.closed).code).toBe(closeCodes.revoked)
  expect(talking.all('entry').map(({ body }) => body)).not.toContain('later')
})

test('regression: somebody who has got another role goes on writing at an edge node', async () => {
  await using home = await startNode()
  const anna = await home.newPerson()
  const channel = await home.newChannel([anna])
  await using edge = await startEdge(home)
  const before = await edge.node.connect(anna)
  const { seq } = await before.say(channel, 'as a member')
  await home.owner.api.people.setRole.mutate({ id: anna.id, role: 'operator' })
  await before.closed
  const after = await edge.node.connect(anna)
  expect(await after.say(channel, 'as an operator')).toMatchObject({ seq: seq + 1 })
})

test('regression: a session ends with a device that it has shown at an edge node, also when it came there without one before', async () => {
  await using home = await startNode({ policy: { deviceApproval: 'auto' } })
  const anna = await home.newPerson()
  const channel = await home.newChannel([anna])
  const deviceKey = await deviceKeyOf(await generateKeyPair({ extractable: true }))
  await login({
    ...{ urls: [home.url], name: anna.name, password: testPassword, deviceKey },
    fetch: createNodeFetch({ ca: home.ca }),
    device: { name: 'tablet', platform: 'test' },
  })
  await using edge = await startEdge(home)
  await (await edge.node.connect(anna)).say(channel, 'without a device')
  const shown = await edge.node.raw()
  const { nonce } = await shown.next('hello')
  const proof = await deviceKey.proof({ htm: 'GET', htu: `${edge.node.url}/client/v1`, nonce })
  shown.send({ t: 'auth', token: anna.token, proof })
  const { device } = await shown.next('ready')
  await shown.say(channel, 'on the tablet')
  await home.owner.api.devices.revoke.mutate({ id: device ?? '' })
  await expect(anna.api.auth.me.query()).rejects.toMatchObject({ code: 'session-ended' })
})

test('regression: home judges and audits a password also when it comes in one batch with a call for the edge node itself', async () => {
  await using home = await startNode()
  const { name } = await home.newPerson()
  await using edge = await startEdge(home)
  const { body } = await edge.node.http().call('/trpc/local.courierExport,auth.login?batch=1', {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ 0: {}, 1: { name, password: 'a guess' } }),
  })
  expect(JSON.parse(body)[1].error.data.holdfast).toBe('wrong-credentials')
  const { rows } = await home.owner.api.audit.search.query({})
  expect(rows.filter(({ action }) => action.includes('failed'))).toHaveLength(1)
})

test('regression: a token that is bound to networks is not good from elsewhere through an edge node that is within them', async () => {
  await using home = await startNode()
  const channel = await home.newChannel([])
  await using edge = await startEdge(home, { env: { HOLDFAST_TRUSTED_PROXIES: '127.0.0.0/8' } })
  const networks = ['127.0.0.0/8', '10.1.0.0/16']
  const { token } = await home.owner.api.tokens.create.mutate({
    name: 'ups',
    channels: [channel],
    can: ['post'],
    networks,
  })
  const statusFrom = async (address: string) => {
    const headers = { authorization: `Bearer ${token}`, 'x-forwarded-for': address }
    const body = JSON.stringify({ channel, text: 'on battery' })
    return (await edge.node.http().call('/api/v1/messages.post', { method: 'POST', headers, body })).status
  }
  expect([await statusFrom('10.1.0.5'), await statusFrom('10.9.0.5')]).toEqual([200, 403])
})

test('regression: an edge node cannot sign in past its line with a passkey that was shown to it', async () => {
  await using home = await startNode()
  await using pier = await startEdge(home)
  await using dock = await startEdge(home, { name: 'dock' })
  const anna = await home.newPerson()
  const device = new SoftPasskey()
  const host = 'pier.testbed.internal'
  const page = { origin: `https://${host}` }
  const passkey = device.create(await anna.api.factors.newPasskey.mutate({ host }), page)
  await anna.api.factors.addPasskey.mutate({ name: 'laptop', passkey })
  const show = async () => device.show(await home.api().factors.passkeyRequest.mutate({ host }), page)
  const { terminals } = pier.node.api()
  const { code, secret, host: named } = await terminals.ask.mutate()
  // The terminal sends its person to the page of the site.
  expect(named).toBe(host)
  await terminals.confirm.mutate({ code, passkey: await show() })
  const { ticket = '' } = (await terminals.answer.mutate({ secret })) ?? {}
  const tokens: string[] = []
  for (const factor of [
    { kind: 'passkey', passkey: await show() },
    { kind: 'ticket', ticket },
  ] as const) {
    for (const node of [home, dock.node])
      await expect(node.api().auth.loginWithPasskey.mutate({ factor })).rejects.toThrow('valid only there')
    const { token = '' } = await pier.node.api().auth.loginWithPasskey.mutate({ factor })
    expect(await home.api(token).auth.me.query()).toMatchObject({ personId: anna.id })
    tokens.push(token)
  }
  await home.owner.api.edges.remove.mutate({ id: pier.id, isLost: true })
  for (const token of tokens) await expect(home.api(token).auth.me.query()).rejects.toThrow('sign in')
})
