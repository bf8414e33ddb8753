/** An alarm's attachments in its view, on pagers and in escalations. */
import { expect, test } from 'vitest'
import { cutLink } from '../edge-harness.ts'
import { upload } from '../file-client.ts'
import { eventually } from '../harness.ts'
import { Phone } from '../pager-client.ts'
import { sharedFacility } from '../shared-facility.ts'
import { terminal } from '../terminal.ts'

const shared = sharedFacility()
const ack = { withinMs: 600_000, from: 'any' } as const
const photo = { name: 'valve.jpg', type: 'image/jpeg' }
const voiceNote = { name: 'Voice note (3 s).webm', type: 'audio/webm' }
const attach = (node, person, file) => upload(node, person, Buffer.from(file.name), file)

async function filesOfAlarms(person, channel) {
  const { alarms } = await person.api.alarms.list.query({ channel })
  return alarms.map(({ files = [] }) => files.map(({ name }) => name))
}

test("an alarm has its own files and its sender's later ones, which pagers and escalations name", async () => {
  const { node } = shared
  const [bo, dina] = [await node.newPerson(), await node.newPerson()]
  const channel = await node.newChannel([bo])
  const run = await terminal(node, node.owner.name, '--no-device')
  await run('channel', 'escalation', channel, '--step', `@${dina.name}`)
  const pager = await bo.api.pagers.add.mutate({ name: 'Phone' })
  await node.owner.api.devices.approve.mutate({ id: pager.id })
  const [live, chat] = [await new Phone(node, pager).stream(), await node.connect(bo)]
  const post = async (by, file, more) =>
    await by.api.messages.post.mutate({ channel, files: [await attach(node, by, file)], ...more })

  const { seq } = await post(node.owner, photo, { text: 'Close this valve', ack })
  const ring = await live.until(({ message }) => message === 'Close this valve\nTap to open: valve.jpg')
  expect(ring.actions?.map(({ label }) => label)).toEqual(['Acknowledge', 'Escalate now'])
  await post(bo, { ...photo, name: 'answer.jpg' }, { text: 'This one?', reply: seq })
  await post(node.owner, { ...photo, name: 'plan.jpg' }, { text: 'plan.jpg', reply: seq })
  await eventually('the chat is told', () => chat.all('alarm').some(({ alarm }) => alarm.files?.length === 2))
  expect(await filesOfAlarms(bo, channel)).toEqual([['valve.jpg', 'plan.jpg']])

  await post(node.owner, voiceNote, { text: 'Listen', ack: { ...ack, withinMs: 1000 } })
  expect((await live.until(({ message }) => message?.startsWith('Listen'))).actions).toBeUndefined()
  const copy = await eventually('it escalates', async () => (await dina.api.alarms.list.query({})).alarms[0])
  expect(copy.text).toMatch(/^Listen\n\nNot included: Voice note \(3 s\)\.webm\. Open #\w+ or ask /)
})

test('an alarm that is queued at a site has its files there, and at the core afterwards', async () => {
  const { node } = shared
  const person = await node.newPerson()
  const channel = await node.newChannel([person, await node.newPerson()])
  const edge = await shared.edge()
  const sender = await edge.node.signIn(person.name)
  await cutLink(edge)
  const files = [await attach(edge.node, sender, photo)]
  const stored = edge.node.sdk(sender).send(channel, 'Close this valve', { ack, files })
  const hasPhoto = async (person) => (await filesOfAlarms(person, channel)).flat().includes(photo.name)
  await eventually('the site shows the photo', () => hasPhoto(sender))
  edge.line.repair()
  await stored
  await eventually('the core shows the photo', () => hasPhoto(node.owner))
  expect(await filesOfAlarms(sender, channel)).toEqual([[photo.name]])
})
