/** What a role may not do, it cannot reach by a detour either: each way that was found, against a real node. */
import { deviceKeyOf, generateKeyPair } from '@holdfast/api/client/device-key'
import { login } from '@holdfast/api/client/login'
import { createNodeFetch } from '@holdfast/api/client/node'
import { expect, test } from 'vitest'
import { cutLink } from '../edge-harness.ts'
import { ask, upload } from '../file-client.ts'
import { type Person, testPassword } from '../harness.ts'
import { settled } from '../settled.ts'
import { sharedFacility, uniqueName } from '../shared-facility.ts'

const shared = sharedFacility()
const forbidden = expect.objectContaining({ code: 'forbidden' })
const bodies = async (person: Person, channel: string) =>
  (await person.api.messages.page.query({ channel })).entries.map(({ body }) => body)

async function enrolled(person: Person, name: string): Promise<string> {
  const deviceKey = await deviceKeyOf(await generateKeyPair({ extractable: true }))
  const { node } = shared
  const fetch = createNodeFetch({ ca: node.ca })
  const device = { name, platform: 'test' }
  await login({ urls: [node.url], name: person.name, password: testPassword, deviceKey, fetch, device })
  const mine = await person.api.devices.mine.query()
  return mine.find((each) => each.name === name)?.id ?? ''
}

test.each(['installer', 'operator', 'security'] as const)(
  '%s lets no node in, and gets no key of the facility',
  async (role) => {
    const { api } = await shared.node.newPerson({ role })
    await expect(api.cluster.create.mutate({ address: '127.0.0.1' })).rejects.toEqual(forbidden)
    await expect(api.cluster.invite.mutate({})).rejects.toEqual(forbidden)
    const found = { address: '127.0.0.1', port: shared.node.port, setupCode: 'AAAA-AAAA', nodeName: 'x' }
    await expect(api.cluster.add.mutate(found)).rejects.toEqual(forbidden)
  },
)

test('helpdesk reads no private channel through a group', async () => {
  const { node } = shared
  const [helpdesk, anna] = [await node.newPerson({ role: 'helpdesk' }), await node.newPerson()]
  const { id } = await node.owner.api.groups.create.mutate({ name: uniqueName('crew'), members: [anna.id] })
  const channel = await node.newChannel([])
  await node.owner.api.channels.addMembers.mutate({ id: channel, groups: [id] })
  await expect(helpdesk.api.groups.addMembers.mutate({ id, members: [helpdesk.id] })).rejects.toEqual(
    forbidden,
  )
  await expect(bodies(helpdesk, channel)).rejects.toMatchObject({ code: 'not-member' })
})

test('an operator who joins a channel is seen, and finds nothing of its past: no page, search, pin, sync or file has it', async () => {
  const { node } = shared
  const [operator, anna] = [await node.newPerson({ role: 'operator' }), await node.newPerson()]
  const channel = await node.newChannel([anna])
  const chat = await node.connect(anna)
  const file = await upload(node, anna, Buffer.from('yesterday'), { name: 'y.txt', type: 'text/plain' })
  const { seq } = await chat.say(channel, 'the secret of yesterday', { files: [file] })
  await anna.api.messages.pin.mutate({ channel, seq, pinned: true })
  await operator.api.channels.addMembers.mutate({ id: channel, members: [operator.id] })
  const notice = await chat.next('entry', ({ from }) => from === operator.id)
  expect(notice.body).toContain('Joined by the role Operator')
  const client = await node.raw()
  const { channels } = await client.authenticate(operator.token)
  expect(channels).toMatchObject([{ id: channel, floor: notice.seq, unread: 0 }])
  expect(channels[0]).not.toHaveProperty('pins')
  client.send({ t: 'sync', since: { [channel]: 0 } })
  expect((await client.next('page')).entries.map((each) => each.seq)).toEqual([notice.seq])
  expect((await client.history(channel, { before: seq + 1 })).entries).toEqual([])
  expect(await bodies(operator, channel)).toEqual([notice.body])
  const found = (person: Person) => person.api.messages.search.query({ text: 'yesterday' })
  await expect.poll(async () => (await found(anna)).hits.length).toBe(1)
  expect((await found(operator)).hits).toEqual([])
  expect((await operator.api.files.list.query({ channel })).files).toEqual([])
  const status = async (person: Person) => (await ask(node, person, `/files/${file}`))?.status
  expect([await status(operator), await status(anna)]).toEqual([404, 200])
  expect(await bodies(anna, channel)).toEqual(['the secret of yesterday', notice.body])
})

