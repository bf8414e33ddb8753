import { expect, test } from 'vitest'
import { hookMessage } from './message.ts'

/** The message without its channel and text. */
async function fields(body: string | object, query = '') {
  const isText = typeof body === 'string'
  const { post } = await hookMessage({
    channel: 'alarms',
    query: new URLSearchParams(query),
    contentType: isText ? 'text/plain' : 'application/json',
    bytes: Buffer.from(isText ? body : JSON.stringify(body)),
  })
  const { channel: _, text: __, ...rest } = post
  return rest
}
const ack = { withinMs: 600_000, from: 'any' }
const alarm = (alarmKey: string) => ({ ack, alarmKey, priority: 'urgent' })

test('the URL and the JSON body open and clear an alarm', async () => {
  expect(await fields('hot', 'ack=10m&key=p3')).toEqual(alarm('p3'))
  expect(await fields({ text: 'hot', ack: '10m', key: 'p3' })).toEqual(alarm('p3'))
  expect(await fields({ text: 'hot', ack, alarmKey: 'p3' })).toEqual(alarm('p3'))
  expect(await fields({ text: 'hot', key: 'p3' }, 'ack=10m')).toEqual(alarm('p3'))
  expect(await fields('hot', 'ack=10m&ackFrom=all&priority=normal')).toEqual({
    ack: { ...ack, from: 'all' },
    priority: 'normal',
  })
  const cleared = { alarmKey: 'p3', allClear: true }
  expect(await fields('cool', 'ack=10m&key=p3&clear=true&priority=urgent')).toEqual(cleared)
  expect(await fields({ text: 'cool', key: 'p3', clear: true }, 'ack=10m&priority=urgent')).toEqual(cleared)
})

test('a mistake is refused, but fields of the same name in other formats are ignored', async () => {
  await expect(fields('hot', 'ack=10')).rejects.toThrow('not a valid duration')
  await expect(fields({ text: 'hot', ack: true })).rejects.toThrow('not a valid duration')
  await expect(fields('hot', 'ack=10m&ackFrom=me')).rejects.toThrow('any or all')
  await expect(fields('cool', 'clear=true')).rejects.toThrow('needs the key')
  expect(await fields('hot', 'key=secret')).toEqual({})
  expect(await fields({ text: 'hot', host: 'a', ack: 'No', key: 'cpu' })).toEqual({})
  expect(await fields({ host: 'a', key: 'secret', clear: true }, 'ack=10m')).toEqual({
    ack,
    priority: 'urgent',
  })
})

test('only a wholly resolved group is an all-clear', async () => {
  const group = (status: string, states: string[], more = {}) => ({
    status,
    groupKey: 'g',
    alerts: states.map((each) => ({ status: each, labels: { severity: 'warning' } })),
    ...more,
  })
  expect(await fields(group('firing', ['resolved', 'firing']), 'ack=10m')).toEqual(alarm('g'))
  expect(await fields(group('firing', ['resolved'], { truncatedAlerts: 1 }), 'ack=10m')).toEqual(alarm('g'))
  expect(await fields(group('resolved', ['resolved']), 'ack=10m')).toEqual({ alarmKey: 'g', allClear: true })
  expect(await fields(group('resolved', ['resolved']))).toEqual({})
  const long = await fields(group('firing', ['firing'], { groupKey: 'g'.repeat(500) }), 'ack=10m')
  expect(long.alarmKey).toHaveLength(43)
})

test.each([
  ['grafana 7', ['alerting', 'ok'].map((state) => ({ state, ruleName: 'Hot', ruleId: 7 }))],
  ['uptime-kuma 7', [0, 1].map((status) => ({ heartbeat: { status }, monitor: { id: 7 }, msg: 'Gate' }))],
])('%s: a problem is an alarm, and a recovery clears', async (alarmKey, bodies) => {
  expect(await Promise.all(bodies.map((body) => fields(body, 'ack=10m')))).toEqual([
    alarm(alarmKey),
    { alarmKey, allClear: true },
  ])
})

test.for([
  { text: 'Oxygen valve shut', status: 'closed' },
  { message: 'Fire damper 4 tripped', state: 'closed', severity: 'critical' },
  { attachments: [{ color: '#34eb4f', text: 'Storage pool 1 has crashed' }] },
  { attachments: [{ color: 'good', text: 'Volume 2 degraded' }] },
])('neither a word nor a colour makes %j a recovery', async (body) => {
  expect(await fields(body, 'ack=10m&key=p3')).toEqual(alarm('p3'))
})

test("only Holdfast's own format can weaken the URL's alarm", async () => {
  const weaker = { text: 'hot', ack: '1h', priority: 'normal' }
  expect(await fields({ ...weaker, host: 'a' }, 'ack=10m&key=p3')).toEqual(alarm('p3'))
  expect(await fields(weaker, 'ack=10m')).toMatchObject({ ack: { withinMs: 3_600_000 }, priority: 'normal' })
})

test('a roll call and an occurrence pass through', async () => {
  const expected = { ...alarm('fire'), ack: { ...ack, from: 'all', rollCall: true }, occurrence: '7' }
  expect(await fields('Fire', 'ack=10m&rollCall=true&key=fire&occurrence=7')).toEqual(expected)
  for (const flag of ['eachRole', 'onShift'])
    expect((await fields('Fire', `ack=10m&${flag}=true`)).ack).toEqual({ ...ack, from: 'all', [flag]: true })
  expect(await fields({ text: 'Fire', ...expected })).toEqual(expected)
})

test("a group's occurrence changes only with its firing alerts and their start", async () => {
  const alert = (pump: string, day = 1, status = 'firing') => ({
    status,
    labels: { pump },
    startsAt: `2026-01-0${day}T00:00:00Z`,
  })
  const of = async (...alerts: object[]) => (await fields({ groupKey: 'g', alerts }, 'ack=10m')).occurrence
  const both = await of(alert('A'), alert('B'))
  expect(await of(alert('B'), alert('C', 1, 'resolved'), alert('A'))).toBe(both)
  expect([await of(alert('B')), await of(alert('A', 2), alert('B'))]).not.toContain(both)
})
