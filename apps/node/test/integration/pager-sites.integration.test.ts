/** A pager at an edge node that replicates only some of its owner's channels. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, test } from 'vitest'
import { connectAtSite, cutLink } from '../edge-harness.ts'
import { eventually } from '../harness.ts'
import { type NtfyEvent, Phone } from '../pager-client.ts'
import { sharedNode } from '../shared-facility.ts'

const ack = { withinMs: 600_000, from: 'any' } as const
const titled = (start: string, text: string) => (event: NtfyEvent) =>
  Boolean(event.title?.startsWith(start) && event.message?.includes(text))

/** The site's channels: 1 for each test, because its scope is fixed by the invitation. */
const replicated: string[] = []
let used = 0
const shared = sharedNode({ policy: { deviceApproval: 'auto' } }, () => ({ channels: replicated }))

beforeAll(async () => {
  for (let i = 0; i < 3; i++) replicated.push(await shared.node.newChannel([]))
})

async function setUp() {
  const core = shared.node
  const [ann, bo] = [await core.newPerson(), await core.newPerson()]
  const [local, remote] = [replicated[used++]!, await core.newChannel([ann, bo])]
  await core.owner.api.channels.addMembers.mutate({ id: local, members: [ann.id, bo.id] })
  const edge = await shared.edge()
  const pager = await ann.api.pagers.add.mutate({ name: 'Phone' })
  const { api } = core.owner
  const post = (text: string, fields = {}) =>
    api.messages.post.mutate({ channel: remote, text, priority: 'urgent', ...fields })
  const chat = await connectAtSite(edge, bo)
  return { core, api, edge, ann, bo, chat, local, remote, pager, post, phone: new Phone(edge.node, pager) }
}

test('it rings, repeats, answers and catches up for an unreplicated channel, which stays off the disk', async () => {
  const { core, api, edge, ann, bo, remote, pager, post, phone } = await setUp()
  const stream = await phone.stream()
  const { seq } = await post('Ammonia leak', { ack: { ...ack, withinMs: 20_000 }, alarmKey: 'gas' })
  const first = await stream.until('Ammonia leak')
  await stream.until(titled('Reminder', 'Ammonia leak'))
  expect((await api.alarms.unreachable.query({ channel: remote })).people).toMatchObject([{ id: bo.id }])
  await ann.api.pagers.enableOfflineAlert.mutate({ id: pager.id })
  expect(await ann.api.pagers.mine.query()).toMatchObject([
    { offlineAlertMinutes: 5, sites: [{ name: 'pier', unreplicatedCount: 1 }] },
  ])

  const long = `Ammonia leak in hall 2. ${'Keep out. '.repeat(1900)}Use gate 4.`
  await post(long, { ack, alarmKey: 'gas' })
  const updated = await stream.until(`${long}\n• Ammonia leak`)
  expect((await phone.press(first)).status).toBe(409)
  expect((await phone.press(updated)).status).toBe(200)
  await stream.until(titled('Tap to read all: Taken', 'hall 2'))
  expect((await api.alarms.recipients.query({ channel: remote, seq })).recipients).toMatchObject([
    { acknowledged: true, site: 'pier', reachable: 'pager' },
    { acknowledged: false, reachable: null },
  ])

  const cleared = `Ammonia cleared. ${'Air the hall. '.repeat(2000)}Use gate 5.`
  await post(cleared)
  const { id: cursor, title, click } = await stream.until(cleared)
  expect([title, click]).toEqual([expect.stringMatching(/^Tap to read all/), undefined])
  stream.close()
  const delivery = cleared.replace('cleared', 'delivery')
  await post(delivery)
  expect((await phone.poll(cursor)).map(({ message }) => message)).toEqual([delivery])
  const resumed = await phone.stream(cursor)
  const { id: last } = await resumed.until(delivery)
  resumed.close()

  const sender = core.sdk(core.owner)
  const valves = Array.from({ length: 120 }, (_, n) => `Valve ${n}: ${'closed, '.repeat(150)}done`)
  await Promise.all(valves.map((text) => sender.send(remote, text, { priority: 'urgent' })))
  const missed = await eventually('the core answers', async () => {
    const text = (await phone.poll(last)).map(({ message }) => message).join('\n')
    return text.includes('Valve') ? text : null
  })
  const listed = missed.match(/Valve .*/g) ?? []
  const omitted = Number(/at a core node for the first (\d+)/.exec(missed)?.[1])
  expect(listed.length).toBeGreaterThan(50)
  expect(listed).toEqual(valves.slice(-listed.length))
  // A catch-up overlaps the cursor, so the count may include delivered messages.
  expect(listed.length + omitted).toBeGreaterThanOrEqual(valves.length)
  for (const file of readdirSync(edge.node.dataDir, { recursive: true, withFileTypes: true }))
    for (const secret of file.isFile() ? ['Ammonia', pager.password] : [])
      expect(readFileSync(join(file.parentPath, file.name)).includes(secret), file.name).toBe(false)
})

