import { X509Certificate } from 'node:crypto'
import { on, once } from 'node:events'
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Client } from '@holdfast/api/client/client'
import { type DeviceKey, deviceKeyOf, generateKeyPair } from '@holdfast/api/client/device-key'
import { exportMessages } from '@holdfast/api/client/export-messages'
import { login } from '@holdfast/api/client/login'
import { shares } from '@holdfast/api/contract/budgets'
import type { HoldfastError } from '@holdfast/api/contract/errors'
import { closeCodes } from '@holdfast/api/contract/frames'
import { expect, onTestFinished, test } from 'vitest'
import { WebSocket } from 'ws'
import { decodeEdgeCode } from '../../src/cluster/join/join-code.ts'
import { edgePath } from '../../src/edge/link/protocol.ts'
import { randomFrom } from '../../src/state/simulation-fixture.ts'
import { createKeyPair } from '../../src/trust/ca.ts'
import { hostnamesOf, publicKeyText } from '../../src/trust/certificates.ts'
import { loadEdgeKey } from '../../src/trust/edge-key.ts'
import { bodiesAt, courierWith, expectMerged, startEdge } from '../edge-harness.ts'
import { cases } from '../effort.ts'
import { eventually, startNode, testPassword } from '../harness.ts'
import { holdfast } from '../node-process.ts'
import { seedOr } from '../seed.ts'

test('clients at an edge node stay connected when home restarts, and are cut when it may have lost something', async () => {
  await using home = await startNode()
  const anna = await home.newPerson({ name: 'anna' })
  const channel = await home.newChannel([anna])
  await using edge = await startEdge(home)
  const client = await edge.node.connect(await edge.node.signIn('anna'))
  await client.say(channel, 'before')
  await home.restart()
  expect(await client.next('branch')).toMatchObject({ branch: expect.any(String) })
  await client.say(channel, 'after')
  await home.kill('SIGKILL')
  await home.startAgain()
  expect(await client.closed).toMatchObject({
    code: closeCodes.shuttingDown,
    reason: 'the timeline changed',
  })
})

test('a session that ends at home ends at the edge, and an edge that is removed has no key any more', async () => {
  await using home = await startNode()
  await home.newPerson({ name: 'anna' })
  await using edge = await startEdge(home)
  const anna = await edge.node.signIn('anna')
  const client = await edge.node.connect(anna)
  await home.owner.api.people.endSessions.mutate({ id: anna.id })
  expect((await client.closed).code).toBe(4403)
  // Who has stolen its key keeps a second line waiting at the last step.
  const url = `localhost:${home.port}${edgePath}`
  const held = new WebSocket(`wss://${url}`, { ca: home.ca })
  const said = on(held, 'message', { close: ['close'] })
  const ended = once(held, 'close')
  const { nonce } = JSON.parse(String((await said.next()).value?.[0]))
  const proof = await (await loadEdgeKey(edge.node.dataDir)).proof({
    htm: 'GET',
    htu: `https://${url}`,
    nonce,
  })
  held.send(JSON.stringify({ t: 'follow', edge: edge.id, version: '0', proof }))
  await said.next()
  await home.owner.api.edges.remove.mutate({ id: edge.id })
  held.send(JSON.stringify({ t: 'place', place: { index: 0, version: '', branch: '', heads: [] } }))
  const webKey = publicKeyText(createKeyPair().publicKey)
  held.send(JSON.stringify({ t: 'certify', n: 1, nodeName: 'pier', addresses: [], webKey }))
  expect((await said.next()).done).toBe(true)
  expect((await ended)[0]).toBe(closeCodes.revoked)
  await eventually('the edge knows that it was removed', async () =>
    edge.node.log.includes('the core rejected this edge node'),
  )
  const { status } = await edge.node.http().call('/readyz')
  expect(status).toBe(503)
})

