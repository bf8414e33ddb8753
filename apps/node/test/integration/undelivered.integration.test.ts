import { join } from 'node:path'
import Database from 'better-sqlite3'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { undeliveredFilesSql } from '../../src/state/apply/undelivered.ts'
import { cutLink, startEdge, type TestEdge } from '../edge-harness.ts'
import { ask, upload } from '../file-client.ts'
import { eventually, type Person, startNode, type TestNode } from '../harness.ts'
import type { RawClient } from '../raw-client.ts'
import { terminal } from '../terminal.ts'
import { receiveWebhook } from '../webhook-receiver.ts'

const ack = { withinMs: 1000, from: 'any' } as const
let core: TestNode
let edge: TestEdge
let ann: Person

beforeAll(async () => {
  core = await startNode()
  await core.newPerson({ name: 'ann' })
  edge = await startEdge(core)
  ann = await edge.node.signIn('ann')
})
afterAll(async () => {
  await edge?.[Symbol.asyncDispose]()
  await core?.[Symbol.asyncDispose]()
})

/** The core refuses the messages that `write` queues at the site, because the channel is archived meanwhile. */
async function refuse(channel: string, count: number, write: (client: RawClient) => Promise<unknown>) {
  const { channels, messages } = core.owner.api
  const client = await edge.node.connect(ann)
  const { id } = await messages.post.mutate({ channel, text: 'sync' })
  await eventually('replication', () => JSON.stringify(client.frames).includes(id))
  await cutLink(edge)
  await write(client)
  await channels.archive.mutate({ id: channel })
  edge.line.repair()
  const list = async () => [
    ...(await messages.undeliveredOfPrograms.query({})),
    ...(await core.api(ann.token).messages.setAside.query()),
  ]
  await expect.poll(list).toHaveLength(count)
  await channels.unarchive.mutate({ id: channel })
  return list()
}

const entriesOf = async (channel: string) => (await core.owner.api.messages.page.query({ channel })).entries
const newProgram = async (name: string, channel: string) =>
  (await core.owner.api.tokens.create.mutate({ name, channels: [channel], can: ['post'] })).token

test("staff resend a program's alarm once, within their access, and it escalates", async () => {
  const { api } = core.owner
  const [inside, outside] = [
    await core.newPerson({ role: 'operator' }),
    await core.newPerson({ role: 'operator' }),
  ]
  const [channel, duty] = [await core.newChannel([ann, inside]), await core.newChannel([ann])]
  const token = await newProgram('pump', channel)
  await refuse(channel, 1, () =>
    edge.node.api(token).messages.post.mutate({ channel, id: 'hot', text: 'Pump 3 is hot', ack }),
  )
  await api.alarmPolicy.set.mutate({ channel, steps: [{ channels: [duty] }] })
  const alert = async () => (await api.alerts.list.query()).alerts.find(({ code }) => code === 'undelivered')
  await expect.poll(alert).toMatchObject({ level: 'alert', message: expect.stringContaining('pump (1)') })
  const resend = { program: 'pump', ids: ['hot'], post: true }
  for (const other of [ann.token, token]) {
    await expect(core.api(other).messages.undeliveredOfPrograms.query({})).rejects.toThrow('not permit')
    await expect(core.api(other).messages.settleForProgram.mutate(resend)).rejects.toThrow('not permit')
  }
  await expect(api.messages.undeliveredOfPrograms.query({ program: 'ann' })).rejects.toThrow('no program')
  expect(await outside.api.messages.undeliveredOfPrograms.query({})).toMatchObject([{ id: 'hot', body: '' }])
  expect(await inside.api.messages.undeliveredOfPrograms.query({})).toMatchObject([{ body: 'Pump 3 is hot' }])
  await outside.api.channels.addMembers.mutate({ id: channel, members: [outside.id] })
  expect(await outside.api.messages.undeliveredOfPrograms.query({})).toMatchObject([{ id: 'hot', body: '' }])
  for (const post of [true, false])
    expect((await outside.api.messages.settleForProgram.mutate({ ...resend, post })).refused).toHaveLength(1)
  await api.channels.removeMembers.mutate({ id: channel, members: ['pump'] })
  expect((await api.messages.settleForProgram.mutate(resend)).refused[0]?.reason).toContain('not a member')
  await api.channels.addMembers.mutate({ id: channel, members: ['pump'] })

  await Promise.all([1, 2].map(() => inside.api.messages.settleForProgram.mutate(resend)))
  const { rows } = await api.audit.search.query({ action: 'message.resent' })
  expect(rows).toMatchObject([{ detail: { name: 'pump', messages: 1 } }])
  expect(JSON.stringify(rows)).toContain(inside.id)
  expect((await entriesOf(channel)).filter(({ id }) => id === 'hot')).toMatchObject([
    { from: rows[0]?.target, priority: 'urgent', data: { ack } },
  ])
  await expect.poll(async () => (await entriesOf(duty)).at(-1)?.data?.escalates).toMatchObject({ id: 'hot' })
  await expect.poll(alert).toBeUndefined()
})

