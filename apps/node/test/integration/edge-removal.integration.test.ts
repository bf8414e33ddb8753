/** Edge nodes that an administrator removes from the facility, or reports as lost. */
import { on, once } from 'node:events'
import { join } from 'node:path'
import { exportMessages } from '@holdfast/api/client/export-messages'
import { closeCodes } from '@holdfast/api/contract/frames'
import { expect, test } from 'vitest'
import { WebSocket } from 'ws'
import { edgePath } from '../../src/edge/link/protocol.ts'
import { SoftPasskey } from '../../src/services/identity/factors/passkey-fixture.ts'
import { createKeyPair } from '../../src/trust/ca.ts'
import { publicKeyText } from '../../src/trust/certificates.ts'
import { loadEdgeKey } from '../../src/trust/edge-key.ts'
import { addEdge, courierWith, cutLink, type TestEdge } from '../edge-harness.ts'
import { eventually, type Person, type TestNode } from '../harness.ts'
import { Phone } from '../pager-client.ts'
import { changeSettings, sharedFacility } from '../shared-facility.ts'
import { tempFolder, terminal } from '../terminal.ts'

const shared = sharedFacility()
const why = 'The core no longer accepts messages from this site'

test('a removed edge node has no key, closes clients and pagers, and serves nothing, also after a restart', async () => {
  const core = shared.node
  await changeSettings(core, { deviceApproval: 'auto' })
  const anna = await core.newPerson()
  const channel = await core.newChannel([anna])
  const edge = await addEdge(core, { channels: [channel] })
  const phone = new Phone(edge.node, await anna.api.pagers.add.mutate({ name: 'Phone' }))
  const streams = [await phone.stream(), await phone.socket()]
  const client = await edge.node.connect(anna)
  const run = await terminal(edge.node, anna.name, '--no-device')
  const expectRefusals = async () => {
    await expect(phone.poll()).rejects.toThrow(why)
    await expect(edge.node.api(anna.token).messages.page.query({ channel })).rejects.toThrow(why)
    const file = await phone.get('/files/f_00000000000000000000', { authorization: `Bearer ${anna.token}` })
    expect(file.body).toContain(why)
    await (await edge.node.raw()).closed
  }

  // Who has stolen its key keeps a second line waiting at the last step.
  const url = `localhost:${core.port}${edgePath}`
  const held = new WebSocket(`wss://${url}`, { ca: core.ca })
  const output = on(held, 'message', { close: ['close'] })
  const ended = once(held, 'close')
  const { nonce } = JSON.parse(String((await output.next()).value?.[0]))
  const proof = await (await loadEdgeKey(edge.node.dataDir)).proof({
    htm: 'GET',
    htu: `https://${url}`,
    nonce,
  })
  held.send(JSON.stringify({ t: 'follow', edge: edge.id, version: '0', proof }))
  await output.next()
  await core.owner.api.edges.remove.mutate({ id: edge.id })
  held.send(JSON.stringify({ t: 'place', place: { index: 0, version: '', branch: '', heads: [] } }))
  const webKey = publicKeyText(createKeyPair().publicKey)
  held.send(JSON.stringify({ t: 'certify', n: 1, nodeName: edge.name, addresses: [], webKey }))
  expect((await output.next()).done).toBe(true)
  expect((await ended)[0]).toBe(closeCodes.revoked)
  await eventually('the edge knows that it was removed', async () =>
    edge.node.log.includes('the core rejected this edge node'),
  )
  const { status } = await edge.node.http().call('/readyz')
  expect(status).toBe(503)

  await client.next('notice', ({ code }) => code === 'quorum')
  await client.closed
  await expect(run('send', channel, 'too late')).rejects.toThrow(why)
  await eventually('the end of both streams', () => streams.every(({ isClosed }) => isClosed))
  await expectRefusals()
  edge.line.cut()
  await edge.node.restart()
  await expectRefusals()
})

