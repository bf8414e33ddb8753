import { expect, test } from 'vitest'
import { addEdge, cutLink } from '../../../../test/edge-harness.ts'
import { eventually, type Person, type TestNode } from '../../../../test/harness.ts'
import { sharedFacility } from '../../../../test/shared-facility.ts'

const shared = sharedFacility()
const any = { withinMs: 600_000, from: 'any' } as const
const all = { ...any, from: 'all' } as const
let made = 0

/** A user's connection, on which each operation resolves to its answer: `ack`, `pending` or `error`. */
async function operator(node: TestNode, person: Person, channel: string) {
  const client = await node.raw()
  client.send({ t: 'auth', token: person.token, kinds: ['acknowledgement', 'reminder', 'cancellation'] })
  await client.next('ready')
  const perform = (t: string, seq: number, more = {}) => {
    const id = `op${made++}`
    client.send({ t, channel, id, seq, ...more })
    return eventually(`the answer to ${t}`, async () =>
      client.frames.find((frame) => 'id' in frame && frame.id === id && frame.t !== 'entry'),
    )
  }
  return Object.assign(perform, { client })
}

const alarmOf = async ({ api }: Person, channel: string, seq: number) =>
  (await api.alarms.list.query({ channel, seqs: [seq] })).alarms[0]

test('alarms are acknowledged, grouped, cleared and audited, and survive a restart', async () => {
  const { node } = shared
  const [anna, ben, outsider] = [await node.newPerson(), await node.newPerson(), await node.newPerson()]
  const { owner } = node
  const channel = await node.newChannel([anna, ben], 'announcement')
  const post = async (fields = {}) =>
    (await owner.api.messages.post.mutate({ channel, text: 'Pump 3 failed', ...fields })).seq
  const [byAnna, byBen, byOwner, byOutsider] = [
    await operator(node, anna, channel),
    await operator(node, ben, channel),
    await operator(node, owner, channel),
    await operator(node, outsider, channel),
  ]

  const first = await post({ ack: any })
  expect(await alarmOf(anna, channel, first)).toMatchObject({
    text: 'Pump 3 failed',
    priority: 'urgent',
    recipients: 2,
    mine: 'waiting',
    canManage: false,
    closed: null,
  })
  expect(await byOutsider('acknowledge', first)).toMatchObject({ code: 'not-member' })
  expect(await byOwner('acknowledge', first)).toMatchObject({ code: 'forbidden' })
  const plain = await post()
  expect(await byAnna('acknowledge', plain)).toMatchObject({
    code: 'not-found',
    message: `Message ${plain} does not ask for acknowledgement.`,
  })
  for (const t of ['remind', 'cancelAlarm'])
    expect(await byAnna(t, first)).toMatchObject({ code: 'forbidden' })
  await expect(anna.api.alarms.recipients.query({ channel, seq: first })).rejects.toThrow('Only its sender')
  await expect(outsider.api.alarms.list.query({ channel })).rejects.toThrow('not a member')
  expect(await outsider.api.alarms.list.query({ state: 'all' })).toEqual({ alarms: [] })
  expect(await byOwner('remind', first)).toMatchObject({ t: 'ack' })
  expect(await byAnna('acknowledge', first)).toMatchObject({ t: 'ack', seq: first })
  expect(await byAnna('acknowledge', first)).toMatchObject({ t: 'ack', duplicate: true })
  expect(await byBen('acknowledge', first)).toMatchObject({ t: 'ack' })
  expect(await alarmOf(ben, channel, first)).toMatchObject({
    acknowledged: 2,
    mine: 'acknowledged',
    takenBy: { person: anna.id },
    closed: { reason: 'acknowledged' },
  })
  expect(await byOwner('remind', first)).toMatchObject({ code: 'conflict' })
  const { rows: events } = await owner.api.audit.search.query({ action: 'alarm.', target: channel })
  expect(events.map(({ action }) => action).sort()).toEqual(
    ['acknowledged', 'acknowledged', 'closed', 'opened', 'reminded'].map((name) => `alarm.${name}`),
  )

  const cleared = await post({ ack: any, alarmKey: 'pump' })
  await post({ allClear: true, alarmKey: 'pump' })
  expect((await alarmOf(anna, channel, cleared))?.closed?.reason).toBe('all-clear')
  const cancelled = await post({ ack: any })
  await byOwner('cancelAlarm', cancelled)
  expect((await alarmOf(anna, channel, cancelled))?.closed?.reason).toBe('cancelled')

  const rollCall = await post({ ack: all, alarmKey: 'pump' })
  const repeat = await post({ ack: all, alarmKey: 'pump' })
  await byAnna('acknowledge', repeat)
  expect(await alarmOf(owner, channel, repeat)).toMatchObject({ seq: rollCall, forSeq: repeat, grouped: 1 })
  byBen.client.send({ t: 'mark', channel, delivered: repeat })
  const { recipients } = await eventually('the receipt', async () => {
    const answer = await owner.api.alarms.recipients.query({ channel, seq: rollCall })
    return answer.recipients[1]?.received && answer
  })
  expect(recipients).toMatchObject([
    { person: anna.name, acknowledged: true, read: true, reachable: 'chat' },
    { person: ben.name, acknowledged: false, acknowledgedAt: null, read: false },
  ])

  await node.restart()
  const open = async () => (await node.owner.api.alarms.list.query({ channel })).alarms
  expect(await open()).toMatchObject([{ seq: rollCall, acknowledged: 1, mine: null, canManage: true }])
  const again = await operator(node, ben, channel)
  expect(await node.owner.api.alarms.unreachable.query({ channel })).toMatchObject({
    recipients: 2,
    total: 1,
    people: [{ id: anna.id }],
  })
  await again('acknowledge', rollCall)
  expect(await open()).toEqual([])
})

