import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { expect, test } from 'vitest'
import { messageKey } from '../../../state/keys.ts'
import { hashOf } from './alarm.ts'
import { historyLimits } from './history/entry.ts'
import { address, TestFacility } from './intake-fixture.ts'
import { alarmOfMessage } from './mqtt-payload.ts'
import { frameReceiver } from './syslog.ts'

type Node = ReturnType<TestFacility['start']>
const ack = { withinMs: 60_000, from: 'any' }

function withRule() {
  const facility = new TestFacility()
  facility.rule = { ack, minPriority: 'normal' }
  return { facility, keys: () => facility.log.map(({ alarmKey }) => alarmKey?.replaceAll('\n', '|')) }
}

const publish = ({ intake }: Node, payload: object, topic = 'pump') =>
  intake.forProtocol('mqtt').take(alarmOfMessage(topic, Buffer.from(JSON.stringify(payload))), address)

async function syslog({ intake, drained }: Node, ...lines: string[]) {
  const receive = frameReceiver(intake.forProtocol('syslog'), address)
  for (const line of lines) receive({ bytes: Buffer.from(line), isTruncated: false })
  await drained()
}
const [tripped, running] = [
  '<10>1 - panel plc - - - Pump 1 tripped',
  '<13>1 - panel plc - - - Pump 1 running',
]

test("a key is readable, and includes the topic unless the source's keys span topics", async () => {
  const { facility, keys } = withRule()
  const node = facility.start()
  await syslog(node, tripped)
  for (const payload of [{ text: 'hot' }, { text: 'cool', clear: true }, { text: 'hot', key: 'p3' }])
    await publish(node, payload)
  facility.source.keysSpanTopics = true
  await publish(node, { text: 'dry', key: 'p3' })
  expect(keys()).toEqual([
    `${address} panel|panel plc: Pump 1 tripped`,
    `pump|${address}|pump: hot`,
    `pump|${address}`,
    `p3|pump|${address}`,
    `p3|${address}`,
  ])
  expect(facility.log.map(({ fault }) => fault?.event)).toEqual([true, true, undefined, undefined, undefined])
})

test('an alarm of 0.4.0 keeps its key until its all-clear', async () => {
  const { facility, keys } = withRule()
  const stored = {
    channel: 'pumps',
    id: 'm',
    text: 'hot',
    ack,
    alarmKey: hashOf(['mqtt', address, '', 'p3']),
  }
  facility.log.push({ ...stored, key: messageKey(1, 1), at: facility.clock.now(), aheadMs: 0 })
  const node = facility.start()
  for (const more of [{}, { clear: true }, {}]) await publish(node, { text: 'hotter', key: 'p3', ...more })
  expect(keys()).toEqual([...Array(3).fill(hashOf(['mqtt', address, '', 'p3'])), `p3|pump|${address}`])
})

test('the spool of 0.4.0 is posted whole', async () => {
  const { facility } = withRule()
  const { intake, path, drained, raised } = facility.start()
  const alarm = {
    ...{
      id: 'm_1',
      no: 1,
      at: facility.clock.now(),
      programId: 'p_1',
      address,
      protocol: 'snmp',
      device: '',
      to: [],
    },
    ...{
      text: 'link down',
      priority: 'normal',
      fingerprint: 'f',
      key: 'hash',
      kind: 'condition',
      subject: 's',
    },
    ...{ run: 'periodic', storedIn: [] },
  }
  mkdirSync(join(path, 'spool'), { recursive: true })
  const line = [
    ['alarm', 'm_1', alarm],
    ['timer', 'k', { at: 1 }],
    ['posted', 'k', []],
  ]
  writeFileSync(join(path, 'spool/alarms.jsonl'), `${JSON.stringify(line)}\n`)
  await intake.start()
  await drained()
  expect(facility.log).toMatchObject([{ text: 'link down', priority: 'urgent', alarmKey: 'hash', ack }])
  expect(await raised()).toBe('')
})

test.each([false, true])('a repeat is dropped only while it would be counted (edge: %s)', async (isEdge) => {
  const { facility } = withRule()
  const node = facility.start({ isEdge })
  const storedAfter = async (...lines: string[]) => {
    for (const line of lines) await syslog(node, line)
    return facility.log.length
  }
  expect(await storedAfter(tripped, tripped)).toBe(1)
  facility.taken = 1
  expect(await storedAfter(tripped, tripped)).toBe(2)
  facility.source.isLog = true
  expect(await storedAfter(running, tripped)).toBe(3)
  facility.source.rules = [{ when: {}, do: 'ring', repeats: true }]
  facility.taken = 3
  expect(await storedAfter(tripped)).toBe(3)
})

test('the first report of a taken fault after a restart is no repeat', async () => {
  const { facility } = withRule()
  facility.source.rules = [{ when: {}, do: 'ring', key: 'pump', repeats: true }]
  const first = facility.start()
  await syslog(first, tripped)
  facility.taken = 1
  await first.intake.stop()
  facility.clock.advance(10_000)
  const second = facility.start()
  for (const line of [tripped, tripped.replace('1 tripped', '1 stalled')]) await syslog(second, line)
  expect(facility.log.map(({ fault }) => fault.begins)).toEqual([undefined, true, undefined])
})

