/** Default channels, profiles and group conversations, at the core and at edge nodes. */
import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { runCommand } from '../command.ts'
import { bodiesAt, startEdge } from '../edge-harness.ts'
import { upload } from '../file-client.ts'
import { eventually, type Person, startNode, type TestNode, testPassword } from '../harness.ts'
import { nextId } from '../raw-client.ts'

const jpeg = (bytes = 2000) =>
  Buffer.concat([Buffer.from([0xff, 0xd8, 0xff]), randomBytes(bytes - 3)]).toString('base64')
const status = { emoji: '☕', text: 'On a break', until: null }

let core: TestNode
let ann: Person
let bo: Person
let cy: Person

beforeAll(async () => {
  core = await startNode()
  ann = await core.newPerson({ name: 'ann' })
  bo = await core.newPerson({ name: 'bo' })
  cy = await core.newPerson({ name: 'cy' })
})
afterAll(() => core[Symbol.asyncDispose]())

const getPicture = (node: TestNode, digest: string | null, { token }: Person) =>
  node.http().call(`/pictures/${digest}`, { headers: { authorization: `Bearer ${token}` } })
const profileOf = async (reader: Person, { id }: Person) =>
  (await reader.api.profiles.list.query()).rows.find(({ person }) => person === id)

/** Erases somebody who has sent a file to `channel`, while a client of `reader` is connected to `node`. */
async function expectErasureAnnounced(node: TestNode, reader: Person, channel: string): Promise<void> {
  const zoe = await core.newPerson()
  await core.owner.api.channels.addMembers.mutate({ id: channel, members: [zoe.id] })
  const connect = async () => {
    const client = await node.raw()
    const { channels } = await client.authenticate(reader.token, { previews: true })
    client.send({ t: 'sync', since: {} })
    await client.next('synced')
    return { client, state: channels.find(({ id }) => id === channel) }
  }
  const { client, state: before } = await connect()
  const file = await upload(core, zoe, Buffer.from('ill'), { name: 'sicknote.txt' })
  await (await core.connect(zoe)).say(channel, 'sicknote.txt', { files: [file] })
  await client.next('entry', ({ body }) => body === 'sicknote.txt')
  await core.owner.api.people.erase.mutate({ id: zoe.id })
  const told = await client.next(
    'channel',
    (frame) => 'last' in frame.channel && frame.channel.id === channel,
  )
  const { historyVersion, last } = told.channel as ChannelState
  expect(historyVersion).not.toBe(before?.historyVersion)
  expect(JSON.stringify([last, await client.history(channel)])).not.toContain('sicknote')
  expect((await connect()).state).toMatchObject({ historyVersion, last })
}

test('set-up creates the channel everyone on request, and init does not by itself', async () => {
  expect((await core.owner.api.channels.listAll.query()).total).toBe(0)
  await using node = await startNode({ setUp: false })
  await node.api().setup.complete.mutate({
    ...{ code: node.setupCode ?? '', facility: 'Pier', nodeName: 'node1' },
    ...{ owner: 'olga', password: testPassword, everyoneChannel: true },
  })
  const { api } = await node.signIn('olga')
  await api.people.add.mutate({ name: 'ann' })
  expect((await api.channels.list.query()).rows).toMatchObject([
    { name: 'everyone', kind: 'open', isDefault: true, memberCount: 2 },
  ])
})