test('the frame of a reminder differs from that of a repeat', async () => {
  const { node } = shared
  const anna = await node.newPerson()
  const channel = await node.newChannel([anna])
  const [atAnna, byOwner] = [await node.connect(anna), await operator(node, node.owner, channel)]
  const ack = { ...any, withinMs: 1000 }
  const { seq } = await node.owner.api.messages.post.mutate({ channel, text: 'Pump 3 failed', ack })
  expect(await atAnna.next('alarm', ({ ring }) => ring === true)).not.toHaveProperty('reminder')
  await byOwner('remind', seq)
  expect(await atAnna.next('alarm', ({ reminder }) => reminder === true)).toMatchObject({ ring: true })
})

test('a member who has muted the channel is reachable for an alarm of any priority', async () => {
  const { node } = shared
  const [anna, ben] = [await node.newPerson(), await node.newPerson()]
  const channel = await node.newChannel([anna, ben])
  const atAnna = await node.connect(anna)
  atAnna.send({ t: 'prefer', channel, id: 'mute', notify: 'none' })
  await atAnna.next('ack', ({ id }) => id === 'mute')
  const { api } = node.owner
  expect((await api.alarms.unreachable.query({ channel, priority: 'normal' })).people).toMatchObject([
    { id: ben.id },
  ])
  const { seq } = await api.messages.post.mutate({ channel, text: 'Pump', ack: all, priority: 'normal' })
  const { recipients } = await api.alarms.recipients.query({ channel, seq })
  expect(recipients.find(({ personId }) => personId === anna.id)?.reachable).toBe('chat')
})

test('a site has the alarms of its channels, and queues acknowledgements during an outage', async () => {
  const core = shared.node
  const people = [await core.newPerson(), await core.newPerson(), await core.newPerson()] as const
  const channel = await core.newChannel(people)
  const post = async () =>
    (await people[0].api.messages.post.mutate({ channel, text: 'Muster', ack: all })).seq
  const byCara = await operator(core, people[2], channel)
  const copied = await post()
  await byCara('acknowledge', copied)
  // A new edge node, because the initial sync copies the alarms separately.
  const edge = await addEdge(core, { channels: [channel] })
  const [anna, ben] = [await edge.node.signIn(people[0].name), await edge.node.signIn(people[1].name)]
  const [byAnna, byBen] = [await operator(edge.node, anna, channel), await operator(edge.node, ben, channel)]
  const live = await post()
  await byBen('acknowledge', live)

  await cutLink(edge)
  expect((await ben.api.alarms.list.query()).alarms).toMatchObject([
    { seq: live, text: 'Muster', recipients: 3, acknowledged: 1, mine: 'acknowledged' },
    { seq: copied, acknowledged: 1, mine: 'waiting' },
  ])
  expect(await byBen('cancelAlarm', copied)).toMatchObject({ code: 'forbidden' })
  expect(await byBen('acknowledge', copied)).toMatchObject({ t: 'pending', kind: 'acknowledgement' })
  const queued = { from: anna.id, id: 'leak' }
  byAnna.client.send({ t: 'send', channel, id: queued.id, body: 'Gas leak', ack: any })
  await byBen.client.next('pending', ({ id }) => id === queued.id)
  expect(await byBen('acknowledge', 0, { queued })).toMatchObject({ t: 'pending' })
  const answered = async ({ api }: Person, target: { seq: number } | typeof queued) =>
    (await api.alarms.recipients.query({ channel, ...target })).recipients.filter((each) => each.acknowledged)
  for (const target of [queued, { seq: copied }])
    await eventually('the queued acknowledgement', async () =>
      (await answered(anna, target)).some(({ person }) => person === ben.name),
    )

  edge.line.repair()
  await byBen.client.next('pending', (frame) => frame.applied === true && frame.queued !== undefined)
  expect(await answered(people[0], queued)).toMatchObject([{ person: ben.name, site: edge.name }])
  expect(await answered(people[0], { seq: copied })).toMatchObject([
    { person: ben.name, site: edge.name },
    { person: people[2].name },
  ])
  await byAnna.client.ping()
  expect(byAnna.client.all('pending').filter(({ kind }) => kind !== 'text')).toEqual([])
})

test('a tab is reachable only while it says that it can sound, and the sender sees why it cannot', async () => {
  const { node } = shared
  const anna = await node.newPerson()
  const channel = await node.newChannel([anna])
  const { api } = node.owner
  const { seq } = await api.messages.post.mutate({ channel, text: 'Pump', ack: all })
  const reach = async () => {
    const [row] = (await api.alarms.recipients.query({ channel, seq })).recipients
    return [row.reachable, row.unreachableReason]
  }
  expect(await reach()).toEqual([null, 'not-connected'])
  const tab = await node.raw()
  tab.send({ t: 'auth', token: anna.token, probes: true })
  await tab.next('probe')
  expect(await reach()).toEqual([null, 'not-responding'])
  const after = async (state) => {
    tab.send({ t: 'sound', state }, { t: 'ping', id: state })
    await tab.next('pong', ({ id }) => id === state)
    return await reach()
  }
  expect(await after('blocked')).toEqual([null, 'sound-blocked'])
  expect((await api.alarms.unreachable.query({ channel })).total).toBe(1)
  expect(await after('ready')).toEqual(['chat', undefined])
  expect(await after('frozen')).toEqual([null, 'not-responding'])
  const program = await node.connect(anna)
  expect(await reach()).toEqual(['chat', undefined])
  program.send({ t: 'sound', state: 'ready' })
  expect(await program.next('error')).toMatchObject({ code: 'bad-request' })
})
