import { expect, test } from 'vitest'
import { addEdge, cutLink } from '../../../../../test/edge-harness.ts'
import { eventually, type Person } from '../../../../../test/harness.ts'
import { nextId } from '../../../../../test/raw-client.ts'
import { sharedFacility, uniqueName } from '../../../../../test/shared-facility.ts'
import { escalatingChannel, perform } from '../runtime-fixture.ts'

const shared = sharedFacility()
const ack = { withinMs: 600_000, from: 'any' } as const

const rows = async ({ api }: Person, query = {}) =>
  (await api.alarms.faults.query(query)).faults.map(({ faultState, text }) => `${faultState} ${text}`)

async function addSource(channel: string) {
  const { node } = shared
  const { program, token } = await node.owner.api.tokens.create.mutate({
    name: uniqueName('plc'),
    channels: [channel],
    can: ['post'],
  })
  const post = (text: string, fields: object = { ack }) =>
    node.api(token).messages.post.mutate({ channel, text, alarmKey: text.split(' ')[0], ...fields })
  return { program, post }
}

test('the list has 1 row per fault, by state and priority, with counts and filters', async () => {
  const { node } = shared
  const anna = await node.newPerson()
  const [channel, other] = [await node.newChannel([anna]), await node.newChannel([anna])]
  const [{ program, post }, second] = [await addSource(channel), await addSource(other)]
  const client = node.sdk(anna)
  // The overview also counts the faults that other tests have left in this facility.
  const { taken: takenBefore = 0 } = await node.owner.api.alarms.health.query()
  const take = async (text: string) =>
    client.perform({ t: 'acknowledge', channel, seq: (await post(text)).seq })
  await take('Gauge is silent')
  await take('Crane is hot')
  await post('Crane is hot')
  await post('Door is open', { ack, priority: 'normal' })
  await second.post('Überdruck im Kessel', { ack, priority: 'high' })
  await post('Fog sensor failed')
  await client.perform({
    ...{ t: 'silence', channel, source: program.id, key: 'Fog', forMs: 3_600_000, reason: 'At the workshop' },
  })
  for (let round = 0; round < 3; round++) {
    await post('Tank is full')
    await post('Tank is normal', { allClear: true })
  }

  expect(await rows(anna)).toEqual([
    'ringing Crane is hot',
    'ringing Überdruck im Kessel',
    'ringing Door is open',
    'cleared Tank is full',
    'taken Gauge is silent',
    'silenced Fog sensor failed',
  ])
  const { faults, counts, sources, changesAt } = await anna.api.alarms.faults.query({ withSources: true })
  expect(counts).toEqual({ ringing: 3, cleared: 1, taken: 1, silenced: 1 })
  const { keys } = await anna.api.alarms.faults.query({ source: program.id, limit: 0, withKeys: true })
  expect(keys).toEqual(['Crane', 'Door', 'Fog', 'Gauge', 'Tank'])
  expect(faults[3]?.returns).toBe(2)
  expect(faults[5]?.silence).toMatchObject({ reason: 'At the workshop', shelved: true, until: changesAt })
  expect(sources?.map(({ id }) => id).sort()).toEqual([program.id, second.program.id].sort())
  expect(await rows(anna, { offset: 2, limit: 2 })).toEqual(['ringing Door is open', 'cleared Tank is full'])
  expect(await rows(anna, { state: 'taken' })).toEqual(['taken Gauge is silent'])
  expect(await rows(anna, { text: 'SILENT gauge' })).toEqual(['taken Gauge is silent'])
  for (const filter of [
    { priority: 'high' },
    { channels: [other] },
    { source: second.program.name },
    { text: 'über' },
  ])
    expect(await anna.api.alarms.faults.query(filter)).toMatchObject({
      faults: [{ text: 'Überdruck im Kessel' }],
      counts: { ringing: 1, cleared: 0, taken: 0, silenced: 0 },
    })
  expect(await rows(anna, { state: 'ended' })).toEqual(['ended Crane is hot'])
  await expect(rows(anna, { source: 'nobody' })).rejects.toThrow('There is no program or user "nobody"')
  await expect(rows(await node.newPerson(), { channels: [channel] })).rejects.toThrow('not a member')
  expect((await node.owner.api.alarms.health.query()).taken).toBe(takenBefore + 1)

  const before = await rows(anna)
  await node.restart()
  expect(await rows(await node.signIn(anna.name))).toEqual(before)
})

