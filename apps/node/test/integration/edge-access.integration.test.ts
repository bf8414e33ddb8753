/** What home decides about people holds at an edge node, too, and what they show there reaches home. */
import { deviceKeyOf, generateKeyPair } from '@holdfast/api/client/device-key'
import { login } from '@holdfast/api/client/login'
import { createNodeFetch } from '@holdfast/api/client/node'
import type { HoldfastError } from '@holdfast/api/contract/errors'
import { closeCodes } from '@holdfast/api/contract/frames'
import { expect, test } from 'vitest'
import { eventually, testPassword } from '../harness.ts'
import { changeSettings, sharedFacility, uniqueName } from '../shared-facility.ts'

const shared = sharedFacility()

test('regression: a second factor that is asked of a group is asked at an edge node, which knows no groups', async () => {
  const core = shared.node
  const anna = await core.newPerson()
  const channel = await core.newChannel([anna])
  const edge = await shared.edge()
  const talking = await edge.node.connect(anna)
  const { groups, messages } = core.owner.api
  const crew = await groups.create.mutate({ name: uniqueName('crew'), members: [anna.id] })
  await changeSettings(core, { factorRules: { [crew.id]: 'factor' }, factorGraceDays: 0 })
  await eventually('the end of her time', async () => (await anna.api.auth.me.query()).factorDue?.isOver)
  const owner = await edge.node.connect(core.owner)
  await messages.post.mutate({ channel, text: 'later' })
  await owner.next('entry', ({ body }) => body === 'later')
  await expect(edge.node.connect(anna)).rejects.toThrow(/Add one first/)
  expect((await talking.closed).code).toBe(closeCodes.revoked)
  expect(talking.all('entry').map(({ body }) => body)).not.toContain('later')
})

test('regression: somebody who has got another role goes on writing at an edge node', async () => {
  const core = shared.node
  const anna = await core.newPerson()
  const channel = await core.newChannel([anna])
  const edge = await shared.edge()
  const before = await edge.node.connect(anna)
  const { seq } = await before.say(channel, 'as a member')
  await core.owner.api.people.setRole.mutate({ id: anna.id, role: 'operator' })
  await before.closed
  const after = await edge.node.connect(anna)
  expect(await after.say(channel, 'as an operator')).toMatchObject({ seq: seq + 1 })
})

test('regression: a session ends with a device that it has shown at an edge node, also when it came there without one before', async () => {
  const core = shared.node
  await changeSettings(core, { deviceApproval: 'auto' })
  const anna = await core.newPerson()
  const channel = await core.newChannel([anna])
  const deviceKey = await deviceKeyOf(await generateKeyPair({ extractable: true }))
  await login({
    ...{ urls: [core.url], name: anna.name, password: testPassword, deviceKey },
    fetch: createNodeFetch({ ca: core.ca }),
    device: { name: 'tablet', platform: 'test' },
  })
  const edge = await shared.edge()
  await (await edge.node.connect(anna)).say(channel, 'without a device')
  const shown = await edge.node.raw()
  const { nonce } = await shown.next('hello')
  const proof = await deviceKey.proof({ htm: 'GET', htu: `${edge.node.url}/client/v1`, nonce })
  shown.send({ t: 'auth', token: anna.token, proof })
  const { device } = await shown.next('ready')
  await shown.say(channel, 'on the tablet')
  await core.owner.api.devices.revoke.mutate({ id: device ?? '' })
  await expect(anna.api.auth.me.query()).rejects.toMatchObject({ code: 'session-ended' })
})

test('regression: home judges and audits a password also when it comes in one batch with a call for the edge node itself', async () => {
  const core = shared.node
  const { id, name } = await core.newPerson()
  const edge = await shared.edge()
  const { body } = await edge.node.http().call('/trpc/local.courierExport,auth.login?batch=1', {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ 0: {}, 1: { name, password: 'a guess' } }),
  })
  expect(JSON.parse(body)[1].error.data.holdfast).toBe('wrong-credentials')
  const { rows } = await core.owner.api.audit.search.query({ target: id })
  expect(rows.filter(({ action }) => action.includes('failed'))).toHaveLength(1)
})

test("somebody's wrong passwords at an edge node hold up nobody else there", async () => {
  const core = shared.node
  const { name } = await core.newPerson()
  const edge = await shared.edge()
  // Each API of the harness comes from an address of its own.
  const guessing = edge.node.api()
  const guess = (n: number) => guessing.auth.login.mutate({ name: `nobody${n}`, password: 'wrong-password' })
  const codes = await Promise.all(
    Array.from({ length: 25 }, (_, n) => guess(n).then(String, ({ code }: HoldfastError) => code)),
  )
  expect(codes).toContain('rate-limited')
  expect(await edge.node.signIn(name)).toMatchObject({ name })
})
