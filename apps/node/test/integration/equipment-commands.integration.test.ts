/** Staff teach a source from the command line, at the core and at a site. */
import { expect, test } from 'vitest'
import { cutLink } from '../edge-harness.ts'
import { eventually, ownerName, type TestNode } from '../harness.ts'
import { nextId } from '../raw-client.ts'
import { sharedFacility, uniqueName } from '../shared-facility.ts'
import { terminal } from '../terminal.ts'

const shared = sharedFacility()

/** A webhook in a new channel of the owner. */
async function webhook(...flags: string[]) {
  const { node } = shared
  const [name, channel] = [uniqueName('ups'), await node.newChannel([])]
  const run = await terminal(node, ownerName)
  const [{ url }] = await run.json('webhook', 'create', channel, '--name', name, ...flags)
  const send = async (body: string | object, to: TestNode = node) => {
    const isJson = typeof body === 'object'
    const answer = await to.http().call(new URL(url).pathname, {
      method: 'POST',
      headers: { 'content-type': isJson ? 'application/json' : 'text/plain' },
      body: isJson ? JSON.stringify(body) : body,
    })
    expect(answer.status).toBeLessThan(300)
    return JSON.parse(answer.body) as { seq: number }
  }
  const add = (...rule: string[]) => run.result('equipment', 'rule', 'add', name, ...rule)
  const ownRules = async () =>
    (await run.json('equipment', 'rule', 'list', name)).filter(({ origin }) => origin === 'source')
  return { node, name, channel, run, send, add, ownRules }
}

test('a source is added, changed and shown, and keeps its address to itself', async () => {
  const { node } = shared
  const [name, channel] = [uniqueName('panel'), await node.newChannel([])]
  const run = await terminal(node, ownerName)
  const place = ['--channels', channel, '--from', '192.0.2.7']
  expect(await run('equipment', 'add', name, ...place, '--log', '--expect-every=1h')).toContain(
    'does not ring yet',
  )
  expect((await run.result('equipment', 'add', uniqueName('panel'), ...place)).err).toContain(
    `${name} already uses 192.0.2.7`,
  )
  expect(await run('equipment', 'show', name)).toMatch(
    /Log: +yes.*Alarm rule: +none.*Heartbeat: +waiting, every 1h/s,
  )
  const changes = ['--no-log', '--encoding=latin1', '--no-heartbeat', '--require-ack=10m', '--from=192.0.2.8']
  const [changed] = await run.json('equipment', 'set', name, ...changes)
  expect(changed).toMatchObject({
    isLog: false,
    encoding: 'latin1',
    networks: ['192.0.2.8'],
    alarmRule: { ack: { withinMs: 600_000 } },
  })
  expect(changed).not.toHaveProperty('heartbeat')
})

