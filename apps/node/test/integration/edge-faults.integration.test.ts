/** What becomes of an edge node when more than its line fails. */
import { cpSync, existsSync, mkdtempSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { bodiesAt, connectAtSite, cutLink, expectMerged, startEdge, type TestEdge } from '../edge-harness.ts'
import { cases } from '../effort.ts'
import { upload } from '../file-client.ts'
import { eventually, ownerName, type Person, startNode, type TestNode } from '../harness.ts'
import { Clock } from '../lab/clock.ts'
import { holdfast } from '../node-process.ts'
import type { RawClient } from '../raw-client.ts'
import { settled } from '../settled.ts'
import { sharedNode } from '../shared-facility.ts'
import { tempFolder } from '../terminal.ts'
import { Volume } from '../volume.ts'

const shared = sharedNode()
const mib = 1024 * 1024
const dayMs = 86_400_000

/** Somebody who is connected to an edge node whose line is then cut. */
async function cutOff(edge: TestEdge, name: string): Promise<RawClient> {
  const client = await connectAtSite(edge, { name })
  await cutLink(edge)
  return client
}

/** Writes a message that waits at the site. */
async function leave(client: RawClient, channel: string, body: string): Promise<void> {
  client.send({ t: 'send', channel, id: body.replaceAll(' ', '-'), body })
  await client.next('pending', (pending) => pending.body === body)
}

/** The texts, sorted, as soon as there are so many. */
const undeliveredOf = ({ api }: Person, many: number): Promise<string[]> =>
  eventually('messages are set aside', async () => {
    const all = await api.messages.setAside.query()
    return all.length >= many && all.map(({ body }) => body).toSorted()
  })

const allAt = async (node: TestNode, person: Person, channel: string): Promise<string[]> =>
  (await bodiesAt(node, person, channel)).map((each) => each.split(' ').slice(1).join(' '))

test('one message among thousands that home refuses is kept for its sender, and holds up no other; nor does a kill in the middle', async () => {
  const core = shared.node
  // The budget of a person would make her write for most of a minute.
  const [anna, ben] = [await core.newPerson({ kind: 'service' }), await core.newPerson()]
  const [kept, left] = [await core.newChannel([anna, ben]), await core.newChannel([anna, ben])]
  const edge = await shared.edge()
  const client = await connectAtSite(edge, anna)
  await client.say(kept, 'connected')
  await cutLink(edge)
  const many = 500 * cases(20, 4)
  for (let n = 0; n < many; n += 250) {
    const bodies = Array.from({ length: 250 }, (_, i) => String(n + i))
    if (n === many / 2) bodies[0] = 'refused'
    client.send(
      ...bodies.map((body) => ({ t: 'send', channel: body === 'refused' ? left : kept, id: body, body })),
    )
    await client.next('pending', ({ id }) => id === bodies.at(-1))
  }
  await core.owner.api.channels.removeMembers.mutate({ id: left, members: [anna.id] })
  edge.line.repair()
  expect(await client.next('error', ({ id }) => id === 'refused')).toMatchObject({ code: 'not-member' })
  await edge.node.kill('SIGKILL')
  await edge.node.startAgain()
  const atCore = await core.connect(ben)
  await eventually('all are at home', async () => (await atCore.history(kept)).head === many)
  const written = Array.from({ length: many }, (_, n) => String(n)).toSpliced(many / 2, 1)
  expect(await allAt(core, ben, kept)).toEqual(['connected', ...written])
  await expectMerged(core, edge, kept)
  expect(await anna.api.messages.setAside.query()).toMatchObject([{ body: 'refused', node: 'pier' }])
})

test('an edge node with a full disk says so, and keeps what it has acknowledged', async () => {
  const core = shared.node
  const anna = await core.newPerson()
  const channel = await core.newChannel([anna])
  using volume = new Volume(mkdtempSync(join(tmpdir(), 'holdfast-edge-')), 96)
  await using edge = await startEdge(core, { name: 'dock', channels: [channel], dataDir: volume.dataDir })
  const client = await cutOff(edge, anna.name)
  const kept: string[] = []
  let sent = 0
  const send = async (): Promise<string | null> => {
    sent += 1
    const id = `m${sent}`
    client.send({ t: 'send', channel, id, body: `${id} ${'x'.repeat(30_000)}` })
    const answer = await Promise.race([
      client.next('pending', (pending) => pending.id === id),
      client.next('error', (error) => error.id === id),
    ])
    if (answer.t === 'error') return answer.code
    kept.push(id)
    return null
  }
  expect(await send()).toBeNull()
  volume.fill(4 * mib)
  let refusal: string | null = null
  while (refusal === null) refusal = await send()
  expect(refusal).toBe('disk-full')
  volume.clear()
  await eventually('messages are taken again', async () => (await send()) === null)
  edge.line.repair()
  await eventually('all are at home', async () => {
    const bodies = await allAt(core, anna, channel)
    return bodies.length === kept.length && bodies.every((body, i) => body.startsWith(`${kept[i]} `))
  })
  await expectMerged(core, edge, channel)
})

test('a copy of an edge node doubles nothing, and is found', async () => {
  const core = shared.node
  const anna = await core.newPerson()
  const channel = await core.newChannel([anna])
  const edge = await shared.edge()
  const client = await cutOff(edge, anna.name)
  for (const body of ['one', 'two', 'three']) await leave(client, channel, body)
  // As in a snapshot of a virtual machine, the original is paused while its disk is copied.
  const copy = tempFolder()
  process.kill(edge.node.pid, 'SIGSTOP')
  try {
    cpSync(edge.node.dataDir, copy, { recursive: true, filter: (path) => !statSync(path).isSocket() })
  } finally {
    process.kill(edge.node.pid, 'SIGCONT')
  }
  await using other = await startNode({ dataDir: copy, setUp: false })
  edge.line.repair()
  await eventually('the copy is found', async () =>
    (await core.status()).alerts.some(({ code }) => code === 'edge-copy'),
  )
  await other.stop()
  await settled(core, edge.node)
  await expectMerged(core, edge, channel)
  expect(await allAt(core, anna, channel)).toEqual(['one', 'two', 'three'])
})

test('an edge node whose clock is ninety days ahead changes no time at home, and goes on', {
  tags: 'full',
}, async () => {
  await using core = await startNode()
  const anna = await core.newPerson({ name: 'anna' })
  const channel = await core.newChannel([anna])
  const clock = new Clock(join(tempFolder(), 'clock'))
  await using edge = await startEdge(core, { env: clock.env })
  const client = await cutOff(edge, 'anna')
  clock.jump(90 * dayMs)
  client.send({ t: 'send', channel, id: 'ahead', body: 'ahead' })
  await client.next('pending', ({ id }) => id === 'ahead')
  edge.line.repair()
  const atCore = await core.connect(anna)
  const entry = await eventually('the message is at home', async () =>
    (await atCore.history(channel)).entries.find(({ body }) => body === 'ahead'),
  )
  expect(entry.at).toBeLessThan(Date.now() + dayMs)
  expect(entry.writtenAt).toBeLessThanOrEqual(entry.at)
  expect(await client.say(channel, 'on time')).toMatchObject({ seq: 2 })
  // After a start it would take every session for one that has run out.
  const { length } = edge.node.log
  await edge.node.restart()
  await eventually('it follows again', async () =>
    edge.node.log.includes('replicating from the core', length),
  )
  await expectMerged(core, edge, channel)
  await eventually('it says so', async () => edge.node.log.includes('Set the clock'))
})

test('after ninety days away an edge node goes on, and what waited in a session that has run out is set aside', {
  tags: 'full',
}, async () => {
  const clock = new Clock(join(tempFolder(), 'clock'))
  await using core = await startNode({ env: clock.env })
  const channel = await core.newChannel([await core.newPerson({ name: 'anna' })])
  await using edge = await startEdge(core, { env: clock.env })
  await leave(await cutOff(edge, 'anna'), channel, 'long ago')
  clock.jump(90 * dayMs)
  await eventually('the time has passed', () =>
    core.owner.api.time.confirm.mutate({ at: Date.now() + 90 * dayMs }).catch(() => null),
  )
  const anna = await core.signIn('anna')
  await anna.api.messages.post.mutate({ channel, text: 'meanwhile' })
  edge.line.repair()
  expect(await undeliveredOf(anna, 1)).toEqual(['long ago'])
  await expectMerged(core, edge, channel)
})

test('regression: what home has revoked meanwhile wins over what waits, also when its person has another session there', async () => {
  const core = shared.node
  const [anna, ben] = [await core.newPerson(), await core.newPerson()]
  const channel = await core.newChannel([anna, ben])
  const edge = await shared.edge()
  const auditEvents = async () =>
    (await core.owner.api.audit.search.query({ action: 'message.set-aside' })).rows.length
  const earlierEvents = await auditEvents()
  const stolen = await edge.node.signIn(anna.name)
  const thief = await edge.node.connect(stolen)
  const suspended = await connectAtSite(edge, ben)
  const own = await cutOff(edge, anna.name)
  await leave(thief, channel, 'of a thief')
  await leave(suspended, channel, 'of ben')
  await leave(own, channel, 'of anna')
  await core.api(stolen.token).auth.logout.mutate()
  await core.owner.api.people.suspend.mutate({ id: ben.id })
  edge.line.repair()
  await own.next('entry', ({ body }) => body === 'of anna')
  expect(await allAt(core, anna, channel)).toEqual(['of anna'])
  expect(await undeliveredOf(anna, 1)).toEqual(['of a thief'])
  await own.next('pending', ({ body, refused }) => body === 'of ben' && refused === true)
  expect(await auditEvents()).toBe(earlierEvents + 2)
})

// It comes last, because it replaces the file's core.
test('regression: a home that is restored from a backup gives back what a site wrote since, and none of it reaches another channel', async () => {
  const core = shared.node
  const [anna, dora, eli] = [await core.newPerson(), await core.newPerson(), await core.newPerson()]
  const channel = await core.newChannel([anna])
  const edge = await shared.edge()
  const [client, doraAtSite] = [await connectAtSite(edge, anna), await edge.node.signIn(dora.name)]
  await client.say(channel, 'in the backup')
  const { backups } = core.owner.api
  const secret = core.secretBackupKey
  await backups.create.mutate()
  const { file } = await eventually('the backup', async () => (await backups.list.query()).files[0])
  const newcomer = await core.newPerson()
  const later = await core.newChannel([anna, newcomer])
  const plan = await upload(core, anna, Buffer.from('plan'), { name: 'plan.txt' })
  await client.say(channel, 'after the backup', { files: [plan] })
  const ben = await connectAtSite(edge, newcomer)
  await ben.say(later, 'of a later person')
  await client.edit(channel, 1, 'edited')
  await client.say(later, 'in a later channel')
  const direct = await doraAtSite.api.channels.direct.mutate({ person: eli.id })
  await (await edge.node.connect(doraAtSite)).say(direct.id, 'in a later conversation', {
    format: 'markdown',
  })
  await cutLink(edge)
  await leave(client, later, 'waiting')
  await leave(ben, later, 'waiting too')
  await core.stop()
  const [dataDir, keyFile] = [tempFolder(), join(tempFolder(), 'key')]
  writeFileSync(keyFile, secret, { mode: 0o600 })
  const words = [
    'backup',
    'restore',
    join(core.dataDir, 'backups', file),
    '--data',
    dataDir,
    '--key-file',
    keyFile,
  ]
  expect(await holdfast(words)).toMatchObject({ code: 0 })
  await using restored = await startNode({ dataDir, port: core.port, setUp: false })
  await restored.start({ signInOwner: true })
  // These get the numbers of the lost person and channels.
  const members = [anna.id, (await restored.newPerson({ name: 'carl' })).id]
  const { id: other } = await restored.owner.api.channels.create.mutate({
    name: 'other',
    kind: 'group',
    members,
  })
  await restored.owner.api.channels.direct.mutate({ person: eli.id })
  await restored.owner.api.messages.post.mutate({ channel, text: 'restored' })
  edge.line.repair()
  expect(await undeliveredOf(await restored.signIn(anna.name), 4)).toEqual([
    'after the backup',
    'edited',
    'in a later channel',
    'waiting',
  ])
  // The site writes these by itself, after home has answered.
  const unreturned = await eventually('what has no sender any more', async () => {
    const path = join(edge.node.dataDir, 'unreturned.jsonl')
    const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n').slice(0, -1) : []
    return lines.length >= 2 && lines
  })
  expect(unreturned.map((line) => JSON.parse(line))).toMatchObject([
    { from: newcomer.name, text: 'waiting too' },
    { from: newcomer.name, text: 'of a later person' },
  ])
  await eventually('the audit log says where they are', async () =>
    JSON.stringify(await restored.owner.api.audit.search.query({})).includes('unreturned.jsonl'),
  )
  expect(JSON.stringify(await (await restored.signIn(anna.name)).api.messages.setAside.query())).toContain(
    'send its files again',
  )
  await eventually('home says what it has lost', async () =>
    (await restored.status()).alerts.some(({ code }) => code === 'state-went-back'),
  )

  // An undelivered direct message names its addressee, and is posted in the conversation that the restore has lost.
  const { messages } = (await restored.signIn(dora.name)).api
  const { id, ...undelivered } = await eventually(
    'the direct message returns',
    async () => (await messages.setAside.query())[0],
  )
  expect(undelivered).toMatchObject({ body: 'in a later conversation', channelTitle: direct.title })
  expect(await messages.settle.mutate({ ids: [id], post: true })).toEqual({ refused: [] })
  expect((await messages.page.query({ channel: direct.id })).entries).toMatchObject([
    { data: { format: 'markdown' } },
  ])
  const addressee = await edge.node.signIn(eli.name)
  await expect.poll(() => bodiesAt(edge.node, addressee, direct.id)).toEqual(['1 in a later conversation'])

  await expectMerged(restored, edge, channel)
  const there = await edge.node.signIn(ownerName)
  expect(await allAt(edge.node, there, other)).toEqual([])
  await cutOff(edge, 'carl')
  await eventually(
    'the site finds what is there now',
    async () => (await there.api.messages.search.query({ text: 'restored' })).hits.length === 1,
  )
})