test('what came through an edge node after it was lost says so everywhere, and no longer when it was not', async () => {
  await using home = await startNode()
  const [anna, ben] = [await home.newPerson({ name: 'anna' }), await home.newPerson({ name: 'ben' })]
  const channel = await home.newChannel([anna, ben])
  await using pier = await startEdge(home)
  await using dock = await startEdge(home, { name: 'dock' })
  const annaThere = await pier.node.signIn('anna')
  const client = await pier.node.connect(annaThere)
  const { at } = await client.say(channel, 'before')
  const { seq } = await client.say(channel, 'of whom?')
  // Also what is asked of home itself.
  await annaThere.api.messages.post.mutate({ channel, text: 'posted, of whom?' })
  const atHome = await home.connect(ben)
  await atHome.say(channel, 'at home')
  const atDock = await dock.node.connect(await dock.node.signIn('ben'))
  const doubted = async (reader: typeof atHome) =>
    (await reader.history(channel)).entries
      .filter(({ lostNode }) => lostNode === 'pier')
      .map(({ body }) => body)
  expect(await doubted(atHome)).toEqual([])
  const remove = (since: number) => home.owner.api.edges.remove.mutate({ id: pier.id, isLost: true, since })
  expect(await remove(at + 1)).toEqual({ marked: 2 })
  for (const reader of [atHome, atDock]) {
    expect(await reader.next('entry', ({ kind }) => kind === 'notice')).toMatchObject({ target: seq })
    expect(await doubted(reader)).toEqual(['of whom?', 'posted, of whom?'])
  }
  expect(await home.owner.api.edges.former.query()).toMatchObject([{ name: 'pier', lostAt: at + 1 }])
  let exported = ''
  for await (const { text } of exportMessages(home.owner.api, { channel, format: 'csv' })) exported += text
  expect(exported.match(/,pier\r/g)).toHaveLength(2)
  // As an owner does it in a terminal.
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-config-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const [ca, password] = [join(folder, 'ca.pem'), join(folder, 'password')]
  writeFileSync(ca, home.ca)
  writeFileSync(password, testPassword, { mode: 0o600 })
  const command = async (...args: string[]) => {
    const { code, stdout, stderr } = await holdfast(args, { env: { XDG_CONFIG_HOME: folder } })
    expect(code, stderr).toBe(0)
    return stdout
  }
  const proof = ['--password-file', password]
  const who = ['--url', home.url, '--user', home.owner.name, ...proof]
  await command('login', ...who, '--ca', ca, '--no-device')
  await command('edge', 'line', 'dock', '--files', 'none')
  expect(await command('edge', 'list')).toMatch(/dock +connected/)
  expect(await command('edge', 'remove', 'pier', '--since', 'none', ...proof)).toContain(
    'No messages are flagged',
  )
  for (const reader of [atHome, atDock]) {
    await reader.next('entry', ({ body }) => body.includes('not marked any more'))
    expect(await doubted(reader)).toEqual([])
  }
})

test('a courier carries messages both ways in a file, twice as well as once, and in any order', async () => {
  await using home = await startNode()
  const [anna, ben] = [await home.newPerson({ name: 'anna' }), await home.newPerson({ name: 'ben' })]
  const carl = await home.newPerson({ name: 'carl' })
  const channel = await home.newChannel([anna, ben, carl])
  await using edge = await startEdge(home)
  const there = await edge.node.signIn('anna')
  const client = await edge.node.connect(there)
  const reader = await edge.node.connect(await edge.node.signIn('carl'))
  const leaving = await edge.node.signIn('anna')
  const writer = await edge.node.connect(leaving)
  await client.say(channel, 'connected')
  edge.line.cut()
  await client.next('notice', ({ code }) => code === 'home')
  writer.send({ t: 'send', channel, id: 'carried', body: 'carried' })
  await writer.next('pending', ({ id }) => id === 'carried')
  await leaving.api.auth.logout.mutate()
  const atHome = await home.connect(ben)
  await atHome.say(channel, 'from home')
  const author = await home.connect(anna)
  for (const each of [reader, atHome]) {
    each.send({ t: 'mark', channel, delivered: 1, read: 1 })
    await each.next('marks')
  }
  const file = join(edge.node.dataDir, 'stick')
  const courier = courierWith(file)
  expect(await courier('export', edge.node)).toEqual({ entries: 1 })
  copyFileSync(file, `${file}.first`)
  expect(await courier('import', home)).toEqual({ isHome: true, entries: 1, refused: 0 })
  await expect(home.api(leaving.token).auth.me.query()).rejects.toMatchObject({ code: 'session-ended' })
  expect(await atHome.next('entry', ({ body }) => body === 'carried')).toMatchObject({ from: anna.id })
  expect(await courier('import', edge.node)).toMatchObject({ isHome: false, entries: 1 })
  await client.next('entry', ({ body }) => body === 'carried')
  copyFileSync(`${file}.first`, file)
  await courier('import', home)
  copyFileSync(file, `${file}.older`)
  // A later answer to the same file takes somebody out of the channel; the older one comes after it.
  await home.owner.api.channels.removeMembers.mutate({ id: channel, members: [carl.id] })
  copyFileSync(`${file}.first`, file)
  await courier('import', home)
  await courier('import', edge.node)
  await courierWith(`${file}.older`)('import', edge.node)
  expect(JSON.stringify(await there.api.channels.get.query({ id: channel }))).not.toContain(carl.id)
  // Marks have crossed both ways.
  expect(await client.next('marks', ({ person }) => person === ben.id)).toMatchObject({ read: 1 })
  await author.next('marks', ({ person }) => person === carl.id)
  edge.line.repair()
  await client.next('notice', ({ code, level }) => code === 'home' && level === 'info')
  const expected = ['1 connected', '2 from home', '3 carried']
  expect(await bodiesAt(home, ben, channel)).toEqual(expected)
  expect(await bodiesAt(edge.node, anna, channel)).toEqual(expected)
})