test('the time in the spool counts towards a delay, unless the fault cleared in time', async () => {
  const { facility } = withRule()
  facility.source.rules = [
    { when: { contains: ['tripped'] }, do: 'ring', key: '{before}', delayMs: 60_000 },
    { when: { contains: ['running'] }, do: 'clear', key: '{before}' },
  ]
  const node = facility.start({ sleepsTakeTime: false })
  facility.isolated.add(1)
  const steps = [
    ['A tripped', 10],
    ['A running', 0],
    ['B tripped', 70],
    ['B running', 0],
    ['C tripped', 40],
    ['D tripped', 20],
  ]
  for (const [text, waitS] of steps) {
    await node.send(text, { protocol: 'syslog' })
    facility.clock.advance(waitS * 1000)
  }
  facility.isolated.delete(1)
  facility.clock.advance(1000)
  await node.drained()
  const delays = facility.log.filter(({ ack }) => ack).map(({ fault }) => fault.delayMs)
  expect(delays).toEqual([60_000, undefined, undefined, 39_000])
})

test('rules ring and clear below warning, and every input is logged', async () => {
  const facility = new TestFacility()
  const rule = (words: string, action: string) => ({
    when: { contains: [words] },
    do: action,
    key: '{before}',
  })
  facility.source.rules = [
    rule('on battery', 'ring'),
    rule('on line power', 'clear'),
    rule('Pump 1 tripped', 'ignore'),
  ]
  const node = facility.start()
  const nut = (text: string) => `<29>Jan  2 19:10:00 nas-1 upsmon[811]: UPS rack ${text}`
  await syslog(node, nut('on battery'), nut('on line power'), tripped, running)
  const alarmKey = `UPS rack\nnas-1 upsmon\n${address} nas-1`
  expect(facility.log).toMatchObject([
    { alarmKey, priority: 'normal', ack: { withinMs: 300_000 } },
    { alarmKey, allClear: true },
  ])
  expect(node.intake.inputs.of('p_1').map(({ outcome }) => [outcome.outcome, outcome.rule.position])).toEqual(
    [
      ['ring', 1],
      ['clear', 2],
      ['ignore', 3],
      ['ignore', undefined],
    ],
  )
})

test.for([
  ['nas-1 plc', `nas-1 plc: pump 3\n${address} nas-1`],
  ['panel plc', `panel plc: pump 3\n${address}`],
])('an alarm of %s whose stored key has the envelope is still cleared', async ([envelope, alarmKey]) => {
  const facility = new TestFacility()
  facility.source.rules = [{ when: { contains: ['running'] }, do: 'clear', key: '{before}' }]
  facility.confirmsAll = true
  const stored = { channel: 'pumps', text: `${envelope}: Pump 3 tripped`, alarmKey }
  facility.log.push({ ...stored, id: 'm0', key: 2 ** 32 + 1, at: 0, aheadMs: 0 })
  await syslog(facility.start(), `<29>Jan  2 19:10:00 ${envelope}: Pump 3 running`)
  expect(facility.log.at(-1)).toMatchObject({ alarmKey, allClear: true })
})

test('a late all-clear does not close a newer fault that another node has stored', async () => {
  const { facility } = withRule()
  const [first, second] = [facility.start({ no: 1 }), facility.start({ no: 2 })]
  facility.isolated.add(2)
  await publish(second, { text: 'hot', key: 'p4' })
  for (const key of ['p3', 'p4']) await publish(second, { text: 'cool', key, clear: true })
  await publish(first, { text: 'hot', key: 'p3' })
  facility.isolated.clear()
  await second.drained()
  expect(facility.log.map(({ allClear }) => allClear)).toEqual([undefined, undefined, undefined, true])
})

const request = (node: Node, facility: TestFacility, report: object, more: object = {}) =>
  node.intake.submitter.submit(
    { protocol: 'webhook', channel: 'pumps', report: { priority: 'normal', ...report }, ...more },
    facility.program,
  )

test.each([
  ['open open', 'open'],
  ['open+open', 'open'],
  ['open restart open', 'open'],
  ['open closed open open', 'open closed open'],
  ['open restart closed open', 'open closed open'],
  ['open wait open open', 'open open'],
  ['open wait restart open+open open', 'open open'],
])('the requests "%s" with 1 id in their body store "%s"', async (steps, stored) => {
  const facility = new TestFacility()
  let node = facility.start()
  for (const step of steps.split(' ')) {
    if (step === 'wait') facility.clock.advance(historyLimits.retryMs)
    else if (step === 'restart') node = facility.start()
    else
      await Promise.all(
        step.split('+').map((text) => request(node, facility, { text }, { sourceId: 'door' })),
      )
  }
  expect(facility.texts().join(' ')).toBe(stored)
})