test('it uses its owner’s language for forwarded and replicated channels, but keeps the alarm’s text', async () => {
  const { core, api, ann, bo, chat, local, pager, post, phone } = await setUp()
  await ann.api.auth.setLanguage.mutate({ browserLanguage: 'de' })
  await api.alarmPolicy.set.mutate({ channel: local, steps: [{ people: [ann.id] }] })
  const stream = await phone.stream()
  const english = await new Phone(core, await bo.api.pagers.add.mutate({ name: 'Phone' })).stream()

  await post('Wet', { channel: local, ack, alarmKey: 'tank' })
  await phone.press(await stream.until('Wet'))
  await post('The spool is full.', { ack })
  const alarm = await stream.until(titled('Alarm von ', 'The spool is full.'))
  await english.until(titled('Alarm from ', 'The spool is full.'))
  expect(alarm.actions).toMatchObject([{ label: 'Quittieren' }, { label: 'Jetzt eskalieren' }])
  expect((await phone.press(alarm)).status).toBe(200)
  await stream.until(titled('Übernommen von ', 'Ton zu beenden'))
  await post('Restart the node.', { channel: local, ack: { ...ack, withinMs: 1000 } })
  await stream.until(titled('', 'Restart the node.\n\nNicht quittierter Alarm von '))

  // Regression: a full stop in a name turned the escalation's note English.
  await api.people.update.mutate({ id: bo.id, displayName: 'Stellv. Schichtleiter' })
  await post('Muster', { channel: local, ack: { withinMs: 1000, from: 'all' } })
  await stream.until(({ message = '' }) =>
    /^Muster\n\nBeim Senden ohne Antwort .*Stellv\. Schichtleiter.*\nNicht quittierter Alarm/.test(message),
  )

  // Only a node gives a message an ID with values.
  const nodeText = { id: 'All clear' }
  const forger = await core.connect(bo)
  for (const [client, id] of [
    [forger, 'core'],
    [chat, 'site'],
  ] as const) {
    client.send({ t: 'send', channel: local, id, body: nodeText.id, nodeText, data: { nodeText } })
    expect(await forger.next('entry', (entry) => entry.id === id)).not.toHaveProperty('data')
  }
  await expect(post(nodeText.id, { nodeText })).rejects.toThrow(/nodeText/)

  await ann.api.auth.setLanguage.mutate({ language: 'fr' })
  expect(await ann.api.auth.me.query()).toMatchObject({ language: 'fr', browserLanguage: 'de' })
  await post('Dry', { channel: local, priority: 'normal', alarmKey: 'tank', allClear: true })
  await stream.until(titled('Fin d’alarme', 'Dry'))
  await ann.api.pagers.test.mutate({ id: pager.id })
  await stream.until(titled('Alarme de test', 'Ceci est un test.'))
})

test('during an outage the site escalates to it, and afterwards it gets the missed pages despite a restart', async () => {
  const { core, api, edge, ann, chat, local, remote, post, phone } = await setUp()
  // These faults are taken before the pager connects, so that they use none of its rings.
  const taker = core.sdk(ann)
  for (const alarmKey of ['tank', 'gas']) {
    const { seq } = await post(`Fault of ${alarmKey}`, { ack, alarmKey })
    await taker.perform({ t: 'acknowledge', channel: remote, seq })
  }
  await taker.close()
  const stream = await phone.stream()
  const policy = await api.alarmPolicy.set.mutate({
    channel: local,
    steps: [{ people: [ann.id], channels: [remote] }],
  })
  expect(policy.steps[0]?.targets.map(({ unreachableFrom }) => unreachableFrom)).toEqual([
    undefined,
    ['pier'],
  ])
  await post('Pump stopped', { ack })
  await post('Tank drained', { priority: 'normal', alarmKey: 'tank', allClear: true })
  await stream.until(titled('All clear', 'Tank drained'))
  await post('Replicated', { channel: local })
  const pump = await stream.until('Pump stopped')
  await stream.until('Replicated')
  await post('Evacuate', { channel: local, ack: { ...ack, from: 'all', rollCall: true } })
  const rollCall = await stream.until('Evacuate')

  await cutLink(edge)
  expect((await phone.press(pump)).status).toBe(503)
  await phone.press({ ...rollCall, actions: rollCall.actions.slice(1) })
  await stream.until(titled('Your request has reached only this site', 'Evacuate'))
  await post('Gate closed')
  await post('Stay out', { priority: 'normal', alarmKey: 'gas', allClear: true })
  await post('Boiler fault', { ack })
  chat.send({ t: 'send', channel: local, id: 'm1', body: 'Crane fault', ack: { ...ack, withinMs: 1000 } })
  const { id: cursor } = await stream.until(titled('Alarm from Holdfast alarms, deadline ', 'Crane fault'))
  await eventually(
    'the site is unreachable',
    async () => (await api.alarms.unreachable.query({ channel: remote })).total === 2,
  )
  await edge.node.kill('SIGKILL')
  await edge.node.startAgain()
  const resumed = await phone.stream(cursor)
  edge.line.repair()
  for (const text of ['Gate closed', 'Stay out', 'Boiler fault', 'Pump stopped'])
    await resumed.until(titled('', text))
  await resumed.until(({ event, sequence_id }) => event === 'message_clear' && sequence_id === 'outage')
  expect((await phone.press(pump)).status).toBe(200)
})