test('new people who can chat join the default channels, and read no earlier announcements', async () => {
  const { channels, people } = core.owner.api
  const [open, news, closed] = [
    await core.newChannel([], 'open'),
    await core.newChannel([], 'announcement'),
    await core.newChannel([]),
  ]
  const owner = await core.connect(core.owner)
  for (const id of [open, news]) await owner.say(id, 'earlier')
  await expect(ann.api.channels.setDefault.mutate({ id: open, isDefault: true })).rejects.toThrow(/role/)
  await expect(channels.setDefault.mutate({ id: closed, isDefault: true })).rejects.toThrow(/private channel/)
  expect(await channels.setDefault.mutate({ id: open, isDefault: true, addEveryone: true })).toMatchObject({
    isDefault: true,
    memberCount: 4,
  })
  await channels.setDefault.mutate({ id: news, isDefault: true })

  const dee = await core.newPerson({ name: 'dee' })
  await people.importCsv.mutate({ csv: 'name,displayName\neve,Eve\n' })
  await people.add.mutate({ name: 'audit', role: 'auditor' })
  await people.add.mutate({ name: 'pump', kind: 'service' })
  const namesIn = async (id: string) => (await channels.get.query({ id })).members.map(({ name }) => name)
  expect(await namesIn(open)).toEqual(['ann', 'bo', 'cy', 'dee', 'eve', 'olga'])
  await owner.say(news, 'later')
  expect([await bodiesAt(core, dee, open), await bodiesAt(core, dee, news)]).toEqual([
    ['1 earlier'],
    ['2 later'],
  ])

  for (const id of [open, news]) await channels.setDefault.mutate({ id, isDefault: false })
  await people.add.mutate({ name: 'fay' })
  expect(await namesIn(news)).toEqual(['dee', 'eve', 'olga'])
})

test('a picture and a status reach others live, and administrators and erasure remove them', async () => {
  const gus = await core.newPerson({ name: 'gus' })
  const watcher = await core.connect(bo)
  watcher.send({ t: 'watch', presence: true })
  await watcher.next('presence')
  for (const picture of [jpeg(limits.profilePictureBytes + 1), btoa('<svg onload="alert(1)"/>'), '%%%'])
    await expect(gus.api.profiles.update.mutate({ picture })).rejects.toThrow(
      /16 KB|JPEG, PNG or WebP|wrong format/,
    )
  await expect(gus.api.profiles.update.mutate({ status: { emoji: 'x' } })).rejects.toThrow(/one emoji/)

  const { picture } = await gus.api.profiles.update.mutate({
    picture: jpeg(limits.profilePictureBytes),
    status,
  })
  expect(await watcher.next('profile')).toEqual({ t: 'profile', person: gus.id, picture, status })
  expect((await getPicture(core, picture, bo)).headers).toMatchObject({
    'content-type': 'image/jpeg',
    'content-length': String(limits.profilePictureBytes),
    'cache-control': 'no-store',
  })
  expect((await core.http().call(`/pictures/${picture}`)).status).toBe(401)

  await gus.api.profiles.update.mutate({ status: { ...status, until: 1 } })
  expect(await profileOf(bo, gus)).toEqual({ person: gus.id, picture, status: null })
  await core.owner.api.profiles.clear.mutate({ id: gus.id, field: 'picture' })
  expect([await profileOf(bo, gus), (await getPicture(core, picture, bo)).status]).toEqual([undefined, 404])

  const again = await gus.api.profiles.update.mutate({ picture: jpeg(), status })
  await core.owner.api.people.erase.mutate({ id: gus.id })
  expect([await profileOf(bo, gus), (await getPicture(core, again.picture, bo)).status]).toEqual([
    undefined,
    404,
  ])
})

test('an erasure gives a channel a new history version and last message', async () => {
  await expectErasureAnnounced(core, ann, await core.newChannel([ann]))
})

