import { expect, test } from 'vitest'
import { TestFacility } from '../intake-fixture.ts'

/**
 * Runs steps on 2 nodes. `F12` sends a fault to nodes 1 and 2, `C2` its all-clear to node 2, and `F1:a` adds the device's stamp.
 * `-2` isolates node 2, `+2` reconnects it, `!2` restarts it, and a number waits that many seconds.
 * @returns the stored messages, with `c` for an all-clear that closes nothing
 */
async function stored(steps: string, { aheadMs = 0 } = {}): Promise<string> {
  const facility = new TestFacility()
  facility.rule = { ack: { withinMs: 60_000, from: 'any' }, minPriority: 'normal' }
  const start = (no: number) => facility.start({ no, aheadMs: no === 2 ? aheadMs : 0, sleepsTakeTime: false })
  const nodes = { 1: start(1), 2: start(2) }
  for (const step of steps.split(' ')) {
    const [[action, ...targets], stamp] = step.split(':')
    if (/\d/.test(action)) {
      facility.clock.advance(Number(step) * 1000)
      for (const no of [1, 2]) if (!facility.isolated.has(no)) nodes[no].catchUp()
      continue
    }
    for (const no of targets.map(Number))
      if (action === '-') facility.isolated.add(no)
      else if (action === '+') {
        facility.isolated.delete(no)
        // Until its next attempt.
        facility.clock.advance(1000)
        await nodes[no].drained()
      } else if (action === '!') {
        await nodes[no].intake.stop()
        nodes[no] = start(no)
        await nodes[no].intake.start()
      } else {
        const formerName = { name: 'link 3', isGroup: false }
        await nodes[no].send(action, {
          protocol: 'snmp',
          key: 'link 3',
          isClear: action === 'C',
          formerName,
          stamp,
        })
      }
  }
  for (const { catchUp, intake, drained } of Object.values(nodes)) {
    catchUp()
    await intake.checkSpool()
    await drained()
  }
  return facility.log.map(({ text, allClear }) => (text[0] === 'F' ? 'F' : allClear ? 'C' : 'c')).join('')
}

test.each([
  ['a flapping fault', 'F12 C12 F21 C21', 'FCFC'],
  ['an isolation', '-2 F12 30 C12 30 F12 600 +2', 'FCF'],
  ['a lost quorum', '-12 F12 30 C12 30 F12 600 +1 +2', 'FCF'],
  ['a repeat during an isolation', 'F12 -2 20 F12 10 C12 600 +2', 'FFC'],
  ['a missed all-clear', '-2 F12 30 C1 600 +2', 'FC'],
  ['a missed return', 'F12 -2 30 C12 30 F1 600 +2', 'FCF'],
  ['a repeated all-clear', 'C12 2 -2 C12 2 F12 2 C12 300 +2', 'CFC'],
  ['a repeat before the all-clear', 'F12 10 F12 -2 10 C2 600 +2', 'FC'],
  ['a restart', '-2 F12 30 C12 600 !2 +2', 'FC'],
  ["the device's retries", 'F1:a 30 C1:b 30 F1:c 600 F2:a C2:b F2:c', 'FCF'],
  ['a slower node', 'F1 C1 F1 F2 C2 F2', 'FCF'],
])('a copy changes no alarm after %s', async (_name, steps, expected) => {
  expect(await stored(steps)).toBe(expected)
})

test.each([
  ['a fault that only the isolated node received', '-2 F2 30 C12 600 +2', 'CFC'],
  ['a fault from before the isolation', 'F1 1 -2 30 C2 600 +2', 'FC'],
  ['a fault from before a failover', 'F1:a 30 C1:b 30 F1:c 30 C2:d', 'FCFC'],
])('an all-clear closes %s', async (_name, steps, expected) => {
  expect(await stored(steps)).toBe(expected)
})

test.each([
  'F12 -2 30 C2 30 F1 600 +2',
  'F12 -2 30 C12 30 F1 600 +2',
  '-2 F2 30 C2 30 F1 600 +2',
  '-12 F1 30 C1 30 F2 600 +2 +1',
  'F12 30 C1 30 F1 30 C2',
  '-12 F1 30 C1 30 F2 600 +1 +2',
  '-2 F1 10 C1 10 F2 600 +2',
  '-2 F1 1 C1 1 F2 600 +2',
  '-2 F1 10 C1 10 F2 600 !2 +2',
  '-2 F12:a 10 C1:b 10 F2:c 600 +2',
  'F1:frozen 30 C1:frozen 30 F2:frozen',
  'F1 C1 F2',
  'F12 -2 10 C2 10 F1 600 +2',
  'F12 10 -12 F2 30 C1 10 F2 300 +2 +1',
])('the newest fault ends open, whatever the clock: %s', async (steps) => {
  for (const aheadMs of [0, -20_000, 20_000, -240_000, 240_000])
    expect(await stored(steps, { aheadMs }), `${aheadMs} ms ahead`).toMatch(/Fc*$/)
})

test('a cleared fault ends cleared with a wrong clock', async () => {
  const steps = '-2 F12 30 C12 600 +2'
  expect(await stored(steps, { aheadMs: 240_000 })).toMatch(/C$/)
  expect(await stored(steps, { aheadMs: -240_000 })).toBe('FC')
})

test('a node that is slightly behind waits for the next message before it posts a replaced state', async () => {
  const facility = new TestFacility()
  const [first, second] = [facility.start({ no: 1 }), facility.start({ no: 2 })]
  for (const text of ['down', 'up']) await first.send(text)
  facility.onSleep = (ms) => void (ms > 100 && second.send('up'))
  await second.send('down')
  await second.drained()
  expect(facility.texts()).toEqual(['down', 'up'])
})

test.each([
  [0, 'FCF'],
  [1000, 'FC'],
])(
  'a dropped repeat is posted if another node received an all-clear %i ms after it: %s',
  async (ms, expected) => {
    expect(await stored(`F2 10 F2 ${ms / 1000} C1`)).toBe(expected)
  },
)