test('rules are previewed, added, listed, applied, audited and removed', async () => {
  const { node, name, channel, run, send, add, ownRules } = await webhook(
    ...['--require-ack=10m', '--min-priority=high', '--keep-priority'],
  )
  await send('UPS on battery')
  await send({ text: 'Self-test \u001b[2Jpassed', kind: 'test' })
  const ring = ['--contains', 'on battery', '--do', 'ring', '--key', 'power', '--repeats']
  expect((await add(...ring, '--dry-run')).out).toMatch(
    /the same .*Self-test.*default: post +rule 1: ring \(key "power"\) +UPS on battery.*1 of 2 inputs/s,
  )
  expect(await ownRules()).toEqual([])
  expect(await add(...ring)).toMatchObject({ out: expect.stringMatching(/^Added rule 1 /), err: '' })
  await add('--contains', 'on line', '--do', 'clear', '--key', 'power')
  await add('--field', 'kind=test', '--do', 'ignore')
  await run('equipment', 'preset', 'add', name, 'uptime-kuma')
  expect(await run('equipment', 'rule', 'list', name)).toMatch(
    /rule 1 +ring +key "power", repeats +contains "on battery".*rule 3.*preset uptime-kuma 1.*alarm rule +ring +deadline 10m +severity high.*default/s,
  )

  await send('UPS on battery')
  await send({ text: 'Self-test passed', kind: 'test' })
  await send('UPS on line')
  expect(await run.json('alarms', channel, '--unacknowledged')).toMatchObject([
    { text: 'UPS on battery', state: 'cleared', priority: 'normal' },
  ])
  expect(await run.json('equipment', 'inputs', name)).toMatchObject([
    { text: 'UPS on line', outcome: 'clear', key: 'power', rule: { origin: 'source', position: 2 } },
    { outcome: 'ignore', fields: { kind: 'test' } },
    { outcome: 'ring' },
    { outcome: 'post' },
    { outcome: 'post', rule: { origin: 'default' } },
  ])
  for (const flags of [[], ['--details']])
    expect(await run('equipment', 'inputs', name, ...flags)).not.toContain('\u001b')

  const shadowed = ['--contains', 'UPS on battery', '--do', 'clear']
  expect((await add(...shadowed)).err).toMatch(/2 recent inputs .*--position 1.*has no --key/s)
  expect((await add(...shadowed, '--position=1')).err).not.toContain('earlier rule')
  expect(await run('equipment', 'rule', 'remove', name, '1')).toContain('UPS on battery')
  const { id } = (await node.owner.api.equipment.rules.query({ source: name })).source
  const events = await run.json('audit', 'search', '--action=token.rules-changed', `--target=${id}`)
  expect(events.slice(0, 4).map(({ detail }) => detail)).toEqual([
    {
      name,
      removedCount: 1,
      removed: [{ position: 1, when: { contains: ['UPS on battery'] }, do: 'clear' }],
    },
    { name, reordered: true },
    { name, addedCount: 1, added: [expect.objectContaining({ position: 4 })] },
    { name, presets: ['uptime-kuma'], previousPresets: [] },
  ])
  expect(await run.json('equipment', 'settings', name, '--keys-span-topics=off')).toMatchObject([
    { keysSpanTopics: false, presets: ['uptime-kuma'] },
  ])
})

test('wordings are reviewed, confirmed and withdrawn, and examples guard later changes', async () => {
  const { node, name, channel, run, send, add } = await webhook('--require-ack=10m', '--min-priority=high')
  const outcome = async (text: string) =>
    (await run.json('equipment', 'example', 'add', name, text, '--severity=high', '--dry-run'))[0].outcome
  for (const text of ['Weekly test of pump 3', 'Weekly test of pump 14', 'FIRE in the test room'])
    await send(text)
  await expect(add('--contains=test', '--do=post', '--example=Pump 3')).resolves.toMatchObject({
    err: expect.stringContaining('lacks a phrase'),
  })
  await add('--contains=test', '--do=post', '--example=Lamp test 2 passed')
  expect([await outcome('Lamp test 9 passed'), await outcome('Weekly test of pump 5')]).toEqual([
    'post',
    'ring',
  ])

  const review = await run.json('equipment', 'wording', 'review', name)
  expect(review).toMatchObject([
    { text: 'Weekly test of pump 14', count: 2, position: 1, action: 'post' },
    { text: 'FIRE in the test room', count: 1 },
  ])
  const [, id = ''] =
    /(\w{10}) +post \(rule 1\) +2 /.exec(await run('equipment', 'wording', 'review', name)) ?? []
  expect(await run('equipment', 'wording', 'confirm', name, id)).toContain('Confirmed 1 wording')
  expect(await run.json('equipment', 'wording', 'review', name)).toMatchObject([
    { text: 'FIRE in the test room' },
  ])
  await send({ text: 'Weekly test of pump 5', priority: 'high' })
  await send({ text: 'FIRE in the test room', priority: 'high' })
  expect(await run.json('alarms', channel)).toMatchObject([
    { text: expect.stringMatching(/^FIRE in the test room.*New wording/s) },
  ])
  const long = `Weekly test. ${'The filter was flushed as planned. '.repeat(9)}Close valve V2 NOW`
  await send({ text: long, priority: 'high' })
  expect(await run('equipment', 'wording', 'review', name)).toContain(long)
  await run('equipment', 'wording', 'withdraw', name, id)
  expect(await run.json('equipment', 'wording', 'list', name)).toMatchObject([
    { text: 'Lamp test 2 passed', position: 1 },
  ])

  await run('equipment', 'example', 'add', name, 'CODE BLUE', '--severity=high')
  const ignoring = ['equipment', 'rule', 'add', name, '--min-severity=high', '--do=ignore']
  await expect(run(...ignoring)).rejects.toThrow('"CODE BLUE" would change from ring (urgent) to ignore')
  expect((await node.owner.api.equipment.rules.query({ source: name })).rules).toHaveLength(1)
  await run(...ignoring, '--yes')
  await run('equipment', 'example', 'remove', name, '1')
  expect(await run.json('equipment', 'example', 'list', name)).toMatchObject([
    { text: 'CODE BLUE', outcome: 'ignore' },
  ])

  await add('--contains=calibrated', '--field=topic=oxy/events', '--do=ignore', '--example=Probe calibrated')
  await run('equipment', 'example', 'add', name, 'Probe calibrated', '--field=topic=oxy/faults')
  expect((await run.json('equipment', 'example', 'list', name)).slice(1)).toMatchObject([
    { fields: { topic: 'oxy/events' }, outcome: 'ignore' },
    { fields: { topic: 'oxy/faults' }, outcome: 'post' },
  ])
})