test('regression: a removed edge node serves nothing more and says why; what waited there is carried home for its sender', async () => {
  await using home = await startNode()
  const anna = await home.newPerson({ name: 'anna' })
  const channel = await home.newChannel([anna])
  await using edge = await startEdge(home)
  const there = await edge.node.signIn('anna')
  const client = await edge.node.connect(there)
  edge.line.cut()
  await client.next('notice', ({ code }) => code === 'home')
  client.send({ t: 'send', channel, id: 'before', body: 'before' })
  await client.next('pending', ({ id }) => id === 'before')
  await home.owner.api.edges.remove.mutate({ id: edge.id })
  edge.line.repair()
  const why = 'The core no longer accepts messages from this site'
  const reason = expect.stringContaining(why)
  expect(await client.next('notice', ({ code }) => code === 'quorum')).toMatchObject({ message: reason })
  expect((await client.closed).code).toBe(closeCodes.shuttingDown)
  await expect(there.api.messages.page.query({ channel })).rejects.toThrow(why)
  await expect(edge.node.signIn('anna')).rejects.toThrow(why)
  const file = join(edge.node.dataDir, 'stick')
  const courier = courierWith(file)
  expect(await courier('export', edge.node)).toEqual({ entries: 1 })
  expect(await courier('import', home)).toEqual({ isHome: true, entries: 1, refused: 1 })
  expect(await anna.api.messages.setAside.query()).toMatchObject([{ body: 'before', node: 'pier' }])
  expect(await courier('import', edge.node)).toEqual({ isHome: false, entries: 1, refused: 1 })
})

test('regression: who signs out while the line is cut is out at once, and at home as soon as it has what they wrote', async () => {
  await using home = await startNode()
  const anna = await home.newPerson({ name: 'anna' })
  const channel = await home.newChannel([anna])
  await using edge = await startEdge(home)
  const there = await edge.node.signIn('anna')
  const client = await edge.node.connect(there)
  edge.line.cut()
  await client.next('notice', ({ code }) => code === 'home')
  client.send({ t: 'send', channel, id: 'last', body: 'last' })
  await client.next('pending', ({ id }) => id === 'last')
  await there.api.auth.logout.mutate()
  expect((await client.closed).code).toBe(closeCodes.revoked)
  edge.line.repair()
  const atHome = await home.connect(anna)
  await eventually('home has the message', async () =>
    (await atHome.history(channel)).entries.some(({ body }) => body === 'last'),
  )
  await eventually('home has ended the session', () =>
    home
      .api(there.token)
      .auth.me.query()
      .then(
        () => false,
        ({ code }: HoldfastError) => code === 'session-ended',
      ),
  )
})

