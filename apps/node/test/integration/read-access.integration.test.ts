/** Roles without the chat and hidden history, on the paths that deliver messages. */
import { expect, test } from 'vitest'
import { cutLink } from '../edge-harness.ts'
import { eventually } from '../harness.ts'
import { Phone } from '../pager-client.ts'
import { nextId } from '../raw-client.ts'
import { changeSettings, sharedFacility } from '../shared-facility.ts'

const shared = sharedFacility()

async function setUp() {
  const core = shared.node
  await changeSettings(core, { deviceApproval: 'auto' })
  const [anna, ben] = [await core.newPerson(), await core.newPerson()]
  const channel = await core.newChannel([anna, ben])
  const { api } = core.owner
  const alerts = async () =>
    JSON.stringify(
      (await api.alerts.list.query()).alerts.filter(({ code }) => code.split(':')[1] === channel),
    )
  return { core, api, anna, ben, channel, alerts }
}

const ack = { withinMs: 1000, from: 'any' } as const

test.each(['auditor', 'installer'] as const)(
  'the role %s stops pagers, roll calls and escalations',
  async (role) => {
    const { core, api, anna, ben, channel, alerts } = await setUp()
    const phone = new Phone(core, await anna.api.pagers.add.mutate({ name: 'Phone' }))
    const stream = await phone.stream()
    await api.alarmPolicy.set.mutate({ channel, steps: [{ people: [anna.id] }] })
    await api.messages.post.mutate({
      channel,
      text: 'Gas',
      priority: 'urgent',
      ack: { ...ack, withinMs: 600_000 },
    })
    const page = await stream.until('Gas')

    await api.people.setRole.mutate({ id: anna.id, role })
    await eventually('the end of the stream', () => stream.isClosed)
    await expect(phone.poll()).rejects.toThrow('cannot read messages')
    expect((await phone.press(page)).status).toBe(401)
    const rollCall = { withinMs: 600_000, from: 'all', rollCall: true } as const
    const { seq } = await api.messages.post.mutate({ channel, text: 'Muster', ack: rollCall })
    expect((await api.alarms.recipients.query({ channel, seq })).recipients).toMatchObject([
      { person: ben.name },
    ])
    await expect.poll(alerts).toContain('escalation-empty')
  },
)

test('an edit of a hidden message has no content, live, in pages and at an edge node', async () => {
  const { core, anna, ben, channel } = await setUp()
  const operator = await core.newPerson({ role: 'operator' })
  const { seq } = await anna.api.messages.post.mutate({ channel, text: 'secret 1' })
  await operator.api.channels.addMembers.mutate({ id: channel, members: [operator.id] })
  const edge = await shared.edge()
  const connect = async (person: typeof anna) => [await core.connect(person), await edge.node.connect(person)]
  const [operators, members, author] = [
    await connect(operator),
    await connect(ben),
    await edge.node.connect(anna),
  ]
  const isEdit = ({ kind }: { kind: string }) => kind === 'edit'

  author.send({ t: 'edit', channel, id: nextId(), seq, body: `secret 2 @${operator.name}` })
  for (const client of members)
    expect((await client.next('entry', isEdit)).body).toBe(`secret 2 @${operator.name}`)
  for (const client of operators) {
    expect(await client.next('entry', isEdit)).toMatchObject({ target: seq, body: '' })
    const { entries } = await client.history(channel)
    expect(entries.filter(isEdit)).toHaveLength(1)
    expect(JSON.stringify(entries)).not.toMatch(/secret|mentions/)
  }
  expect((await operator.api.messages.search.query({ text: 'secret' })).hits).toEqual([])
  expect((await operator.api.messages.mentions.query({})).mentions).toEqual([])

  await cutLink(edge)
  author.send({ t: 'edit', channel, id: nextId(), seq, body: 'secret 3' })
  expect((await members[1]!.next('pending')).body).toBe('secret 3')
  for (const client of [operators[1]!, await edge.node.connect(operator)])
    expect((await client.next('pending')).body).toBe('')
})

test('an operator’s escalation step is announced, and carries only alarms that the operator may read', async () => {
  const { core, api, anna, ben, channel, alerts } = await setUp()
  const operator = await core.newPerson({ role: 'operator' })
  const outsider = await core.newPerson()
  const raise = (text: string) => anna.api.messages.post.mutate({ channel, text, ack })
  const escalated = async () =>
    (await outsider.api.alarms.list.query()).alarms.map(({ text }) => text.split('\n')[0])
  const reader = await core.connect(ben)
  const notices = async () =>
    (await reader.history(channel)).entries.filter(({ kind }) => kind === 'notice').map(({ body }) => body)

  await raise('Earlier')
  await operator.api.channels.addMembers.mutate({ id: channel, members: [operator.id] })
  await operator.api.channels.setMemberRole.mutate({ id: channel, person: operator.id, role: 'manager' })
  const steps = [{ people: [operator.id, outsider.id, ben.id] }]
  await operator.api.alarmPolicy.set.mutate({ channel, steps })
  expect(await notices()).toEqual([
    'Joined by the role Operator; reads from here on.',
    'By the role Operator: became a manager of this channel.',
    expect.stringMatching(new RegExp(`outside this channel: ${outsider.name}\\.`, 'i')),
  ])
  await raise('Later')
  await expect.poll(escalated).toEqual(['Later'])

  await api.channels.removeMembers.mutate({ id: channel, members: [operator.id] })
  await raise('Afterwards')
  await expect.poll(alerts).toContain('can no longer read the channel')
  await expect.poll(alerts).toContain('3 are unanswered')
  expect(await escalated()).toEqual(['Later'])
  expect((await api.alarmPolicy.get.query({ channel })).steps[0]?.targets[1]?.problem).toBe('author-left')

  await api.alarmPolicy.set.mutate({ channel, steps })
  await expect.poll(escalated).toContain('Afterwards')
  await api.channels.removeMembers.mutate({ id: channel, members: [ben.id] })
  await api.people.erase.mutate({ id: outsider.id })
  const { entries } = await (await core.connect(anna)).history(channel)
  expect(
    entries
      .filter(({ kind, body }) => kind === 'notice' && body.includes('escalate'))
      .map(({ body }) => /: (.*?)\./.exec(body)?.[1]?.toLowerCase()),
  ).toEqual(['erased person', `${operator.name}, erased person`, ben.name])
})