test('the same people share one private conversation, and a ninth is refused', async () => {
  const group = await ann.api.channels.directGroup.mutate({ people: ['cy', 'bo'] })
  expect(group).toMatchObject({ kind: 'direct', name: null, title: 'bo, cy', memberCount: 3 })
  expect(await cy.api.channels.directGroup.mutate({ people: ['ann', 'cy', bo.id, 'bo'] })).toMatchObject({
    id: group.id,
    title: 'ann, bo',
  })
  const pair = await ann.api.channels.direct.mutate({ person: 'bo' })
  expect((await ann.api.channels.directGroup.mutate({ people: ['bo', 'ann'] })).id).toBe(pair.id)
  const { channels } = await (await core.raw()).authenticate(ann.token)
  expect(channels.find(({ id }) => id === group.id)).toMatchObject({
    peer: { id: group.id, name: 'bo,@cy', displayName: 'bo, cy' },
    peers: [{ id: bo.id }, { id: cy.id }],
  })

  const { api, id: ownerId } = core.owner
  await expect(api.channels.get.query({ id: group.id })).rejects.toThrow(/no such channel/)
  await expect(api.channels.addMembers.mutate({ id: group.id, members: [ownerId] })).rejects.toThrow(
    /no such channel/,
  )
  expect((await api.channels.listAll.query()).rows.map(({ id }) => id)).not.toContain(group.id)

  const eight = Array.from({ length: 8 }, (_, i) => `crew${i}`)
  for (const name of eight) await api.people.add.mutate({ name })
  expect((await ann.api.channels.directGroup.mutate({ people: eight.slice(1) })).memberCount).toBe(8)
  await expect(ann.api.channels.directGroup.mutate({ people: eight })).rejects.toThrow(/at most 8 people/)
})

test('the command line names a group conversation in any order, and sets default channels', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-profiles-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const run = async (...args: string[]) => {
    const { out, err } = await runCommand(args, { env: { XDG_CONFIG_HOME: folder } })
    return out + err
  }
  const [password, ca] = [join(folder, 'password'), join(folder, 'ca.pem')]
  writeFileSync(password, testPassword, { mode: 0o600 })
  writeFileSync(ca, core.ca)
  await run(
    'login',
    '--url',
    core.url,
    '--ca',
    ca,
    '--user',
    'olga',
    '--password-file',
    password,
    '--no-device',
  )

  expect(await run('send', '@cy,@ann', 'first')).toBe('1\n')
  expect(await run('send', '@ann,@cy', 'second')).toBe('2\n')
  expect(await run('send', '@ann', 'private')).toBe('1\n')
  const shown = await run('tail', '@cy,olga,@ann', '--no-follow')
  expect(shown).toMatch(/first\n.*second\n$/)
  expect(await run('channel', 'show', '@cy,@ann')).toContain('ann, cy')
  expect(await run('send', '@ann,@nobody', 'lost')).toContain('There is no person nobody')

  await run('channel', 'create', 'lobby', '--kind', 'open')
  expect(await run('channel', 'default', 'lobby', '--add-everyone')).toMatch(/^New people join lobby/)
  expect(await run('channel', 'show', 'lobby')).toMatch(/open, default.*\bann\b/s)
  expect(await run('channel', 'default', 'lobby', '--undo')).toBe('New people no longer join lobby.\n')
})

test('an edge node announces an erasure, gets both, and keeps them during an outage', {
  tags: 'full',
  timeout: 120_000,
}, async () => {
  const { id } = await ann.api.channels.directGroup.mutate({ people: ['bo', 'cy'] })
  const before = await bo.api.profiles.update.mutate({ picture: jpeg(), status })
  const channel = await core.newChannel([ann])
  await using site = await startEdge(core, { channels: [channel] })
  const there = await site.node.signIn('ann')
  await expectErasureAnnounced(site.node, there, channel)
  const shown = () =>
    eventually('the conversation is at the site', async () => {
      const client = await site.node.raw()
      const { channels } = await client.authenticate(there.token)
      await client.close()
      return channels.find((channel) => channel.id === id)
    })
  expect(await shown()).toMatchObject({ name: null, peers: [{ name: 'bo' }, { name: 'cy' }] })
  await cy.api.profiles.update.mutate({ status })
  await (await site.node.connect(there)).say(id, 'before the outage')

  const arrives = (digest: string | null, code: number) =>
    eventually(
      'the picture is replicated',
      async () => (await getPicture(site.node, digest, there)).status === code,
    )
  await arrives(before.picture, 200)
  const after = await bo.api.profiles.update.mutate({ picture: jpeg() })
  await arrives(after.picture, 200)
  await arrives(before.picture, 404)

  site.line.cut()
  const client = await site.node.connect(there)
  await client.next('notice', ({ home: coreNode }) => coreNode?.isConnected === false)
  expect([await profileOf(there, bo), (await profileOf(there, cy))?.status]).toEqual([after, status])
  expect((await getPicture(site.node, after.picture, there)).status).toBe(200)
  expect((await there.api.channels.directGroup.mutate({ people: ['cy', 'bo'] })).id).toBe(id)
  await expect(there.api.channels.directGroup.mutate({ people: ['bo', 'olga'] })).rejects.toThrow(
    /link to the core is down/,
  )
  client.send({ t: 'send', channel: id, id: nextId(), body: 'during the outage' })
  await client.next('pending')
  await bo.api.profiles.update.mutate({ picture: null })
  site.line.repair()
  await client.next('ack')
  expect(await bodiesAt(core, cy, id)).toEqual(['1 before the outage', '2 during the outage'])
  await arrives(after.picture, 404)
})

