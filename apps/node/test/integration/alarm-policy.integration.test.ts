/** Escalation steps and alarm templates: the command line, permissions, and replication to an edge node. */
import { join } from 'node:path'
import Database from 'better-sqlite3'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { cutLink, startEdge } from '../edge-harness.ts'
import { eventually, type Person, startNode, type TestNode } from '../harness.ts'
import { terminal } from '../terminal.ts'

let node: TestNode
let manager: Person
let anna: Person

beforeAll(async () => {
  node = await startNode()
  manager = await node.newPerson({ name: 'mara' })
  anna = await node.newPerson({ name: 'anna' })
})
afterAll(() => node?.[Symbol.asyncDispose]())

async function newChannel(name: string, members: Person[], kind: 'group' | 'announcement' = 'group') {
  const ids = members.map(({ id }) => id)
  return (await node.owner.api.channels.create.mutate({ name, kind, members: ids })).id
}

async function managedChannel(name: string): Promise<string> {
  const id = await newChannel(name, [manager, anna])
  await node.owner.api.channels.setMemberRole.mutate({ id, person: manager.id, role: 'manager' })
  return id
}

const fire = { name: 'Fire', text: 'Fire at the pier', ack: { withinMs: 60_000, from: 'any' } } as const

test('a manager sets steps and templates at the command line, and sees unreachable targets', async () => {
  const { api } = node.owner
  const pumps = await managedChannel('pumps')
  const supervisors = await newChannel('supervisors', [manager])
  const bo = await node.newPerson({ name: 'bo' })
  const run = await terminal(node, 'mara')
  const escalation = ['channel', 'escalation', 'pumps']
  expect(await run.json(...escalation, '--step', '@anna,@bo', '--step', '10m:supervisors')).toMatchObject([
    { step: 1, afterMs: 0, targets: [{ name: 'anna', problem: null }, { name: 'bo' }] },
    { step: 2, afterMs: 600_000, targets: [{ kind: 'channel', name: 'supervisors', problem: null }] },
  ])
  expect(await api.tokens.list.query()).toMatchObject([
    { name: 'holdfast-alarms', can: ['post'], networks: [], tokens: [] },
  ])
  const { rows } = await anna.api.channels.list.query()
  expect(rows).toContainEqual(expect.objectContaining({ kind: 'direct', title: 'Holdfast alarms' }))
  await expect(run(...escalation, '--step', '5m:@anna')).rejects.toThrow('takes no delay')
  await expect(run(...escalation, '--step', '@holdfast-alarms')).rejects.toThrow('is a program')
  await expect(run(...escalation, ...Array(4).fill('--step=@anna'))).rejects.toThrow('at most 3')

  await api.people.suspend.mutate({ id: bo.id })
  await api.channels.removeMembers.mutate({ id: supervisors, members: ['holdfast-alarms'] })
  expect(await run(...escalation)).toMatch(/@bo \(unreachable: suspended\).*10m after step 1.*may not post/s)
  await run(...escalation, '--step', '@bo', '--step', 'supervisors')
  expect(await run(...escalation)).toMatch(/5m after step 1 +supervisors\n/)
  await api.channels.archive.mutate({ id: supervisors })
  expect(await run(...escalation)).toContain('supervisors (unreachable: archived)')

  const template = (verb: string, ...args: string[]) =>
    run.json('channel', 'template', verb, 'pumps', ...args)
  await template('add', 'Roll call', 'Go to the assembly point', '--require-ack', '3m')
  await expect(template('add', 'roll call', 'Again')).rejects.toThrow('already has a template')
  expect(await run(...escalation, '--clear')).toContain('no escalation steps')
  const rollCall = { name: 'Roll call', ack: { withinMs: 180_000, from: 'all' }, priority: 'urgent' }
  expect(await template('list')).toMatchObject([rollCall])
  expect((await anna.api.alarmPolicy.templates.query()).templates).toMatchObject([
    { ...rollCall, channel: pumps, channelName: 'pumps', recipients: 2 },
  ])
  await template('remove', 'Roll call')
  expect(await template('list')).toEqual([])
  await eventually('the changes are audited', async () => {
    const text = JSON.stringify(await api.audit.search.query({}))
    return text.includes('channel.escalation-changed') && text.includes('channel.templates-changed')
  })
})

