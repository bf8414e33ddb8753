import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { cases } from '../../../test/effort.ts'
import { hookMessage } from './message.ts'

const form = 'application/x-www-form-urlencoded'
const ack = { withinMs: 600_000, from: 'any' }

async function read(body: string, contentType = form, query = '') {
  const request = {
    channel: 'alarms',
    query: new URLSearchParams(query),
    contentType,
    bytes: Buffer.from(body),
  }
  const { channel: _, ...post } = (await hookMessage(request)).post
  return post
}

async function multipart(fields: Record<string, string | File>) {
  const data = new FormData()
  for (const [name, value] of Object.entries(fields)) data.append(name, value)
  const encoded = new Response(data)
  return read(await encoded.text(), encoded.headers.get('content-type') ?? '')
}

test.each([
  ['text=Door open&priority=2', 'Door open\npriority: 2'],
  ['text=Tank full&ack=0', 'Tank full\nack: 0'],
  ['station=7&level=+3.2&text=HIGH', 'HIGH\nstation: 7\nlevel: +3.2'],
  ['text=+3.2&phases=L1+L2&load=5%AC&größe[]=%3E5%25', '+3.2\nphases: L1+L2\nload: 5%AC\ngröße[]: >5%'],
  ['text=a&id=x y&reply=no&files=2&clear=1', 'a\nid: x y\nreply: no\nfiles: 2\nclear: 1'],
  ['text=a&channel=3&key=F1&username=bo', 'a\nchannel: 3\nkey: F1\nusername: bo'],
  ['text=a&text=b&zone=1&zone=2', 'b\nzone: 2\ntext: a\nzone: 1'],
  ['text=a&token=secret', 'a\ntoken: [redacted]'],
  ['payload={"text":"a","username":"nas","bay":2}&zone=1', 'a\nbay: 2\nzone: 1'],
  ['text=', 'text='],
  ['payload={}', 'payload={}'],
])('the form %s is posted whole', async (body, text) => expect(await read(body)).toEqual({ text }))

test.each(['text/json', 'application/vnd.alarm+json', 'Application/JSON'])(
  '%s is posted whole',
  async (type) => {
    expect(await read('{"text":"tj","priority":1,"at":{"bar":1.10}}', type)).toEqual({
      text: 'tj\npriority: 1\nat.bar: 1.10',
    })
    const longWhenRendered = JSON.stringify({ ['k'.repeat(200)]: Array(500).fill({ v: 1 }) })
    for (const text of ['{}', 'null', '{"text":""}', '{', longWhenRendered])
      expect(await read(text, type)).toEqual({ text })
  },
)

test('a multipart form shows its other fields and its text files', async () => {
  expect(await multipart({ text: 'a', ack: '0', log: new File(['+5 °C'], 'log.txt') })).toEqual({
    text: 'a\nack: 0\nlog.txt: +5 °C',
  })
  expect(await multipart({ text: 'Fire', data: '{"zone":2}' })).toEqual({ text: 'zone: 2\ntext: Fire' })
})

test('only an identical request has the same id', async () => {
  const smoke = await read('text=Smoke&id=7')
  expect(smoke).toEqual({ text: 'Smoke\nid: 7', id: expect.any(String) })
  expect(await read('text=Smoke&id=7')).toEqual(smoke)
  expect((await read('text=Fire&id=7')).id).not.toBe(smoke.id)
  expect((await read('text=Smoke&id=7', form, 'id=event-2')).id).not.toBe(smoke.id)
  expect((await read('text=Smoke', form, 'id=event-2')).id).toBe('event-2')
  expect((await read('text=Smoke&id=7&FIRE')).text).toBe('Smoke\nid: 7&FIRE')
  expect(await multipart({ text: 'a', id: '7' })).toEqual(await multipart({ text: 'a', id: '7' }))
})

test.each([
  ['priority=low', 'priority=urgent', { text: 'a\npriority: low', priority: 'urgent' }],
  ['state=closed', 'priority=urgent', { text: 'a\nstate: closed', priority: 'urgent' }],
  ['priority=urgent&reply=3', 'priority=high', { text: 'a', priority: 'urgent', reply: 3 }],
  ['ack=10m&key=p3', '', { text: 'a', priority: 'urgent', ack, alarmKey: 'p3' }],
  ['ack=10m&ackFrom=me', '', { text: 'a\nackFrom: me', priority: 'urgent', ack }],
  ['ack=8h&priority=low', 'ack=10m', { text: 'a\nack: 8h\npriority: low', priority: 'urgent', ack }],
  [
    'ack=10m&ackFrom=any',
    'ack=1h&ackFrom=all',
    { text: 'a\nackFrom: any', priority: 'urgent', ack: { ...ack, from: 'all' } },
  ],
  ['ack=0', 'ack=10m', { text: 'a\nack: 0', priority: 'urgent', ack }],
  ['clear=1&key=p3', 'ack=10m&priority=urgent', { text: 'a', alarmKey: 'p3', allClear: true }],
  ['key=p3', 'clear=true', { text: 'a', alarmKey: 'p3', allClear: true }],
])('the options %s with the query "%s"', async (options, query, post) => {
  expect(await read(`text=a&${options}`, form, query)).toEqual(post)
})

test('no field refuses a message or hides another field', async () => {
  const name = fc.constantFrom(
    ...['priority', 'id', 'reply', 'files', 'ack', 'ackFrom', 'key', 'alarmKey', 'clear', 'allClear'],
    ...['text', 'payload', 'attachments', 'username', 'status', '__proto__'],
  )
  const value = fc.oneof(
    fc.constantFrom('10m', '1', '0', 'ok', 'low', '', '{}'),
    fc.jsonValue({ maxDepth: 1 }),
  )
  const property = fc.property(fc.dictionary(name, value), async (options) => {
    const fields = { text: 'a', ...options, zone: '-4711' }
    const pairs = Object.entries(fields).map(([key, each]): [string, string] => [
      key,
      typeof each === 'string' ? each : JSON.stringify(each),
    ])
    expect((await read(String(new URLSearchParams(pairs)))).text).toContain('zone: -4711')
    expect((await read(JSON.stringify(fields), 'text/json')).text).toContain('zone: -4711')
  })
  await fc.assert(property, { numRuns: cases(300) })
})
