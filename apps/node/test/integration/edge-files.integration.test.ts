/** Files at an edge node: the cache, and files that are sent during an outage. */
import { randomBytes } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { addEdge, courierWith, cutLink, limitLink } from '../edge-harness.ts'
import { announce, ask, upload } from '../file-client.ts'
import { eventually, type Person, type TestNode } from '../harness.ts'
import { changeSettings, sharedFacility } from '../shared-facility.ts'
import { caFile, tempFolder, terminal } from '../terminal.ts'

const shared = sharedFacility()
const mb = 1024 ** 2

/** @param cacheMb starts an edge node with this cache size; by default the shared one serves */
async function site(cacheMb?: number) {
  const core = shared.node
  const people = [await core.newPerson(), await core.newPerson(), await core.newPerson()] as const
  const channel = await core.newChannel(people.slice(0, 2))
  const edge =
    cacheMb === undefined
      ? await shared.edge()
      : await addEdge(core, { channels: [channel], env: { HOLDFAST_FILE_CACHE_MB: String(cacheMb) } })
  const { node, line } = edge
  const [ann, bo, cy] = [
    await node.signIn(people[0].name),
    await node.signIn(people[1].name),
    await node.signIn(people[2].name),
  ]
  const cut = async () => {
    const client = await node.connect(bo)
    await cutLink(edge)
    return client
  }
  const pathOf = (id: string) => join(node.dataDir, 'file-cache', 'files', id)
  const post = (files: string[]) => core.api(ann.token).messages.post.mutate({ channel, text: 'see', files })
  return { core, edge, node, line, channel, ann, bo, cy, cut, pathOf, post }
}

async function expectContent(node: TestNode, person: Person, id: string, content: Buffer): Promise<void> {
  const answer = await ask(node, person, `/files/${id}`)
  expect(answer?.status).toBe(200)
  expect(answer?.body.equals(content)).toBe(true)
}

it('serves prefetched, downloaded and uploaded files during an outage, to members only', async () => {
  const { core, node, line, channel, ann, bo, cy, cut, pathOf, post } = await site()
  const [small, large, own] = [Buffer.from('valve '.repeat(1000)), randomBytes(5.5 * mb), randomBytes(mb)]
  const smallId = await upload(core, ann, small, { name: 'small.txt' })
  const largeId = await upload(core, ann, large, { name: 'large.bin' })
  const unopenedId = await upload(core, ann, large, { name: 'unopened.bin' })
  const ownId = await upload(node, ann, own, { name: 'own.bin' })
  expect(existsSync(pathOf(ownId))).toBe(true)
  await post([smallId, largeId, unopenedId, ownId])
  await eventually('the small file is prefetched', async () => existsSync(pathOf(smallId)))
  expect(readFileSync(pathOf(smallId)).includes('valve')).toBe(false)
  await expectContent(node, ann, largeId, large)

  await cut()
  await expectContent(node, bo, smallId, small)
  await expectContent(node, bo, ownId, own)
  const range = await ask(node, bo, `/files/${largeId}`, { headers: { range: 'bytes=70000-900000' } })
  expect(range?.status).toBe(206)
  expect(range?.body.equals(large.subarray(70_000, 900_001))).toBe(true)
  expect((await ask(node, bo, `/files/${unopenedId}`))?.status).toBe(503)
  expect((await ask(node, cy, `/files/${smallId}`))?.status).toBe(503)
  expect((await bo.api.files.list.query({ channel })).files).toHaveLength(4)
  await expect(cy.api.files.list.query({ channel })).rejects.toThrow('not a member')

  line.repair()
  await eventually('the core records the download', async () => {
    const { fetched } = await core.owner.api.storedFiles.get.query({ id: smallId })
    return fetched.map(({ personId }) => personId).join() === bo.id
  })
  await core.api(ann.token).files.remove.mutate({ id: smallId })
  await eventually('the deleted file leaves the cache', async () => !existsSync(pathOf(smallId)))
  expect((await ask(node, bo, `/files/${smallId}`))?.status).toBe(404)
})