test('while the line is cut a member signs in on a device that home knows, and what they write goes home', async () => {
  await using home = await startNode({ policy: { deviceApproval: 'auto' } })
  const anna = await home.newPerson({ name: 'anna' })
  const channel = await home.newChannel([anna])
  await using edge = await startEdge(home)
  const deviceKey = await deviceKeyOf(await generateKeyPair({ extractable: false }))
  const signIn = (enrolled: boolean) =>
    login({
      ...{ urls: [edge.node.url], name: 'anna', password: testPassword, deviceKey, enrolled },
      device: { name: 'phone' },
      fetch: edge.node.http().fetch,
    })
  const before = await signIn(false)
  expect(before.binding).toBe('bound')
  await edge.node.sdk({ ...anna, token: before.token }, { deviceKey }).live()
  // As long as home knows a session of hers, the edge can speak for her by that.
  await edge.node.api(before.token, deviceKey).auth.logout.mutate()
  edge.line.cut()
  await eventually('the edge knows that its line is cut', async () =>
    edge.node.log.includes('the link to the core is down'),
  )
  const { token } = await signIn(true)
  expect(await edge.node.api(token, deviceKey).devices.mine.query()).toMatchObject([{ status: 'approved' }])
  const client = edge.node.sdk({ ...anna, token }, { deviceKey })
  const pending = new Promise((resolve) => client.on('pending', resolve))
  void client.send(channel, 'written while cut off').catch(() => {})
  await pending
  // Nobody else can, and nobody without the device.
  await expect(edge.node.signIn('anna')).rejects.toThrow('link to the core is down')
  await expect(edge.node.signIn(home.owner.name)).rejects.toThrow('the link is restored')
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
  const atHome = await home.connect(anna)
  const isAtHome = async (text: string) =>
    (await atHome.history(channel)).entries.some(({ body }) => body === text)
  await eventually('the message is at home', () => isAtHome('written while cut off'))
  await eventually('the session of the site ends', async () => client.state === 'stopped')
  await eventually('the other one is set aside', async () =>
    (await anna.api.messages.setAside.query()).some(({ body }) => body === 'unsigned'),
  )
  expect(await isAtHome('unsigned')).toBe(false)
})

test('with the line cut at any byte and both sides killed meanwhile, nothing is lost or doubled, in one order for all', async () => {
  const random = randomFrom(seedOr(1))
  await using home = await startNode()
  const people = [await home.newPerson(), await home.newPerson(), await home.newPerson()]
  const channel = await home.newChannel(people)
  await using edge = await startEdge(home)
  const [first, second, third] = people
  const clients: Client[] = [
    home.sdk(first!),
    edge.node.sdk(await edge.node.signIn(second!.name)),
    edge.node.sdk(await edge.node.signIn(third!.name)),
  ]
  let rounds = 0
  const isOver = () => rounds >= cases(12)
  const cutting = async () => {
    for (; !isOver(); rounds++) {
      // Within a handshake, or within what is said after it.
      edge.line.cutAfter(random(rounds % 2 === 0 ? 12_000 : 3_000))
      await sleep(random(500))
      const killed = { 3: edge.node, 7: home, 10: edge.node }[rounds % 12]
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
  const stored = (await bodiesAt(home, first!, channel)).map((each) => each.split(' ').slice(1).map(Number))
  for (const [who, count] of counts.entries())
    expect(stored.filter(([sender]) => sender === who).map(([, i]) => i)).toEqual(
      Array.from({ length: count }, (_, i) => i),
    )
  await expectMerged(home, edge, channel)
})

test('regression: a line that has not shown whose it is gets little: few of an address, and few bytes', async () => {
  await using home = await startNode()
  const dial = () => new WebSocket(`wss://localhost:${home.port}${edgePath}`, { ca: home.ca })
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
  for (const line of others) line.terminate()
  // They have room again when home knows that these have gone, and its log says so once.
  await greeted()
  await home.stop()
  expect(home.log.match(/an edge node could not connect/g)).toHaveLength(1)
})

test('who asks for a place as an edge node needs a code first, and gets nobody else’s name', async () => {
  await using home = await startNode({ flags: ['--public-names', 'fd00::7'] })
  const invite = (name: string) => home.owner.api.edges.invite.mutate({ name })
  const [{ code }] = [await invite('pier'), await invite('dock')]
  // However they are written.
  const addresses = ['node1.local', 'NODE1.Testbed.internal', 'testbed.internal.', 'fd00:0::7']
  const join = (secret: string) =>
    home.owner.api.edges.join.mutate({
      ...{ secret, key: 'k'.repeat(43), version: '0.2.0', nodeName: 'dock', addresses },
      webKey: publicKeyText(createKeyPair().publicKey),
    })
  const index = async () => (await home.owner.api.cluster.status.query()).members[0]?.index ?? 0
  const [guesses, before] = [30, await index()]
  for (let i = 0; i < guesses; i++)
    await expect(join(`a guess of many ${i}`)).rejects.toMatchObject({ code: 'wrong-code' })
  expect((await index()) - before).toBeLessThan(guesses)
  const { own } = await join(decodeEdgeCode(code).secret)
  const certificate = own?.certificate ?? ''
  expect(hostnamesOf(certificate)).toEqual(['localhost'])
  expect(new X509Certificate(certificate).subject).toBe('OU=edge node\nCN=pier')
  expect(new X509Certificate(certificate).checkIP('fd00::7')).toBeUndefined()
})
