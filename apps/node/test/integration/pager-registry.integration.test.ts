/** Pagers as devices: approval, presence and revocation, on a single node and at a site. */
import type { AddedPager } from '@holdfast/api/contract/pagers'
import { expect, test } from 'vitest'
import { eventually, type Person, type TestNode } from '../harness.ts'
import { basic, Phone } from '../pager-client.ts'
import { sharedNode } from '../shared-facility.ts'
import { terminal } from '../terminal.ts'

const shared = sharedNode()

const authStatus = async (phone: Phone, headers?: Record<string, string>) =>
  (await phone.get('/TOPIC/auth', headers)).status

const presenceOf = async ({ api }: Person, { id }: Person) =>
  (await api.presence.list.query()).find(({ person }) => person === id)

async function approvePagers({ owner }: TestNode): Promise<void> {
  const { version } = await owner.api.settings.get.query()
  await owner.api.settings.update.mutate({ version, deviceApproval: 'auto' })
}

test('a member adds, tests and removes a pager, which needs approval and opens nothing else', async () => {
  const { node } = shared
  const { api } = node.owner
  const [anna, bo] = [await node.newPerson({ name: 'anna' }), await node.newPerson()]
  const holdfast = await terminal(node, 'anna')
  const [pager] = (await holdfast.json('pager', 'add', 'phone')) as [AddedPager]
  const { id, topic, user, password, approvalCode } = pager
  expect(pager).toMatchObject({ url: `${node.url}/${topic}`, user: 'anna', status: 'pending' })
  expect(password).toMatch(/^[a-z]{4}(-[a-z]{4}){4}$/)
  const phone = new Phone(node, pager)
  expect(await phone.get('/TOPIC/auth')).toMatchObject({
    status: 403,
    body: expect.stringContaining(approvalCode),
  })
  expect(await holdfast('pager', 'list')).toContain(approvalCode)
  expect(await api.devices.approve.mutate({ id })).toMatchObject({ platform: 'ntfy-pager', approvalCode })
  await expect(holdfast('pager', 'test', 'phone')).rejects.toThrow('is not connected')
  expect(await authStatus(phone, basic('Anna', password.toUpperCase().replaceAll('-', '')))).toBe(200)

  for (const headers of [basic(user, password), { authorization: `Bearer ${password}` }])
    expect((await phone.get('/trpc/auth.me', headers)).status).toBe(401)
  await expect(node.login(user, password)).rejects.toMatchObject({ code: 'wrong-credentials' })
  await expect(node.connect({ ...anna, token: password })).rejects.toThrow()
  for (const call of [bo.api.pagers.test, bo.api.pagers.remove, bo.api.pagers.enableOfflineAlert])
    await expect(call.mutate({ id })).rejects.toMatchObject({ code: 'not-found' })
  expect((await anna.api.auth.sessions.query()).map(({ deviceId }) => deviceId)).not.toContain(id)

  await eventually(
    'guesses are throttled',
    async () => (await authStatus(phone, basic(user, 'guess'))) === 429,
  )
  await anna.api.auth.logout.mutate()
  const stream = await phone.stream()
  expect(await presenceOf(bo, anna)).toMatchObject({ state: 'offline', devices: [{ id, state: 'online' }] })
  await holdfast('pager', 'test', 'phone')
  await stream.until(({ title }) => title === 'Test alarm')
  await holdfast('pager', 'remove', 'phone')
  await eventually('the stream ends', () => Promise.resolve(stream.isClosed))
  expect(await authStatus(phone)).toBe(403)
  expect(await holdfast.json('pager', 'list')).toEqual([])
  expect(await holdfast('pager', 'add', 'spare')).toMatch(/Password.*ntfy:\/\/.*Approval code/s)
})

test('pagers work at a site that restarts during an outage, and the core accepts their acknowledgements', async () => {
  const core = shared.node
  const { api } = core.owner
  await approvePagers(core)
  const [anna, bo] = [await core.newPerson(), await core.newPerson()]
  const channel = await core.newChannel([anna, bo])
  const edge = await shared.edge()
  const site = edge.node
  // Anna adds her pager at the site and signs out; Bo's only connects there.
  const annaThere = await site.signIn(anna.name)
  const added = await annaThere.api.pagers.add.mutate({ name: 'phone' })
  expect(added.server).toBe(site.url)
  await annaThere.api.auth.logout.mutate()
  const visiting = await bo.api.pagers.add.mutate({ name: 'phone' })
  const live = await new Phone(site, visiting).stream()
  await eventually('the core sees the pager', async () => (await bo.api.pagers.mine.query())[0]?.isConnected)
  await bo.api.pagers.test.mutate({ id: visiting.id })
  await live.until(({ title }) => title === 'Test alarm')
  const ack = { withinMs: 600_000, from: 'all' } as const
  const { seq } = await api.messages.post.mutate({ channel, text: 'Fire', ack })
  await live.until('Fire')

  edge.line.cut()
  await site.restart()
  for (const pager of [added, visiting]) {
    const phone = new Phone(site, pager)
    const alarm = (await phone.poll()).find(({ actions }) => actions !== undefined)
    expect(await phone.press(alarm!)).toMatchObject({ status: 200 })
  }
  await site.restart()
  edge.line.repair()
  await eventually('the core has both acknowledgements', async () => {
    const [alarm] = (await api.alarms.list.query({ channel, seqs: [seq] })).alarms
    return alarm?.closed
  })

  const phone = new Phone(site, visiting)
  const stream = await phone.stream()
  await api.devices.revoke.mutate({ id: visiting.id })
  await eventually('the stream ends', () => Promise.resolve(stream.isClosed))
  expect(await authStatus(phone)).toBe(403)
})

test("an owner's pager is not the approved device that the device policy requires", async () => {
  const { node } = shared
  const { api } = node.owner
  await approvePagers(node)
  await api.pagers.add.mutate({ name: 'phone' })
  const { version } = await api.settings.get.query()
  await api.settings.update.mutate({ version, deviceRequired: true })
  // With an approved device of an owner, a session without one could no longer administer the facility.
  expect(await api.settings.get.query()).toBeDefined()
})
