import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { copyFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Client } from '@holdfast/api/client/client'
import { type DeviceKey, deviceKeyOf, generateKeyPair } from '@holdfast/api/client/device-key'
import { login } from '@holdfast/api/client/login'
import { shares } from '@holdfast/api/contract/budgets'
import type { HoldfastError } from '@holdfast/api/contract/errors'
import { closeCodes } from '@holdfast/api/contract/frames'
import { expect, test } from 'vitest'
import { WebSocket } from 'ws'
import { decodeEdgeCode } from '../../src/cluster/join/join-code.ts'
import { edgePath } from '../../src/edge/link/protocol.ts'
import { version as ownVersion } from '../../src/platform/version.ts'
import { randomFrom } from '../../src/state/simulation-fixture.ts'
import { createKeyPair } from '../../src/trust/ca.ts'
import { hostnamesOf, publicKeyText } from '../../src/trust/certificates.ts'
import { bodiesAt, connectAtSite, courierWith, cutLink, expectMerged } from '../edge-harness.ts'
import { cases } from '../effort.ts'
import { eventually, testPassword } from '../harness.ts'
import { seedOr } from '../seed.ts'
import { sharedNode } from '../shared-facility.ts'
import { tempFolder } from '../terminal.ts'

const shared = sharedNode({ policy: { deviceApproval: 'auto' }, flags: ['--public-names', 'fd00::7'] })

// It comes first, because the edge node's own attempts would count for the same address.
test('regression: a line that has not shown whose it is gets little: few of an address, and few bytes', async () => {
  const core = shared.node
  const dial = () => new WebSocket(`wss://localhost:${core.port}${edgePath}`, { ca: core.ca })
  const closed = (line: WebSocket) => once(line, 'close').then(([code]) => code)
  // A line is closed without a word until home has seen the end of another one.
  const greeted = () =>
    eventually('room', () => {
      const line = dial()
      return Promise.race([once(line, 'message').then(() => line), closed(line).then(() => null)])
    })
  const lines: WebSocket[] = []
  for (let i = 0; i < shares.edgeLines.atOnce; i++) lines.push(await greeted())
  expect(await closed(dial())).toBe(closeCodes.tooMany)
  const [first, ...others] = lines
  const end = closed(first!)
  // Packed it is small.
  first!.send(' '.repeat(shares.openBodyBytes.atOnce + 1))
  expect(await end).toBe(1009)
  others.push(await greeted())
  for (const line of others)
    line.terminate()
    // They have room again when home knows that these have gone, and its log says so once.
  ;(await greeted()).terminate()
  await shared.edge()
  await eventually('a later line of the log', async () => core.log.includes('edge node connected'))
  expect(core.log.match(/an edge node could not connect/g)).toHaveLength(1)
})

test('a session that ends at home ends at the edge', async () => {
  const core = shared.node
  const anna = await core.newPerson()
  const client = await connectAtSite(await shared.edge(), anna)
  await core.owner.api.people.endSessions.mutate({ id: anna.id })
  expect((await client.closed).code).toBe(4403)
})

test('clients at an edge node stay connected when home restarts, and are cut when it may have lost something', async () => {
  const core = shared.node
  const anna = await core.newPerson()
  const channel = await core.newChannel([anna])
  const edge = await shared.edge()
  const client = await connectAtSite(edge, anna)
  await client.say(channel, 'before')
  await core.restart()
  expect(await client.next('branch')).toMatchObject({ branch: expect.any(String) })
  await client.say(channel, 'after')
  await core.kill('SIGKILL')
  await core.startAgain()
  expect(await client.closed).toMatchObject({
    code: closeCodes.shuttingDown,
    reason: 'the timeline changed',
  })
})

