import { randomBytes } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { openDatabase } from '@holdfast/db'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { SegmentFile } from '../../src/services/files/store/segment-file.ts'
import { readFileKeys } from '../../src/services/files/store/stored-keys.ts'
import { identityOf } from '../../src/trust/age-format.ts'
import { startCluster, type TestNodes } from '../cluster-harness.ts'
import { ask, upload } from '../file-client.ts'
import { eventually, type TestNode } from '../harness.ts'
import { nextId } from '../raw-client.ts'
import { Volume } from '../volume.ts'

const minutes = (n: number) => n * 60_000
let cluster: TestNodes
beforeAll(async () => {
  cluster = await startCluster(3)
}, minutes(5))
afterAll(() => cluster?.[Symbol.asyncDispose]())

const content = randomBytes(3_000_000)
const photo = { name: 'pump.jpg', type: 'image/jpeg' }
const pathOf = (node: TestNode, id: string) => join(node.dataDir, 'files', id)
const isAt = (node: TestNode, id: string) => existsSync(pathOf(node, id))

/** The facility's key for files, as a node has it. */
function newestKey({ dataDir }: TestNode): string {
  const db = openDatabase(join(dataDir, 'cluster.db'), { role: 'reader' })
  try {
    return readFileKeys(db, dataDir)[0]?.secret ?? ''
  } finally {
    db.close()
  }
}

async function newChannel(): Promise<string> {
  const { owner } = cluster.first
  const made = await owner.api.channels.create.mutate({
    name: `files${randomBytes(4).toString('hex')}`,
    kind: 'group',
    members: [owner.id],
  })
  return made.id
}

test(
  'a message with a file is acknowledged when a majority has it; then every node gets it, and loses it with its message',
  async () => {
    const { owner } = cluster.first
    const channel = await newChannel()
    const id = await upload(cluster.first, owner, content, photo)
    const client = await cluster.first.connect(owner)
    const { seq } = await client.say(channel, 'the pump', { files: [id] })
    expect(cluster.nodes.filter((node) => isAt(node, id)).length).toBeGreaterThanOrEqual(2)
    await eventually('every node has it', async () => cluster.nodes.every((node) => isAt(node, id)))
    for (const node of cluster.nodes)
      expect((await ask(node, owner, `/files/${id}`))?.body.equals(content)).toBe(true)
    // The other nodes are asked, and a late answer is none; who fetched a file is written down a second later.
    const { storedFiles } = owner.api
    await expect
      .poll(() => storedFiles.get.query({ id }), { timeout: minutes(1) })
      .toMatchObject({
        copies: cluster.nodes.map(() => ({ isHere: true })),
        fetched: [{ personId: owner.id }],
      })
    await expect
      .poll(() => storedFiles.nodes.query(), { timeout: minutes(1) })
      .toMatchObject(cluster.nodes.map(() => ({ state: { missing: 0 } })))
    await client.remove(channel, seq)
    await eventually('no node has it', async () => !cluster.nodes.some((node) => isAt(node, id)))
  },
  minutes(3),
)

test(
  'a node that lacks a file gives it from another one, and gets it back; damage is not handed out',
  async () => {
    const { owner } = cluster.first
    const channel = await newChannel()
    const id = await upload(cluster.first, owner, content, photo)
    const client = await cluster.first.connect(owner)
    await client.say(channel, 'the pump', { files: [id] })
    await eventually('every node has it', async () => cluster.nodes.every((node) => isAt(node, id)))
    const other = cluster.nodes[2] as TestNode
    rmSync(pathOf(other, id))
    expect((await ask(other, owner, `/files/${id}`))?.body.equals(content)).toBe(true)
    await eventually('it is back', async () => isAt(other, id))
    const damaged = readFileSync(pathOf(other, id))
    damaged.writeUInt8(damaged.readUInt8(damaged.length / 2) ^ 1, damaged.length / 2)
    writeFileSync(pathOf(other, id), damaged)
    const answer = await ask(other, owner, `/files/${id}`)
    expect(answer?.body.equals(content)).toBe(true)
    await eventually('the repair is audited', async () => {
      const { rows } = await owner.api.audit.search.query({ action: 'file.repaired', target: id })
      return rows.length > 0
    })
    // No node waits for a file that there is not.
    await owner.api.files.remove.mutate({ id })
    client.send({ t: 'send', channel, id: nextId(), body: 'again', files: [id] })
    await eventually('it is refused', async () => client.all('error').length > 0)
    expect(client.all('error')).toMatchObject([{ code: 'not-found' }])
  },
  minutes(3),
)

