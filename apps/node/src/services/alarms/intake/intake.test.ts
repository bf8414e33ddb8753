import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import { expect, test } from 'vitest'
import type { IntakeOptions } from './intake.ts'
import { address, TestFacility } from './intake-fixture.ts'

const numbered = (count: number) => Array.from({ length: count }, (_, n) => `state ${n}`)

test('only a repeat of the latest text and priority is dropped, for one minute', async () => {
  const facility = new TestFacility()
  const { send, dropped } = facility.start()
  for (const text of ['A', 'A', 'B', 'A']) expect(await send(text)).toBe(true)
  await send('A', { priority: 'urgent' })
  expect(facility.texts()).toEqual(['A', 'B', 'A', 'A'])
  expect(await Promise.all(['B', 'B', 'A', 'B'].map((text) => send(text)))).toEqual([true, true, true, true])
  expect(facility.texts().slice(4)).toEqual(['B', 'A', 'B'])
  expect(dropped('repeat')).toBe(2)
  facility.clock.advance(60_000)
  await send('B')
  expect(facility.texts()).toHaveLength(8)
})

test('a state returns across restarts, protocols and MQTT clients', async () => {
  const facility = new TestFacility()
  for (const text of ['A', 'B', 'A']) await facility.start().send(text)
  expect(facility.texts()).toEqual(['A', 'B', 'A'])
  const { send } = facility.start()
  await send('C', { protocol: 'snmp', device: '10.0.0.1' })
  await send('A')
  await send('D', { device: 'ups-2' })
  await send('A')
  for (const device of ['OPEN', 'CLOSED', 'OPEN']) await send(device, { protocol: 'mqtt', device })
  expect(facility.texts().slice(3)).toEqual(['C', 'A', 'D', 'A', 'OPEN', 'CLOSED', 'OPEN'])
})

test('a fault that returns just after a restart is posted, because its recovery left no message', async () => {
  for (const pauseMs of [1000, 20_000]) {
    const facility = new TestFacility()
    const before = facility.start()
    await before.send('Wind above 25 knots')
    await before.send('Wind is normal', { severity: 'low' })
    await before.intake.stop()
    facility.clock.advance(pauseMs)
    const after = facility.start()
    await after.intake.start()
    for (let n = 0; n < 2; n++) await after.send('Wind above 25 knots')
    expect(facility.texts()).toHaveLength(2)
  }
})

test('a state returns at a cluster node that has not applied the state in between', async () => {
  for (const hasFirst of [false, true]) {
    const facility = new TestFacility()
    const [first, second] = [facility.start({ no: 1 }), facility.start({ no: 2 })]
    await (hasFirst ? second : first).send('A')
    await first.send('B')
    expect(await second.send('A')).toBe(true)
    expect(await first.send('A')).toBe(true)
    expect(facility.texts()).toEqual(['A', 'B', 'A'])
  }
})

test('a burst that is sent to 2 cluster nodes is stored once, also when one of them is late', async () => {
  const burst = ['A', 'B', 'A', 'C', 'B', 'A']
  for (const isLate of [false, true]) {
    const facility = new TestFacility()
    const [first, second] = [facility.start({ no: 1 }), facility.start({ no: 2 })]
    const early = Promise.all(burst.map((text) => first.send(text)))
    if (isLate) await early
    await Promise.all([early, ...burst.map((text) => second.send(text))])
    expect(facility.texts()).toEqual(burst)
    await Promise.all(['B', 'A'].map((text) => second.send(text)))
    expect(facility.texts()).toEqual([...burst, 'B', 'A'])
  }
})

test('devices of one program are neither merged nor anonymous', async () => {
  const network = new TestFacility({ networks: ['10.0.1.0/24'] })
  const { send } = network.start()
  for (const from of ['10.0.1.7', '::ffff:10.0.1.8', '10.0.1.7']) await send('link down', { from })
  await send('sw-1 link up', { device: 'sw-1' })
  await send('link up', { device: 'sw-2' })
  expect(network.texts()).toEqual([
    '[10.0.1.7] link down',
    '[10.0.1.8] link down',
    '[10.0.1.7] sw-1 link up',
    '[10.0.1.7 sw-2] link up',
  ])
  const relay = new TestFacility({ networks: [`${address}/32`] })
  const node = relay.start()
  for (const device of ['a@site', 'b@site', 'a@site']) await node.send('hot', { protocol: 'smtp', device })
  expect(relay.texts()).toEqual(['hot', '[b@site] hot'])
})

test('an alarm reaches each channel once, and is refused with an alert if it has none', async () => {
  const facility = new TestFacility({ channels: ['pumps', 'gates'] })
  const { send, dropped, drained, raised } = facility.start()
  facility.check = ({ channel }) => {
    if (channel === 'gates') throw new HoldfastError('disk-full', 'The disk is full.')
  }
  expect(await send('hot')).toBe(true)
  facility.clock.advance(300_000)
  facility.check = () => {}
  await drained()
  expect([facility.texts('pumps'), facility.texts('gates')]).toEqual([
    ['hot'],
    [expect.stringMatching(/^hot/)],
  ])
  expect(await send(' \0\n')).toBe(false)
  const archive = () =>
    Object.assign(facility.channels.findLast((each) => !each.archivedAt) ?? {}, { archivedAt: 1 })
  archive()
  expect(await send('cool')).toBe(true)
  archive()
  expect(await send('cold')).toBe(false)
  expect([dropped('not-stored'), dropped('empty')]).toEqual([1, 1])
  expect(await raised()).toMatch(/^alert input-dropped:ups .*archived/)
})