test('a courier carries messages both ways in a file, twice as well as once, and in any order', async () => {
  const core = shared.node
  const [anna, ben] = [await core.newPerson(), await core.newPerson()]
  const carl = await core.newPerson()
  const channel = await core.newChannel([anna, ben, carl])
  const edge = await shared.edge()
  const there = await edge.node.signIn(anna.name)
  const client = await edge.node.connect(there)
  const reader = await connectAtSite(edge, carl)
  const leaving = await edge.node.signIn(anna.name)
  const writer = await edge.node.connect(leaving)
  await client.say(channel, 'connected')
  await cutLink(edge)
  writer.send({ t: 'send', channel, id: 'carried', body: 'carried' })
  await writer.next('pending', ({ id }) => id === 'carried')
  await leaving.api.auth.logout.mutate()
  const atCore = await core.connect(ben)
  await atCore.say(channel, 'from home')
  const author = await core.connect(anna)
  for (const each of [reader, atCore]) {
    each.send({ t: 'mark', channel, delivered: 1, read: 1 })
    await each.next('marks')
  }
  const file = join(tempFolder(), 'stick')
  const courier = courierWith(file)
  expect(await courier('export', edge.node)).toEqual({ entries: 1 })
  copyFileSync(file, `${file}.first`)
  expect(await courier('import', core)).toEqual({ isHome: true, entries: 1, refused: 0 })
  await expect(core.api(leaving.token).auth.me.query()).rejects.toMatchObject({ code: 'session-ended' })
  expect(await atCore.next('entry', ({ body }) => body === 'carried')).toMatchObject({ from: anna.id })
  // Receipts are committed a moment after the import, and only while their reader is a member.
  await author.next('marks', ({ person }) => person === carl.id)
  expect(await courier('import', edge.node)).toMatchObject({ isHome: false, entries: 1 })
  await client.next('entry', ({ body }) => body === 'carried')
  copyFileSync(`${file}.first`, file)
  await courier('import', core)
  copyFileSync(file, `${file}.older`)
  // A later answer to the same file takes somebody out of the channel; the older one comes after it.
  await core.owner.api.channels.removeMembers.mutate({ id: channel, members: [carl.id] })
  copyFileSync(`${file}.first`, file)
  await courier('import', core)
  await courier('import', edge.node)
  await courierWith(`${file}.older`)('import', edge.node)
  expect(JSON.stringify(await there.api.channels.get.query({ id: channel }))).not.toContain(carl.id)
  // The core's read receipts have reached the site.
  expect(await client.next('marks', ({ person }) => person === ben.id)).toMatchObject({ read: 1 })
  edge.line.repair()
  await client.next('notice', ({ code, level }) => code === 'home' && level === 'info')
  const expected = ['1 connected', '2 from home', '3 carried']
  expect(await bodiesAt(core, ben, channel)).toEqual(expected)
  expect(await bodiesAt(edge.node, anna, channel)).toEqual(expected)
})

test('regression: who signs out while the line is cut is out at once, and at home as soon as it has what they wrote', async () => {
  const core = shared.node
  const anna = await core.newPerson()
  const channel = await core.newChannel([anna])
  const edge = await shared.edge()
  const there = await edge.node.signIn(anna.name)
  const client = await edge.node.connect(there)
  await cutLink(edge)
  client.send({ t: 'send', channel, id: 'last', body: 'last' })
  await client.next('pending', ({ id }) => id === 'last')
  await there.api.auth.logout.mutate()
  expect((await client.closed).code).toBe(closeCodes.revoked)
  edge.line.repair()
  const atCore = await core.connect(anna)
  await eventually('home has the message', async () =>
    (await atCore.history(channel)).entries.some(({ body }) => body === 'last'),
  )
  await eventually('home has ended the session', () =>
    core
      .api(there.token)
      .auth.me.query()
      .then(
        () => false,
        ({ code }: HoldfastError) => code === 'session-ended',
      ),
  )
})

test('while the line is cut a member signs in on a device that home knows, and what they write goes home', async () => {
  const core = shared.node
  const anna = await core.newPerson()
  const channel = await core.newChannel([anna])
  const edge = await shared.edge()
  const deviceKey = await deviceKeyOf(await generateKeyPair({ extractable: false }))
  const signIn = (enrolled: boolean) =>
    login({
      ...{ urls: [edge.node.url], name: anna.name, password: testPassword, deviceKey, enrolled },
      device: { name: 'phone' },
      fetch: edge.node.http().fetch,
    })
  const before = await signIn(false)
  expect(before.binding).toBe('bound')
  await edge.node.sdk({ ...anna, token: before.token }, { deviceKey }).live()
  // As long as home knows a session of hers, the edge can speak for her by that.
  await edge.node.api(before.token, deviceKey).auth.logout.mutate()
  await cutLink(edge)
  const { token } = await signIn(true)
  expect(await edge.node.api(token, deviceKey).devices.mine.query()).toMatchObject([{ status: 'approved' }])
  const client = edge.node.sdk({ ...anna, token }, { deviceKey })
  const pending = new Promise((resolve) => client.on('pending', resolve))
  void client.send(channel, 'written while cut off').catch(() => {})
  await pending
  // Nobody else can, and nobody without the device.
  await expect(edge.node.signIn(anna.name)).rejects.toThrow('link to the core is down')
  await expect(edge.node.signIn(core.owner.name)).rejects.toThrow('the link is restored')
  await eventually('the client knows that one message waits', async () => client.home?.waiting === 1)
  expect(client.home).toMatchObject({ isConnected: false, signInUntil: expect.any(Number) })
  // What the device has not signed may be the edge's own invention.
  const mute: DeviceKey = {
    ...deviceKey,
    proof: (claims) => (claims.htm === 'POST' ? new Promise(() => {}) : deviceKey.proof(claims)),
  }
  const unsigned = edge.node.sdk({ ...anna, token }, { deviceKey: mute })
  const kept = new Promise<void>((resolve) =>
    unsigned.on('pending', ({ body }) => {
      if (body === 'unsigned') resolve()
    }),
  )
  void unsigned.send(channel, 'unsigned').catch(() => {})
  await kept
  edge.line.repair()
  const atCore = await core.connect(anna)
  const isAtCore = async (text: string) =>
    (await atCore.history(channel)).entries.some(({ body }) => body === text)
  await eventually('the message is at home', () => isAtCore('written while cut off'))
  await eventually('the session of the site ends', async () => client.state === 'stopped')
  await eventually('the other one is set aside', async () =>
    (await anna.api.messages.setAside.query()).some(({ body }) => body === 'unsigned'),
  )
  expect(await isAtCore('unsigned')).toBe(false)
})