test('concurrent additions lose no rule, and an invalid rule changes nothing', async () => {
  const { name, run, add, ownRules } = await webhook()
  await Promise.all(['one', 'two'].map((word) => add('--contains', word, '--do', 'ring')))
  const rules = await ownRules()
  expect(rules.map(({ when }) => when.contains[0]).sort()).toEqual(['one', 'two'])
  const refused = (...rule: string[]) => expect(run('equipment', 'rule', 'add', name, ...rule)).rejects
  await refused('--contains', ' ', '--do', 'ring').toThrow('1 to 100 characters')
  await refused('--do', 'ignore').toThrow('Give --contains')
  await refused('--contains', 'x', '--do', 'post', '--latching').toThrow('Only a rule that rings')
  await refused('--contains', 'x', '--do', 'ring', '--key', '{host').toThrow('braces')
  await expect(run('equipment', 'preset', 'add', name, 'nothing')).rejects.toThrow('There is no preset')
  expect(await ownRules()).toEqual(rules)
})

test('an input is withheld from staff outside its channel, from those who join later, and after its deletion', async () => {
  const { node, name, channel, send } = await webhook()
  const operator = await node.newPerson({ role: 'operator' })
  const textsFor = async ({ api }: Pick<typeof operator, 'api'>) => {
    const { inputs, withheld } = await api.equipment.inputs.query({ source: name })
    return { texts: inputs.map(({ text }) => text), withheld }
  }
  await send('Bed 1 calls')
  const { seq } = await send('Bed 2 calls')
  expect(await textsFor(operator)).toEqual({ texts: [], withheld: 2 })
  await operator.api.channels.addMembers.mutate({ id: channel, members: [operator.id] })
  await send('Bed 3 calls')
  expect(await textsFor(operator)).toEqual({ texts: ['Bed 3 calls'], withheld: 2 })

  const client = await node.connect(node.owner)
  const id = nextId()
  client.send({ t: 'delete', channel, seq, id })
  await client.next('ack', (frame) => frame.id === id)
  expect(await textsFor(node.owner)).toEqual({ texts: ['Bed 3 calls', 'Bed 1 calls'], withheld: 1 })
})

test('a site applies the rules during an outage, and its inputs are listed there and at the core', async () => {
  const { node, name, channel, run, send, add } = await webhook()
  await add('--contains', 'on battery', '--do', 'ring')
  const edge = await shared.edge()
  const atSite = await terminal(edge.node, ownerName, '--no-device')
  await cutLink(edge)
  await send('UPS on battery', edge.node)
  expect(await atSite.json('alarms', channel)).toMatchObject([{ text: 'UPS on battery', seq: 0 }])
  expect(await atSite('equipment', 'rule', 'list', name)).toContain('contains "on battery"')
  expect(await atSite.result('equipment', 'inputs', name)).toMatchObject({
    out: expect.stringMatching(/rule 1 +ring +UPS on battery/),
    err: expect.stringContaining('did not answer'),
  })
  edge.line.repair()
  await eventually('the core has the input', async () => {
    const { inputs, missingNodes } = await node.owner.api.equipment.inputs.query({ source: name })
    return inputs.length > 0 && missingNodes.length === 0
  })
  expect(await run.json('equipment', 'inputs', name)).toMatchObject([{ node: 'pier', outcome: 'ring' }])
})