it('queues files during an outage, through a crash and a courier, and delivers or returns each message once', async () => {
  const { core, node, line, channel, ann, bo, cy, cut, pathOf, post } = await site(4)
  const cached: string[] = []
  for (const name of ['a', 'b', 'c']) cached.push(await upload(node, ann, randomBytes(mb), { name }))
  await post(cached)
  await eventually(
    'the site has the message',
    async () => (await (await node.connect(bo)).history(channel)).entries.length > 0,
  )
  const listener = await cut()
  expect((await ask(node, bo, `/files/${cached[0]}`))?.status).toBe(200)
  await changeSettings(core, { refusedFileTypes: 'exe' })

  const [photo, thumbnail] = [randomBytes(2 * mb - 5000), randomBytes(3000)]
  const path = await announce(node, ann, { name: 'p.jpg', size: thumbnail.length }, thumbnail)
  const preview = path.split('/').at(-1) ?? ''
  const id = await upload(node, ann, photo, { name: 'leak.jpg', type: 'image/jpeg', preview })
  // The least recently used file made room.
  await eventually('a file is evicted', async () => !existsSync(pathOf(cached[1] ?? '')))
  expect(cached.map((each) => existsSync(pathOf(each)))).toEqual([true, false, true])
  await expect(upload(node, ann, randomBytes(3 * mb), { name: 'x' })).rejects.toThrow('full of queued files')
  await expect(upload(node, ann, randomBytes(5 * mb), { name: 'x' })).rejects.toThrow('over 4 MB')
  const [program, empty] = [
    await upload(node, ann, randomBytes(10), { name: 'tool.exe' }),
    await upload(node, ann, Buffer.alloc(0), { name: 'empty.txt' }),
  ]
  expect((await ask(node, bo, `/files/${id}`))?.status).toBe(503)

  const sender = await node.connect(ann)
  sender.send({ t: 'send', channel, id: 'm1', body: 'the leak', files: [id, empty] })
  sender.send({ t: 'send', channel, id: 'm2', body: 'the tool', files: [program] })
  const pending = await listener.next('pending', (frame) => frame.id === 'm1')
  expect(pending.files?.[0]).toEqual({
    id,
    name: 'leak.jpg',
    size: photo.length,
    type: 'image/jpeg',
    preview,
  })
  await listener.next('pending', (frame) => frame.id === 'm2')

  expect(await courierWith(join(tempFolder(), 'out'))('export', node)).toEqual({ entries: 0, withFiles: 2 })
  sender.send({ t: 'send', channel, id: 'm3', body: 'is it bad?' })
  await listener.next('pending', (frame) => frame.id === 'm3')

  await node.kill('SIGKILL')
  await node.startAgain()
  await expectContent(node, bo, id, photo)
  await expectContent(node, bo, preview, thumbnail)
  expect((await ask(node, cy, `/files/${id}`))?.status).toBe(503)

  line.repair()
  const atCore = core.api(ann.token)
  const entries = await eventually('the core has the queue', async () => {
    const page = await atCore.messages.page.query({ channel, limit: 50 })
    const texts = page.entries.filter(({ kind }) => kind === 'text')
    return texts.length >= 3 && texts
  })
  expect(entries.map(({ body }) => body)).toEqual(['see', 'the leak', 'is it bad?'])
  expect(entries[1]).toMatchObject({ from: ann.id, files: pending.files })
  await expectContent(core, bo, id, photo)
  await expectContent(core, bo, preview, thumbnail)
  expect(await core.owner.api.storedFiles.get.query({ id })).toMatchObject({ personId: ann.id })
  expect(JSON.stringify(await atCore.messages.setAside.query())).toContain(
    'tool.exe: Files of type exe are not allowed.',
  )
  await eventually('the refused file leaves the cache', async () => !existsSync(pathOf(program)))
})

it('forwards the text of an alarm and its all-clear while its photo waits for the file quota', async () => {
  const { core, edge, node, line, channel, ann, bo, cut } = await site()
  const setQuota = (files: number | null) => limitLink(core, edge, { files })
  await setQuota(1)
  const listener = await cut()
  const photo = randomBytes(2 * mb)
  const id = await upload(node, ann, photo, { name: 'leak.jpg' })
  const sender = await node.connect(ann)
  const keyed = { t: 'send', channel, alarmKey: 'leak', priority: 'normal' } as const
  sender.send({ ...keyed, id: 'm1', body: 'Leak', files: [id], ack: { withinMs: 60_000, from: 'any' } })
  sender.send({ ...keyed, id: 'm2', body: 'Sealed', allClear: true })
  await listener.next('pending', (frame) => frame.id === 'm2')
  await expectContent(node, bo, id, photo)

  line.repair()
  const atCore = core.api(ann.token)
  const stored = (count: number) =>
    eventually(`the core has ${count} messages`, async () => {
      const { entries } = await atCore.messages.page.query({ channel, limit: 50 })
      const texts = entries.filter(({ kind }) => kind === 'text')
      return texts.length >= count && texts
    })
  expect((await stored(2)).map(({ body }) => body)).toEqual(['Leak', 'Sealed'])
  expect((await atCore.alarms.list.query({ channel })).alarms).toEqual([])
  await setQuota(null)
  const [alarm, , files] = await stored(3)
  expect(files).toMatchObject({ from: ann.id, target: alarm?.seq, files: [{ id }] })

  // With the link up, the command line sends the text first.
  const run = await terminal(node, ann.name)
  const stdout = await run('send', channel, 'Smoke', '--priority', 'urgent', '--file', caFile(node))
  expect((await stored(5)).slice(3)).toMatchObject([
    { body: 'Smoke\n\n1 file follows: ca.pem', seq: Number(stdout) },
    { target: Number(stdout), files: [{ name: 'ca.pem' }] },
  ])
})

it('keeps nothing when the cache is off', async () => {
  const { node, ann, cut, pathOf, post } = await site(0)
  const id = await upload(node, ann, randomBytes(1000), { name: 'a' })
  await post([id])
  expect((await ask(node, ann, `/files/${id}`))?.status).toBe(200)
  expect(existsSync(pathOf(id))).toBe(false)
  await cut()
  await expect(upload(node, ann, randomBytes(10), { name: 'b' })).rejects.toThrow('file cache is off')
})