test('regression: a removed edge node serves nothing more and says why; what waited there is carried home for its sender', async () => {
  const core = shared.node
  const anna = await core.newPerson()
  const channel = await core.newChannel([anna])
  const edge = await addEdge(core, { channels: [channel] })
  const there = await edge.node.signIn(anna.name)
  const client = await edge.node.connect(there)
  await cutLink(edge)
  client.send({ t: 'send', channel, id: 'before', body: 'before' })
  await client.next('pending', ({ id }) => id === 'before')
  await core.owner.api.edges.remove.mutate({ id: edge.id })
  edge.line.repair()
  const reason = expect.stringContaining(why)
  expect(await client.next('notice', ({ code }) => code === 'quorum')).toMatchObject({ message: reason })
  expect((await client.closed).code).toBe(closeCodes.shuttingDown)
  await expect(there.api.messages.page.query({ channel })).rejects.toThrow(why)
  await expect(edge.node.signIn(anna.name)).rejects.toThrow(why)
  const file = join(tempFolder(), 'stick')
  const courier = courierWith(file)
  expect(await courier('export', edge.node)).toEqual({ entries: 1 })
  expect(await courier('import', core)).toEqual({ isHome: true, entries: 1, refused: 1 })
  expect(await anna.api.messages.setAside.query()).toMatchObject([{ body: 'before', node: edge.name }])
  expect(await courier('import', edge.node)).toEqual({ isHome: false, entries: 1, refused: 1 })
})

/** Regression: a passkey that was shown to an edge node opens sessions only through its link. @returns their tokens */
async function signInWithPasskey(site: TestEdge, person: Person, otherNodes: TestNode[]): Promise<string[]> {
  const core = shared.node
  const device = new SoftPasskey()
  const host = `${site.name}.testbed.internal`
  const page = { origin: `https://${host}` }
  const passkey = device.create(await person.api.factors.newPasskey.mutate({ host }), page)
  await person.api.factors.addPasskey.mutate({ name: 'laptop', passkey })
  const show = async () => device.show(await core.api().factors.passkeyRequest.mutate({ host }), page)
  const { terminals } = site.node.api()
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
    for (const node of otherNodes)
      await expect(node.api().auth.loginWithPasskey.mutate({ factor })).rejects.toThrow('valid only there')
    const { token = '' } = await site.node.api().auth.loginWithPasskey.mutate({ factor })
    expect(await core.api(token).auth.me.query()).toMatchObject({ personId: person.id })
    tokens.push(token)
  }
  return tokens
}

test('a lost edge node keeps no passkey session, and its messages are flagged everywhere until the report is withdrawn', async () => {
  const core = shared.node
  const [anna, ben] = [await core.newPerson(), await core.newPerson()]
  const channel = await core.newChannel([anna, ben])
  const [lost, other] = [await addEdge(core, { channels: [channel] }), await shared.edge()]
  const tokens = await signInWithPasskey(lost, await core.newPerson(), [core, other.node])
  const annaThere = await lost.node.signIn(anna.name)
  const client = await lost.node.connect(annaThere)
  const { at } = await client.say(channel, 'before')
  const { seq } = await client.say(channel, 'of whom?')
  // Also what is asked of home itself.
  await annaThere.api.messages.post.mutate({ channel, text: 'posted, of whom?' })
  const atCore = await core.connect(ben)
  await atCore.say(channel, 'at home')
  const atOtherSite = await other.node.connect(await other.node.signIn(ben.name))
  const doubted = async (reader: typeof atCore) =>
    (await reader.history(channel)).entries
      .filter(({ lostNode }) => lostNode === lost.name)
      .map(({ body }) => body)
  expect(await doubted(atCore)).toEqual([])
  const remove = (since: number) => core.owner.api.edges.remove.mutate({ id: lost.id, isLost: true, since })
  expect(await remove(at + 1)).toEqual({ marked: 2 })
  for (const token of tokens) await expect(core.api(token).auth.me.query()).rejects.toThrow('sign in')
  for (const reader of [atCore, atOtherSite]) {
    expect(await reader.next('entry', ({ kind }) => kind === 'notice')).toMatchObject({ target: seq })
    expect(await doubted(reader)).toEqual(['of whom?', 'posted, of whom?'])
  }
  expect(await core.owner.api.edges.former.query()).toContainEqual(
    expect.objectContaining({ name: lost.name, lostAt: at + 1 }),
  )
  let exported = ''
  for await (const { text } of exportMessages(core.owner.api, { channel, format: 'csv' })) exported += text
  expect(exported.match(new RegExp(`,${lost.name},\r`, 'g'))).toHaveLength(2)
  // As an owner does it in a terminal.
  const command = await terminal(core, core.owner.name, '--no-device')
  const proof = ['--password-file', join(command.configHome, 'password')]
  await command('edge', 'line', other.name, '--files', 'none')
  expect(await command('edge', 'list')).toMatch(/pier +connected/)
  expect(await command('edge', 'remove', lost.name, '--since', 'none', ...proof)).toContain(
    'No messages are flagged',
  )
  for (const reader of [atCore, atOtherSite]) {
    await reader.next('entry', ({ body }) => body.includes('not marked any more'))
    expect(await doubted(reader)).toEqual([])
  }
})