test('nobody approves their own device, nor one of somebody above them', async () => {
  const { node } = shared
  const operator = await node.newPerson({ role: 'operator' })
  const approve = async (who: Person, id: string) => who.api.devices.approve.mutate({ id })
  const own = await enrolled(operator, 'own')
  await expect(approve(operator, own)).rejects.toEqual(forbidden)
  await expect(approve(operator, await enrolled(node.owner, 'bridge'))).rejects.toEqual(forbidden)
  expect(await approve(node.owner, own)).toMatchObject({ status: 'approved' })
})

const asSeen = ({ id }: { id: string }) => shared.node.owner.api.people.get.query({ id })

test('a password that helpdesk sets opens no direct message, not even after choosing another', async () => {
  const { node } = shared
  const [helpdesk, anna] = [await node.newPerson({ role: 'helpdesk' }), await node.newPerson()]
  const officer = await node.newPerson({ role: 'security' })
  const { id } = await node.owner.api.channels.direct.mutate({ person: anna.id })
  const { seq } = await (await node.connect(node.owner)).say(id, 'for anna alone')
  const [given, chosen] = [`${testPassword} given`, `${testPassword} chosen`]
  await helpdesk.api.people.setPassword.mutate({ id: anna.id, password: given })
  const entered = await node.signIn(anna.name, given)
  await expect(bodies(entered, id)).rejects.toMatchObject({ code: 'must-change-password' })
  await entered.api.auth.changePassword.mutate({ current: given, next: chosen })
  // Regression: nor by a recovery code, which everybody can make who has the password.
  const { recoveryCodes } = await entered.api.auth.renewRecoveryCodes.mutate({ password: chosen })
  await node.api().auth.recover.mutate({ name: anna.name, code: recoveryCodes[0] ?? '', newPassword: chosen })
  const again = await node.signIn(anna.name, chosen)
  expect(await bodies(again, id)).toEqual([])
  const { channels } = await (await node.raw()).authenticate(again.token)
  expect(channels).toContainEqual(expect.objectContaining({ id, floor: seq + 1 }))
  await expect(helpdesk.api.people.confirm.mutate(await asSeen(anna))).rejects.toEqual(forbidden)
  // Regression: the account of the helpdesk may be in the officer's hands.
  await expect(officer.api.people.confirm.mutate(await asSeen(anna))).rejects.toEqual(forbidden)
  await node.owner.api.people.confirm.mutate(await asSeen(anna))
  expect(await bodies(again, id)).toEqual(['for anna alone'])
})

test('regression: what waited at a site when the password was set is closed like the rest, at home and there', async () => {
  const { node } = shared
  const [helpdesk, person] = [await node.newPerson({ role: 'helpdesk' }), await node.newPerson()]
  const channel = await node.newChannel([person])
  const reset = async (next: string) => {
    const given = `${next} given`
    await helpdesk.api.people.setPassword.mutate({ id: person.id, password: given })
    const entered = await node.signIn(person.name, given)
    await entered.api.auth.changePassword.mutate({ current: given, next })
    return entered
  }
  // Regression: only what had waited before the first of two resets was closed.
  const anna = await reset(`${testPassword} hers`)
  const edge = await shared.edge()
  const client = await edge.node.connect(anna)
  await client.say(channel, 'stored')
  await cutLink(edge)
  await new Promise((resolve) => {
    const writer = edge.node.sdk(anna)
    writer.on('pending', resolve)
    writer.send(channel, 'waits').catch(() => {})
  })
  const entered = await reset(`${testPassword} chosen`)
  const events = async () =>
    (await node.owner.api.audit.search.query({ action: 'message.set-aside' })).rows.length
  const earlierEvents = await events()
  edge.line.repair()
  await settled(node, edge.node)
  expect(await events()).toBeGreaterThan(earlierEvents)
  expect(await entered.api.messages.setAside.query()).toEqual([])
  await (await edge.node.connect(entered)).say(channel, 'here')
  await cutLink(edge)
  expect(await edge.node.api(entered.token).messages.setAside.query()).toEqual([])
  await node.owner.api.people.confirm.mutate(await asSeen(anna))
  expect(await entered.api.messages.setAside.query()).toMatchObject([{ body: 'waits' }])
})
