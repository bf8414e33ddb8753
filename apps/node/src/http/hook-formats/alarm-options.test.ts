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
  await expect(fields('hot', 'ack=10')).rejects.toThrow('not a valid deadline')
  await expect(fields({ text: 'hot', ack: true })).rejects.toThrow('not a valid deadline')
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
  ['grafana 7', ['alerting', 'pending', 'ok'].map((state) => ({ state, ruleName: 'Hot', ruleId: 7 }))],
  ['uptime-kuma 7', [0, 3, 1].map((status) => ({ heartbeat: { status }, monitor: { id: 7 }, msg: 'Gate' }))],
])('%s: a problem is an alarm, a notice is none, and a recovery clears', async (alarmKey, bodies) => {
  expect(await Promise.all(bodies.map((body) => fields(body, 'ack=10m')))).toEqual([
    alarm(alarmKey),
    { priority: 'normal' },
    { alarmKey, allClear: true },
  ])
})