test('a manager can neither target nor learn about a channel in which they may not post', async () => {
  const channel = await managedChannel('cranes')
  const board = await newChannel('board', [])
  await newChannel('news', [manager], 'announcement')
  const { get, set } = manager.api.alarmPolicy
  const escalateTo = (...channels: string[]) => set.mutate({ channel, steps: [{ channels }] })
  for (const name of ['board', 'nowhere', board])
    await expect(escalateTo(name)).rejects.toThrow(`There is no channel ${name}, or you are not in it.`)
  await expect(escalateTo('news')).rejects.toThrow('you may not post in it')
  await expect(anna.api.alarmPolicy.get.query({ channel })).rejects.toThrow('Only a manager')
  await expect(anna.api.alarmPolicy.set.mutate({ channel, steps: [] })).rejects.toThrow('Only a manager')
  const operator = await node.newPerson({ role: 'operator' })
  await expect(operator.api.alarmPolicy.set.mutate({ channel, steps: [] })).rejects.toThrow('not in it')

  // Another manager's target stays anonymous, and survives an edit.
  const { version } = await node.owner.api.alarmPolicy.set.mutate({
    channel,
    steps: [{ channels: ['board', 'news'] }],
  })
  expect((await get.query({ channel })).steps[0]?.targets).toMatchObject([
    { id: board, name: null, displayName: null },
    { name: 'news', problem: null },
  ])
  expect((await escalateTo(board, 'cranes')).steps[0]?.targets).toHaveLength(2)
  await expect(set.mutate({ channel, version, steps: [] })).rejects.toThrow('Someone else changed')

  await node.owner.api.alarmPolicy.set.mutate({ channel: 'news', templates: [fire] })
  expect((await manager.api.alarmPolicy.templates.query()).templates).toEqual([])
})

test('an edge node gets the policies of its channels only, and uses them during an outage', async () => {
  const { api } = node.owner
  const { id: group } = await api.groups.create.mutate({ name: 'crew', members: [anna.id] })
  const [pier, office, later] = [
    await managedChannel('pier'),
    await newChannel('office', []),
    await newChannel('later', []),
  ]
  for (const channel of [office, later]) await api.alarmPolicy.set.mutate({ channel, templates: [fire] })
  await using edge = await startEdge(node, { groups: [group] })
  const atSite = await edge.node.signIn('anna')
  const sender = await edge.node.connect(await edge.node.signIn('mara'))
  await api.alarmPolicy.set.mutate({ channel: pier, templates: [fire], steps: [{ people: ['anna'] }] })
  await api.channels.addMembers.mutate({ id: later, members: [anna.id] })

  using db = disposable(new Database(join(edge.node.dataDir, 'cluster.db'), { readonly: true }))
  const keys = () => db.prepare('SELECT key FROM setting').pluck().all()
  await eventually('the site has both policies', async () =>
    [pier, later].every((id) => keys().includes(`alarms.policy.${id}`)),
  )
  expect(keys()).toContain('alarms.sender')
  expect(keys()).not.toContain(`alarms.policy.${office}`)

  await cutLink(edge)
  await eventually('the site lists the templates', async () => {
    const listed = await atSite.api.alarmPolicy.templates.query().catch(() => null)
    return listed?.templates.map(({ channelName }) => channelName).join() === 'later,pier'
  })

  // The program has no token, and the core still accepts its queued message.
  const recipient = await edge.node.connect(atSite)
  const ack = { withinMs: 1000, from: 'any' }
  sender.send({ t: 'send', channel: pier, id: 'fire', body: fire.text, ack })
  const { channel } = await recipient.next('pending', (frame) => frame.channel !== pier)
  edge.line.repair()
  await eventually('the core stores the escalation', async () => {
    const { entries } = await anna.api.messages.page.query({ channel })
    return entries.some(({ body }) => body.includes(fire.text))
  })
})

const disposable = (db: Database.Database) => Object.assign(db, { [Symbol.dispose]: () => void db.close() })