test('an escalation is part of its fault, and stands for it where only the escalation can be read', async () => {
  const { node } = shared
  const { anna, chief, channel, targets } = await escalatingChannel(node)
  const { post } = await addSource(channel)
  const { owner } = node
  await post('Pump is hot', { ack: { ...ack, withinMs: 1000 } })
  await eventually('step 2', async () => (await chief.api.alarms.list.query()).alarms.length === 2)
  const scope = { channels: [channel, ...targets] }
  expect(await rows(owner, scope)).toEqual(['ringing Pump is hot'])
  const { faults, counts } = await chief.api.alarms.faults.query()
  expect(faults).toMatchObject([{ faultState: 'ringing', channel: targets[1] }])
  expect(counts.ringing).toBe(1)

  const atChief = await node.connect(chief)
  atChief.send({ t: 'query', id: 1, path: 'alarms.faults', input: { limit: 0 }, subscribe: true })
  const taken = (count: number) =>
    atChief.next('result', ({ data }) => data?.counts.taken === count && data.counts.ringing === 0)
  perform(atChief, 'acknowledge', faults[0]!)
  await taken(1)
  for (const { api } of [anna, chief]) {
    expect((await api.alarms.faults.query()).faults).toMatchObject([{ faultState: 'taken', state: 'taken' }])
    expect((await api.alarms.faults.query({ state: 'ended' })).faults).toEqual([])
  }
  await post('Pump is cool', { allClear: true })
  await taken(0)
  expect(await rows(owner, { ...scope, state: 'ended' })).toEqual(['ended Pump is hot'])
  expect(await rows(chief, { state: 'ended' })).toHaveLength(1)

  // A sender cannot acknowledge their own alarm, but can take its escalation.
  await owner.api.messages.post.mutate({ channel, text: 'Leak', ack: { ...ack, withinMs: 1000 } })
  const [own, ...more] = await eventually('the escalation', async () => {
    const { faults } = await owner.api.alarms.faults.query(scope)
    return faults[0]?.escalation && faults
  })
  expect(own).toMatchObject({ text: 'Leak', mine: null, escalation: { mine: 'waiting' } })
  expect(more).toEqual([])
})

test('the history pages through several channels without gaps or repeats', async () => {
  const { node } = shared
  const anna = await node.newPerson()
  const channels = [await node.newChannel([anna]), await node.newChannel([anna])]
  // A search also reads the channel's name, which has digits.
  const texts = ['Oldest call', ...Array.from({ length: 6 }, (_, n) => `Call ${n}`)]
  for (const [n, text] of texts.entries()) {
    const channel = channels[n % 2]!
    const { seq } = await node.owner.api.messages.post.mutate({ channel, text, ack })
    await node.sdk(anna).perform({ t: 'acknowledge', channel, seq })
  }
  const listed: string[] = []
  let before: string | undefined
  do {
    const { faults, next } = await anna.api.alarms.faults.query({ state: 'ended', limit: 3, before })
    listed.push(...faults.map(({ text }) => text))
    before = next
  } while (before !== undefined)
  expect(listed).toEqual(texts.toReversed())
  expect(await rows(anna, { state: 'ended', text: 'call oldest', limit: 1 })).toEqual(['ended Oldest call'])
})

test('a site lists its queued alarms and answers during an outage', async () => {
  const core = shared.node
  const person = await core.newPerson()
  const channel = await core.newChannel([person])
  const { post } = await addSource(channel)
  await post('Pump is hot')
  await core.owner.api.messages.post.mutate({ channel, text: 'Call', ack })
  const edge = await addEdge(core, { channels: [channel] })
  const anna = await edge.node.signIn(person.name)
  const client = await edge.node.connect(anna)
  await cutLink(edge)
  for (const fault of (await anna.api.alarms.faults.query()).faults) perform(client, 'acknowledge', fault)
  client.send({ t: 'send', channel, id: nextId(), body: 'Gas leak', ack })
  await eventually('the queued alarm', async () => (await rows(anna)).includes('ringing Gas leak'))
  const expectList = async (reader: Person) => {
    expect(await rows(reader)).toEqual(['ringing Gas leak', 'taken Pump is hot'])
    expect(await rows(reader, { state: 'ended' })).toEqual(['ended Call'])
  }
  await expectList(anna)
  edge.line.repair()
  await eventually('the stored alarm', async () => (await rows(person)).includes('ringing Gas leak'))
  await eventually('the stored answers', async () => (await rows(person)).length === 2)
  await expectList(person)
})