test.each([
  ['update', { ack }],
  ['all-clear', { allClear: true }],
] as const)('an alarm is not resent after its %s, but one with another key is', async (name, later) => {
  const { messages } = core.owner.api
  const [channel, program] = [await core.newChannel([ann]), `tank-${name}`]
  const token = await newProgram(program, channel)
  const ids = ['level', 'valve']
  const listed = await refuse(channel, 2, async () => {
    for (const id of ids)
      await edge.node.api(token).messages.post.mutate({ channel, id, text: id, alarmKey: id, ack })
  })
  expect(listed[0]).toMatchObject({ kind: 'alarm', priority: 'urgent' })
  await core.api(token).messages.post.mutate({ channel, text: 'later', alarmKey: 'level', ...later })
  expect((await messages.settleForProgram.mutate({ program, ids, post: true })).refused).toEqual([
    { id: 'level', reason: expect.stringContaining('updated or cleared') },
  ])
  await messages.settleForProgram.mutate({ program, ids, post: false })
})

test('an old all-clear cannot close a newer alarm, and the command line discards it', async () => {
  const channel = await core.newChannel([ann])
  const token = await newProgram('door', channel)
  const message = { channel, text: 'Door', alarmKey: 'door' }
  await refuse(channel, 1, () => edge.node.api(token).messages.post.mutate({ ...message, allClear: true }))
  await core.api(token).messages.post.mutate({ ...message, ack })
  const { result } = await terminal(core, core.owner.name)
  const command = async (flag: string) => (await result('undelivered', '--program', 'door', flag)).out
  expect(await command('--post')).toContain('would close a newer alarm')
  expect(await command('--discard')).toContain('1 discarded')
})

test("a site's escalation keeps its alarm when it is resent", async () => {
  const { api } = core.owner
  const [channel, duty] = [await core.newChannel([ann]), await core.newChannel([ann])]
  await api.alarmPolicy.set.mutate({ channel, steps: [{ channels: [duty] }] })
  const requests = await receiveWebhook(core, [duty])
  await refuse(duty, 1, async (client) => {
    client.send({ t: 'send', channel, id: 'fire', body: 'Fire', ack })
    await client.next('pending', (frame) => frame.channel === duty)
    // Otherwise the core would escalate it too.
    client.send({ t: 'cancelAlarm', channel, id: 'cancel', seq: 0, queued: { from: ann.id, id: 'fire' } })
    await client.next('pending', ({ id }) => id === 'cancel')
  })
  for (const { program, id } of await api.messages.undeliveredOfPrograms.query({}))
    await api.messages.settleForProgram.mutate({ program, ids: [id], post: true })
  await expect
    .poll(() => requests.at(-1)?.entry.data?.escalates)
    .toEqual({ channel, from: ann.id, id: 'fire', step: 1 })
})

test('queued files are kept; neither a deleted file nor a deleted target blocks the text; a later deletion ends an edit', async () => {
  const channel = await core.newChannel([ann])
  const atCore = await core.connect(ann)
  const { seq } = await atCore.say(channel, 'berth 4')
  const { seq: laterSeq } = await atCore.say(channel, 'crane 1')
  const files: string[] = []
  await refuse(channel, 3, async (client) => {
    for (const name of ['kept', 'deleted'])
      files.push(await upload(edge.node, ann, Buffer.from(name), { name }))
    client.send({ t: 'send', channel, id: 'files', body: 'see', files })
    client.send({ t: 'edit', channel, id: 'edit', seq, body: 'berth 5' })
    client.send({ t: 'edit', channel, id: 'ended', seq: laterSeq, body: 'crane 2' })
    for (const wanted of ['files', 'edit', 'ended']) await client.next('pending', ({ id }) => id === wanted)
    await atCore.remove(channel, seq)
  })
  const db = new Database(join(core.dataDir, 'cluster.db'), { readonly: true })
  expect(db.prepare(undeliveredFilesSql).pluck().all()).toEqual(files)
  db.close()
  const api = core.api(ann.token)
  await api.files.remove.mutate({ id: files[1] ?? '' })
  await atCore.remove(channel, laterSeq)
  expect(await api.messages.setAside.query()).toMatchObject([
    { id: 'files', reason: expect.stringContaining('no longer available') },
    { id: 'edit' },
  ])
  expect(await api.messages.settle.mutate({ ids: ['files', 'edit'], post: true })).toEqual({ refused: [] })
  const entries = await entriesOf(channel)
  expect(entries.find(({ id }) => id === 'files')?.files).toMatchObject([{ name: 'kept' }])
  expect(entries.find(({ id }) => id === 'edit')).toMatchObject({ kind: 'text', body: 'berth 5' })
  expect(String((await ask(core, core.owner, `/files/${files[0]}`))?.body)).toBe('kept')
})