test('managers edit the topic; members create and archive channels only if the facility allows it', async () => {
  const { settings, channels: staff, tokens } = core.owner.api
  const [manager, member, outsider] = [await core.newPerson(), await core.newPerson(), await core.newPerson()]
  const { channels } = manager.api
  const allow = async (memberChannels: boolean) =>
    settings.update.mutate({ version: (await settings.get.query()).version, memberChannels })
  const create = (name: string, kind: 'group' | 'open' = 'group') =>
    channels.createOwn.mutate({ name, kind, members: [member.id] })
  expect(await channels.mayCreate.query()).toBe(false)
  await expect(create('crew')).rejects.toThrow(/Only staff/)

  await allow(true)
  const { id } = await create('crew')
  const [archive, topic] = [
    { id, archived: true },
    { id, topic: 'Shift plan' },
  ]
  for (const [{ api }, reason] of [
    [member, /Only a manager/],
    [outsider, /no such channel/],
  ] as const) {
    await expect(api.channels.setTopic.mutate(topic)).rejects.toThrow(reason)
    await expect(api.channels.setArchived.mutate(archive)).rejects.toThrow(reason)
  }
  await channels.setArchived.mutate(archive)
  expect(await channels.get.query({ id })).toMatchObject({ archived: true, mayArchive: true })
  await expect(channels.setTopic.mutate(topic)).rejects.toThrow(/archived/)
  await channels.setArchived.mutate({ id, archived: false })

  await channels.addMembers.mutate({ id, members: [core.owner.id] })
  const steps = [{ afterMs: 60_000, channels: [id] }]
  await core.owner.api.alarmPolicy.set.mutate({ channel: await core.newChannel([]), steps })
  await expect(channels.setArchived.mutate(archive)).rejects.toThrow(/escalation target/)
  await member.api.messages.post.mutate({
    channel: id,
    text: 'Leak',
    ack: { withinMs: 600_000, from: 'any' },
  })
  await expect(channels.setArchived.mutate(archive)).rejects.toThrow(/open alarms/)

  const canteen = { id: (await create('canteen', 'open')).id, archived: true }
  await staff.setDefault.mutate({ id: canteen.id, isDefault: true })
  await expect(channels.setArchived.mutate(canteen)).rejects.toThrow(/default channel/)
  await staff.setDefault.mutate({ id: canteen.id, isDefault: false })
  await tokens.create.mutate({ name: 'freezer', channels: ['canteen'], can: ['post'] })
  await expect(channels.setArchived.mutate(canteen)).rejects.toThrow(/equipment/)
  await staff.setArchived.mutate(canteen)

  for (let count = 2; count < limits.memberChannels; count++) await create(`crew-${count}`)
  await expect(create('surplus')).rejects.toThrow(/at most 100/)

  await allow(false)
  await expect(channels.setArchived.mutate(archive)).rejects.toThrow(/in this facility/)
  expect(await channels.setTopic.mutate(topic)).toMatchObject(topic)
})

test('the search for people ignores accents', async () => {
  const { people } = core.owner.api
  const { id } = await core.newPerson()
  const { version } = await people.get.query({ id })
  await people.update.mutate({ id, version, displayName: 'Marek Dvořák' })
  expect((await people.list.query({ text: 'dvorak' })).rows).toMatchObject([{ id }])
})
