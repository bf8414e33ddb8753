import { expect, test } from 'vitest'
import { hashOf } from './alarm.ts'
import { address, TestFacility } from './intake-fixture.ts'
import { alarmOfMessage } from './mqtt-payload.ts'
import { runLimits } from './runs.ts'
import { conditionOfTrap } from './snmp-condition.ts'
import { frameReceiver } from './syslog.ts'

type Node = ReturnType<TestFacility['start']>

function withRule() {
  const facility = new TestFacility()
  facility.rule = { ack: { withinMs: 60_000, from: 'any' }, minPriority: 'normal' }
  /** For each message, the index of the first one with the same value. */
  const groups = (field: 'alarmKey' | 'occurrence') =>
    facility.log.map((message) => facility.log.findIndex((each) => each[field] === message[field]))
  return { facility, groups }
}

const publish = ({ intake }: Node, payload: object) =>
  intake.forProtocol('mqtt').take(alarmOfMessage('pump', Buffer.from(JSON.stringify(payload))), address)

async function syslog({ intake, drained }: Node, ...lines: string[]) {
  const receive = frameReceiver(intake.forProtocol('syslog'), address)
  for (const line of lines) receive({ bytes: Buffer.from(line), isTruncated: false })
  await drained()
}
const [tripped, running] = [
  '<10>1 - panel plc - - - Pump 1 tripped',
  '<13>1 - panel plc - - - Pump 1 running',
]

test('the text identifies a fault unless the protocol names its condition', async () => {
  const { facility, groups } = withRule()
  const node = facility.start()
  const trap = {
    protocol: 'snmp',
    condition: conditionOfTrap({ oid: '1.3.6.1.4.1.9.1', varbinds: [] }),
  } as const
  for (const more of [{}, trap])
    for (const text of ['zone 1', 'zone 2', 'zone 1']) await node.send(text, more)
  for (const more of [{}, { clear: false }, { key: 'p3' }])
    for (const text of ['hot', 'dry']) await publish(node, { text, ...more })
  expect(groups('alarmKey')).toEqual([0, 1, 0, 3, 4, 3, 6, 7, 8, 9, 10, 10])
})

test.each([
  ['', 2],
  ['0.3.0', 1],
])('an all-clear has the key of earlier releases (core version "%s")', async (version, parts) => {
  const { facility } = withRule()
  facility.version = version
  const node = facility.start()
  for (const payload of [{ text: 'hot' }, { text: 'cool', clear: true }]) await publish(node, payload)
  const key = hashOf(['mqtt', address, '', 'pump'])
  expect(facility.log.map(({ alarmKey }) => alarmKey?.split('\n'))).toEqual([
    [key, expect.any(String)].slice(0, parts),
    [key],
  ])
})

test.each([false, true])(
  'a run of repeats is one occurrence; a return or a silence begins another (edge: %s)',
  async (isEdge) => {
    const { facility, groups } = withRule()
    const node = facility.start({ isEdge })
    await syslog(node, tripped, tripped, running, tripped)
    for (const pauseMs of [240_000, 240_000, runLimits.silenceMs]) {
      facility.clock.advance(pauseMs)
      await syslog(node, tripped)
    }
    // Only a flapping fault keeps its occurrence.
    for (const joined of [1, 5]) {
      facility.ringing.set(facility.log[0]?.alarmKey, joined)
      await syslog(node, running, tripped)
    }
    expect(groups('occurrence')).toEqual([0, 1, 1, 1, 4, 5, 5])
  },
)

const [filter, leak] = ['<12>1 - panel plc - - - Filter change due', '<10>1 - panel plc - - - Ammonia leak']
const cycle = [filter, leak]

test.each([
  // The second round is in doubt: each text may have been the recovery from the other.
  ['2 standing faults', 'normal', [cycle, 30, cycle, 30, cycle, 31, cycle], [0, 1, 2, 3, 2, 3, 2, 3]],
  ['a return out of turn', 'normal', [cycle, 30, cycle, 30, cycle, 90, cycle], [0, 1, 2, 3, 2, 3, 6, 7]],
  ['a notice between repeats', 'normal', [[leak], 90, [leak], 45, [running], 45, [leak]], [0, 0, 0]],
  ['regular recoveries', 'normal', [[tripped], 90, [running, tripped], 90, [running, tripped]], [0, 1, 2]],
  ['recoveries below the rule', 'high', [cycle, 30, cycle, 30, cycle], [0, 1, 0, 3, 0, 5]],
])('a steady interval tells repeats from returns: %s', async (_name, minPriority, steps, expected) => {
  for (const isEdge of [false, true]) {
    const { facility, groups } = withRule()
    facility.rule.minPriority = minPriority
    const node = facility.start({ isEdge })
    for (const step of steps)
      if (Array.isArray(step)) await syslog(node, ...step)
      else facility.clock.advance(step * 1000)
    expect(groups('occurrence')).toEqual(expected)
  }
})

test.each([
  ['is dropped within 1 minute', [[leak], 20, [leak], 'restart', 20, [leak]], [0]],
  ['keeps its occurrence', [[leak], 90, [leak], 'restart', 90, [leak], 90, [leak]], [0, 0, 0, 0]],
  [
    'keeps it among other faults',
    [cycle, 30, cycle, 30, cycle, 'restart', 30, cycle],
    [0, 1, 2, 3, 2, 3, 2, 3],
  ],
  ['rings out of turn', [[leak], 20, [leak], 'restart', 30, [leak]], [0, 1]],
  ['rings after a recovery', [[leak], 20, [leak, running], 'restart', 20, [leak]], [0, 1]],
])('after a restart, a repeat %s', async (_name, steps, expected) => {
  for (const isEdge of [false, true]) {
    const { facility, groups } = withRule()
    let node = facility.start({ isEdge })
    for (const step of steps)
      if (Array.isArray(step)) await syslog(node, ...step)
      else if (step !== 'restart') facility.clock.advance(step * 1000)
      else {
        await node.intake.stop()
        node = facility.start({ isEdge })
        await node.intake.start()
      }
    expect(groups('occurrence')).toEqual(expected)
  }
})

test('2 nodes agree on occurrences', async () => {
  const { facility, groups } = withRule()
  const nodes = [facility.start({ no: 1 }), facility.start({ no: 2 })]
  for (const line of [tripped, running, tripped]) for (const node of nodes) await syslog(node, line)
  facility.clock.advance(60_000)
  for (const node of nodes.toReversed()) await syslog(node, tripped)
  expect(groups('occurrence')).toEqual([0, 1, 1])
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
