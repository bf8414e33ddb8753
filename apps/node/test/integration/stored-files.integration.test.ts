import { randomBytes } from 'node:crypto'
import { globalAgent } from 'node:https'
import { download } from '@holdfast/api/client/node-files'
import { expect, test } from 'vitest'
import { announce, ask, patch, upload } from '../file-client.ts'
import { sharedNode } from '../shared-facility.ts'

const shared = sharedNode()
const content = randomBytes(100_000)

test('who looks after the disks sees what takes the room, and names only of what they may read', async () => {
  const { node } = shared
  const [anna, ben, operator] = [
    await node.newPerson(),
    await node.newPerson(),
    await node.newPerson({ role: 'operator' }),
  ]
  const channel = await node.newChannel([anna, ben])
  const { title } = await node.owner.api.channels.get.query({ id: channel })
  const direct = await anna.api.channels.direct.mutate({ person: ben.id })
  const a = await node.connect(anna)
  const preview = await upload(node, anna, randomBytes(9), { name: 'small', type: 'image/jpeg' })
  const id = await upload(node, anna, content, { name: 'fault.jpg', type: 'image/jpeg', preview })
  const { seq } = await a.say(channel, 'the fault', { files: [id] })
  await a.say(direct.id, 'for you alone', { files: [id] })
  for (const file of [id, id, preview]) await ask(node, ben, `/files/${file}`)

  const { storedFiles } = operator.api
  const found = await storedFiles.list.query({ text: title })
  expect(found).toMatchObject({
    total: 1,
    rows: [{ id, name: null, size: content.length, personId: anna.id }],
  })
  expect(await storedFiles.get.query({ id })).toMatchObject({
    ...{ name: null, type: 'image/jpeg', messages: 2 },
    uses: [
      { channelId: null, channelTitle: null, seq: null },
      { channelId: channel, channelTitle: title, seq: null },
    ],
    copies: [{ isHere: true }],
    fetched: [{ personId: ben.id }],
  })
  const usage = await storedFiles.usage.query()
  const sums = { files: 2, bytes: content.length + 9 }
  expect(usage.people).toContainEqual({ id: anna.id, title: anna.name, ...sums })
  expect(usage.channels).toContainEqual({ id: channel, title, ...sums })
  expect(usage.channels).toContainEqual({ id: null, title: 'Direct messages', ...sums })

  const asOwner = await node.owner.api.storedFiles.get.query({ id })
  expect(asOwner).toMatchObject({ name: 'fault.jpg', uses: [{ seq: null }, { seq }] })
})

test('an upload that is not whole is shown with what is stored of it', async () => {
  const { node } = shared
  const anna = await node.newPerson()
  const path = await announce(node, anna, { name: 'log.txt', size: content.length })
  await patch(node, anna, path, { from: 0, body: content.subarray(0, 70_000) })
  const [here] = await node.owner.api.storedFiles.nodes.query()
  expect(here?.state).toMatchObject({ missing: 0 })
  expect(here?.state?.uploads).toContainEqual(
    expect.objectContaining({ personName: anna.name, size: content.length, done: 70_000 }),
  )
})

test('regression: a download from behind the end of a file leaves no connection that keeps a command from ending', async () => {
  const { node } = shared
  const id = await upload(node, node.owner, content, { name: 'plan.pdf' })
  await (await node.connect(node.owner)).say(await node.newChannel([]), 'the plan', { files: [id] })
  const access = { urls: [node.url], ca: node.ca, token: node.owner.token }
  await expect(download({ ...access, id, from: content.length + 1 }).next()).rejects.toThrow(RangeError)
  const inUse = Object.values(globalAgent.sockets).flatMap((sockets) => sockets ?? [])
  expect(inUse.filter(({ destroyed }) => !destroyed)).toHaveLength(0)
})