test("a message's id makes only the same alarm a duplicate", async () => {
  const facility = new TestFacility()
  const node = facility.start()
  const post = (text: string, more = {}) => request(node, facility, { text, ...more }, { id: 'gas-7' })
  for (const text of ['Battery low', 'Battery low', 'Methane', 'Methane']) await post(text, { ack })
  await post('No alarm')
  expect(facility.texts()).toEqual(['Battery low', 'Methane'])
})

/** `F2`: a fault to node 2, `C2` its all-clear, `U2` an urgent message and `M2` an ordinary one. `-2` isolates the node, and `+2` reconnects it. */
test.each([
  ['a sender that does not retry', '-2 F2 U2 M2 60 +2', 'FU'],
  ['retries during the outage', '-2 F2 U2 F2 U2 60 +2', 'FU'],
  ['a retry after the outage', '-2 F2 U2 60 +2 F2 U1', 'FU'],
  ['a retry at another node', '-2 F2 F1 10 C1 60 +2', 'FC'],
  ['2 nodes that both refuse', '-12 F1 F2 60 +1 +2', 'F'],
  ['a fault that returns', '-2 F2 10 C2 10 F2 60 +2', 'FCF'],
  ['a return at another node', '-12 F1 10 C1 10 F2 60 +1 +2', 'FCF'],
  ['an all-clear before a newer fault', '-2 C2 10 F1 60 +2', 'Fc'],
  ['an alarm after its retry', '-2 F2 60 +2 F2 C2 F2', 'FCF'],
])('a refused alarm is stored once after %s', async (_, steps, expected) => {
  const facility = new TestFacility()
  const nodes = [1, 2].map((no) => facility.start({ no, sleepsTakeTime: false }))
  const reports = {
    F: { ack, key: 'p3' },
    C: { isClear: true, key: 'p3' },
    U: { priority: 'urgent' },
    M: {},
  }
  for (const step of steps.split(' ')) {
    const [action, ...targets] = step
    if (/\d/.test(action)) facility.clock.advance(Number(step) * 1000)
    for (const no of /\d/.test(action) ? [] : targets.map(Number)) {
      const node = nodes[no - 1]
      if (action === '-') facility.isolated.add(no)
      else if (action === '+') {
        facility.isolated.delete(no)
        facility.clock.advance(1000)
        await node.drained()
      } else {
        if (!facility.isolated.has(no)) node.catchUp()
        const answer = request(
          node,
          facility,
          { text: action, ...reports[action] },
          { asksToClear: action === 'C' },
        )
        if (facility.isolated.has(no)) await expect(answer).rejects.toThrow(HoldfastError)
        else await answer
      }
    }
  }
  expect(
    facility.log.map(({ text, allClear }) => (text[0] === 'C' && !allClear ? 'c' : text[0])).join(''),
  ).toBe(expected)
})

test('a retry is not stored again behind the newer report that followed it', async () => {
  const facility = new TestFacility()
  const node = facility.start({ sleepsTakeTime: false })
  const report = (text) => request(node, facility, { text, ack, key: 'unit-1' })
  facility.isolated.add(1)
  await expect(report('Pump A failed')).rejects.toThrow(HoldfastError)
  facility.isolated.clear()
  facility.clock.advance(1000)
  await node.drained()
  const stall = Promise.withResolvers<void>()
  facility.stall = stall.promise
  const requests = [report('Pump A failed'), report('Pump B failed')]
  await new Promise(setImmediate)
  stall.resolve()
  await Promise.all(requests)
  expect(facility.texts()).toEqual(['Pump A failed', 'Pump B failed'])
})

test('an alarm whose attempt timed out after its commit is not stored again', async () => {
  const facility = new TestFacility()
  const node = facility.start({ sleepsTakeTime: false })
  facility.check = (message) => {
    facility.check = () => {}
    facility.log.push({ ...message, key: 2 ** 32 + 1, at: facility.clock.now(), aheadMs: 0 })
    facility.clock.advance(8000)
    throw new HoldfastError('no-quorum', 'The write timed out.')
  }
  await expect(request(node, facility, { text: 'Fire', priority: 'urgent' })).rejects.toThrow('timed out')
  node.catchUp()
  facility.clock.advance(1000)
  await node.drained()
  expect(facility.texts()).toEqual(['Fire'])
})

test('a request whose write hangs when the quorum is lost is spooled, and stored once', async () => {
  const facility = new TestFacility()
  const node = facility.start()
  const stall = Promise.withResolvers<void>()
  facility.stall = stall.promise
  const posting = request(node, facility, { text: 'Fire', priority: 'urgent' })
  await new Promise(setImmediate)
  facility.isolated.add(1)
  facility.clock.advance(5000)
  await expect(posting).rejects.toMatchObject({ code: 'no-quorum' })
  expect(node.intake.spool.alarms().map(({ text }) => text)).toEqual(['Fire'])
  facility.isolated.clear()
  stall.resolve()
  facility.clock.advance(1000)
  await node.drained()
  expect(facility.texts()).toEqual(['Fire'])
})