test('line breaks are kept, and a text is truncated only above the limit of a message', async () => {
  const facility = new TestFacility()
  const { send, dropped } = facility.start()
  const full = 'ü'.repeat(limits.bodyBytes / 2)
  for (const text of ['a\r\nb\rc\td\u001b\0e\n', full, `${full}😀`]) await send(text)
  const [short, whole, cut = ''] = facility.texts()
  expect([short, whole]).toEqual(['a\nb\nc\td e', full])
  expect(cut).toMatch(/^ü{16000,}\n\[Truncated: a message holds 32 KB\.\]$/)
  expect(Buffer.byteLength(cut)).toBeLessThanOrEqual(limits.bodyBytes)
  expect(dropped('truncated')).toBe(1)
})

test('a refused attachment gets a note, and the text does not wait for the scanner', async () => {
  let failures = 3
  const facility = new TestFacility()
  const begin: NonNullable<IntakeOptions['uploads']>['begin'] = async ({ name, size }) => {
    if (name === 'a.exe') throw new HoldfastError('forbidden', 'Not this type.')
    if (name === 'unscanned' && failures-- > 0)
      throw new HoldfastError('busy', 'The scanner does not answer.')
    return { id: name, size, offset: size, expiresAt: 0 }
  }
  const { send, dropped, drained } = facility.start({ uploads: { begin } })
  const mail = (names: string[], content = 'x', text = 'Motion') =>
    send(text, { files: names.map((name) => ({ name, type: 'a/b', content: Buffer.from(content) })) })
  const last = () => [facility.log.at(-1)?.text, facility.log.at(-1)?.files]
  for (const content of ['1', '1', '2']) await mail(['a.jpg'], content)
  expect(facility.log).toHaveLength(2)
  expect(await mail(['unscanned'])).toBe(true)
  expect(last()).toEqual(['Motion\n[The attachments follow in a separate message.]', undefined])
  await drained()
  expect(last()).toEqual(['Attachments of: Motion …', ['unscanned']])
  await mail(['a.exe', 'a.jpg'])
  expect(last()).toEqual(['Motion\n[Attachment a.exe was not stored. Not this type.]', ['a.jpg']])
  await mail(numbered(21), 'x', 'x'.repeat(40_000))
  expect(last()).toEqual([
    expect.stringMatching(/KB\.\]\n\[2 of 21 attachments were not stored\. A message holds 20 files\.\]$/),
    [...numbered(19), 'full-text.txt'],
  ])
  facility.check = ({ files }) => {
    if (files) throw new HoldfastError('too-many', 'Over quota.')
  }
  expect(await mail(['b.jpg'])).toBe(true)
  expect(last()).toEqual(['Motion\n[The attachments were not stored. Over quota.]', undefined])
  expect(dropped('attachment')).toBe(3)
})

test('the log names a sender at once and then sums up its drops', async () => {
  const { intake, logged, dropped } = new TestFacility().start()
  const mqtt = intake.forProtocol('mqtt')
  for (let n = 0; n < 5; n++) expect(mqtt.knows('::ffff:10.9.9.9')).toBe(false)
  const line = { address: '10.9.9.9', protocol: 'mqtt', reason: 'unknown-sender' }
  expect(logged).toMatchObject([{ ...line, count: 1 }])
  for (let n = 0; n < 1200; n++) mqtt.knows(`10.8.${n >> 8}.${n & 255}`)
  await intake.stop()
  expect(logged).toContainEqual(expect.objectContaining({ ...line, count: 4 }))
  expect(logged.length).toBeLessThan(1010)
  expect(logged.reduce((sum, { count }) => sum + Number(count), 0)).toBe(1205)
  expect([dropped('unknown-sender', 'mqtt'), dropped('malformed', 'mqtt')]).toEqual([1205, 0])
})

test('input from an unassigned address is a warning until a program has it, or for 24 hours', async () => {
  const facility = new TestFacility()
  const { intake, send, raised } = facility.start()
  for (const from of ['10.0.1.8', '10.0.1.9', '10.0.1.8']) await send('Battery empty', { from })
  expect(await raised()).toMatch(/^warning input-unknown-sender Input from 10.0.1.8, 10.0.1.9 was dropped/)
  expect(await raised()).toContain('input-unknown-sender:10.0.1.9 Input from 10.0.1.9 was')
  facility.program.networks = ['10.0.1.8']
  intake.committed.person(['p_1'])
  expect(await raised()).toContain('Input from 10.0.1.9 was')
  for (let n = 0; n < 100; n++) await send('Scan', { from: `10.9.0.${n}` })
  expect(await raised()).toContain('10.9.0.18 and possibly others was')
  expect((await raised()).split('\n')).toHaveLength(7)
  facility.clock.advance(24 * 3_600_000)
  expect(await raised()).toBe('')
})

test('stopping stores the alarms that wait', async () => {
  const facility = new TestFacility()
  const { send, intake } = facility.start()
  for (const text of numbered(5)) void send(text)
  await intake.stop()
  expect(facility.texts()).toEqual(numbered(5))
})

test('an alarm goes into the channels that the device names, and into all where it names none', async () => {
  const facility = new TestFacility({ channels: ['pumps', 'gates'] })
  const { send } = facility.start()
  const channels = async (...to: string[]) => {
    const before = facility.log.length
    await send(`hot ${before}`, { to })
    return facility.log.slice(before).map(({ channel }) => channel)
  }
  expect(await channels('Pumps')).toEqual(['pumps'])
  expect(await channels('gates', 'elsewhere')).toEqual(['gates'])
  expect(await channels('elsewhere')).toEqual(['pumps', 'gates'])
  expect(await channels('pumps', 'gates')).toEqual(['pumps', 'gates'])
})