test(
  'a node fetches the files that it missed, and resumes after it is killed during a transfer',
  async () => {
    const { owner } = cluster.first
    const [first, second, third] = cluster.nodes as [TestNode, TestNode, TestNode]
    const channel = await newChannel()
    const large = randomBytes(60_000_000)
    await third.kill('SIGKILL')
    await cluster.writesWithout(third)
    const small = await upload(first, owner, content, photo)
    const client = await first.connect(owner)
    const sent = client.say(channel, 'the pump', { files: [small] })
    expect((await client.say(channel, 'on my way')).seq).toBeGreaterThan(0)
    expect(await sent).toMatchObject({ seq: expect.any(Number) })
    expect(isAt(second, small)).toBe(true)

    const id = await upload(first, owner, large, photo)
    await third.startAgain()
    const part = join(third.dataDir, 'uploads', `${id}.part`)
    await eventually('some of it is there', async () => existsSync(part) || isAt(third, id))
    await third.kill('SIGKILL')
    await third.startAgain()
    await eventually('both are there', async () => isAt(third, id) && isAt(third, small))
    expect(existsSync(part)).toBe(false)
    expect((await ask(third, owner, `/files/${id}`))?.body.equals(large)).toBe(true)
  },
  minutes(4),
)

test(
  'a new key reaches the files of every node, also of one that is killed while it changes them',
  async () => {
    const { owner } = cluster.first
    const channel = await newChannel()
    const ids: string[] = []
    for (let n = 0; n < 40; n += 1)
      ids.push(await upload(cluster.first, owner, randomBytes(70_000), { name: `${n}` }))
    const photoId = await upload(cluster.first, owner, content, photo)
    await (await cluster.first.connect(owner)).say(channel, 'the pump', { files: [photoId] })
    const has = (node: TestNode) => [...ids, photoId].every((id) => isAt(node, id))
    await eventually('every node has them', async () => cluster.nodes.every(has))
    const former = newestKey(cluster.first)
    await owner.api.files.renewKey.mutate()
    const third = cluster.nodes[2] as TestNode
    await third.kill('SIGKILL')
    await third.startAgain()
    const opens = (node: TestNode, secret: string) =>
      Promise.all([...ids, photoId].map((id) => SegmentFile.isFor(pathOf(node, id), [identityOf(secret)])))
    for (const node of cluster.nodes) {
      await eventually('only the new key opens them', async () => {
        const key = newestKey(node)
        return (
          key !== former &&
          (await opens(node, key)).every(Boolean) &&
          !(await opens(node, former)).some(Boolean)
        )
      })
      expect((await ask(node, owner, `/files/${photoId}`))?.body.equals(content)).toBe(true)
    }
    await eventually('each node has said so', async () => {
      const { rows } = await owner.api.audit.search.query({ action: 'file.rewrapped' })
      return new Set(rows.map(({ detail }) => detail.node)).size === cluster.nodes.length
    })
  },
  minutes(4),
)

test('when too few nodes have room for a file, its sender learns why within a minute, and others talk on', {
  tags: 'full',
  timeout: minutes(4),
}, async () => {
  const { owner } = cluster.first
  const channel = await newChannel()
  const client = await cluster.first.connect(owner)
  const folders = cluster.nodes.slice(1).map(({ dataDir }) => join(dataDir, 'uploads'))
  const id = nextId()
  const volumes = folders.map((folder) => new Volume(folder, 4))
  let file: string
  try {
    for (const volume of volumes) volume.fill(0)
    file = await upload(cluster.first, owner, content, photo)
    client.send({ t: 'send', channel, id, body: 'the pump', files: [file] })
    for (const endsAt = Date.now() + minutes(1); client.all('error').length === 0; await sleep(1000)) {
      expect(Date.now()).toBeLessThan(endsAt)
      await client.say(channel, 'others talk on')
    }
    expect(client.all('error')).toMatchObject([
      {
        id,
        code: 'no-quorum',
        message: expect.stringMatching(
          /^The files .* not be replicated .*: node2 is out of disk space, node3 is out of disk space/,
        ),
      },
    ])
  } finally {
    for (const volume of volumes) volume[Symbol.dispose]()
  }
  for (const folder of folders) mkdirSync(folder, { mode: 0o700 })
  expect(await client.say(channel, 'the pump', { id, files: [file] })).toMatchObject({ id })
})

test('an alarm reaches the other nodes while its file cannot be replicated, and is confirmed afterwards', async () => {
  const { owner } = cluster.first
  const channel = await newChannel()
  const [sender, reader] = [await cluster.first.connect(owner), await cluster.nodes[1].connect(owner)]
  const folders = cluster.nodes.slice(1).map(({ dataDir }) => join(dataDir, 'uploads'))
  const id = nextId()
  const volumes = folders.map((folder) => new Volume(folder, 4))
  try {
    for (const volume of volumes) volume.fill(0)
    const file = await upload(cluster.first, owner, content, photo)
    const ack = { withinMs: minutes(10), from: 'any' }
    sender.send({ t: 'send', channel, id, body: 'Pump 3 is on fire', files: [file], ack })
    await eventually('the alarm arrives', () => reader.all('entry').some((entry) => entry.id === id))
    expect((await ask(cluster.nodes[1], owner, `/files/${file}`))?.body.equals(content)).toBe(true)
    expect(sender.all('ack')).toEqual([])
  } finally {
    for (const volume of volumes) volume[Symbol.dispose]()
  }
  for (const folder of folders) mkdirSync(folder, { mode: 0o700, recursive: true })
  await eventually('the sender is confirmed', () => sender.all('ack').some((frame) => frame.id === id))
})