test('with the line cut at any byte and both sides killed meanwhile, nothing is lost or doubled, in one order for all', async () => {
  const random = randomFrom(seedOr(1))
  const core = shared.node
  const people = [await core.newPerson(), await core.newPerson(), await core.newPerson()]
  const channel = await core.newChannel(people)
  const edge = await shared.edge()
  const [first, second, third] = people
  const clients: Client[] = [
    core.sdk(first!),
    edge.node.sdk(await edge.node.signIn(second!.name)),
    edge.node.sdk(await edge.node.signIn(third!.name)),
  ]
  let rounds = 0
  const isOver = () => rounds >= cases(12, 12)
  const cutting = async () => {
    for (; !isOver(); rounds++) {
      // Within a handshake, or within what is said after it.
      edge.line.cutAfter(random(rounds % 2 === 0 ? 12_000 : 3_000))
      await sleep(random(500))
      const killed = { 3: edge.node, 7: core, 10: edge.node }[rounds % 12]
      await killed?.kill('SIGKILL')
      await killed?.startAgain()
      await sleep(random(300))
      // Where so many bytes did not come.
      edge.line.cut()
      edge.line.repair()
      await sleep(random(400))
    }
  }
  const talking = clients.map(async (client, who) => {
    const sent: Promise<unknown>[] = []
    while (!isOver()) {
      for (let i = 0; i < 5; i++) sent.push(client.send(channel, `${who} ${sent.length}`))
      await sleep(50)
    }
    await Promise.all(sent)
    return sent.length
  })
  const [counts] = await Promise.all([Promise.all(talking), cutting()])
  edge.line.repair()
  const stored = (await bodiesAt(core, first!, channel)).map((each) => each.split(' ').slice(1).map(Number))
  for (const [who, count] of counts.entries())
    expect(stored.filter(([sender]) => sender === who).map(([, i]) => i)).toEqual(
      Array.from({ length: count }, (_, i) => i),
    )
  await expectMerged(core, edge, channel)
})

test('who asks for a place as an edge node needs a code first, and gets nobody else’s name', async () => {
  const core = shared.node
  const invite = (name: string) => core.owner.api.edges.invite.mutate({ name })
  const [{ code }] = [await invite('quay'), await invite('dock')]
  // However they are written.
  const addresses = ['node1.local', 'NODE1.Testbed.internal', 'testbed.internal.', 'fd00:0::7']
  const join = (secret: string, version = ownVersion) =>
    core.owner.api.edges.join.mutate({
      ...{ secret, key: 'k'.repeat(43), version, nodeName: 'dock', addresses },
      webKey: publicKeyText(createKeyPair().publicKey),
    })
  const index = async () => (await core.owner.api.cluster.status.query()).members[0]?.index ?? 0
  const [guesses, before] = [30, await index()]
  for (let i = 0; i < guesses; i++)
    await expect(join(`a guess of many ${i}`)).rejects.toMatchObject({ code: 'wrong-code' })
  expect((await index()) - before).toBeLessThan(guesses)
  // The invitation stays valid for the updated node.
  await expect(join(decodeEdgeCode(code).secret, '0.2.0')).rejects.toThrow(
    'dock runs version 0.2.0, which is too old',
  )
  const { own } = await join(decodeEdgeCode(code).secret)
  const certificate = own?.certificate ?? ''
  expect(hostnamesOf(certificate)).toEqual(['localhost'])
  expect(new X509Certificate(certificate).subject).toBe('OU=edge node\nCN=quay')
  expect(new X509Certificate(certificate).checkIP('fd00::7')).toBeUndefined()
})
