import type { HoldfastError } from '@holdfast/api/contract/errors'
import { inEnglish } from '@holdfast/api/contract/node-text'
import { expect, test } from 'vitest'
import { hookMessage } from './message.ts'
import { ntfyPublication } from './ntfy.ts'
import { unreadableMessage } from './unreadable.ts'

const json = 'application/json'
const within = (minutes: number) => ({ withinMs: minutes * 60_000, from: 'any' })

test.each<[body: string | Buffer, type: string, query: string, post: object, note: string]>([
  [
    '{"text":"Leak at 2" main"}',
    json,
    'ack=5m&key=a',
    { text: '{"text":"Leak at 2" main"}', ack: within(5), alarmKey: 'a' },
    'not valid JSON',
  ],
  [
    '{"ack":"5m","pwd":"a1","text":"2" main"}',
    json,
    '',
    { text: expect.stringContaining('"[redacted]"'), priority: 'urgent' },
    'not valid JSON',
  ],
  [
    '{"text":"Fan failed","priority":1,"ack":false}',
    json,
    '',
    { text: 'Fan failed\npriority: 1\nack: false' },
    'priority',
  ],
  [
    '{"text":"Fire","ack":"5m","ackFrom":"us"}',
    json,
    '',
    { text: 'Fire\nackFrom: us', ack: within(5) },
    'ackFrom',
  ],
  [
    'Fire',
    'text/plain',
    'ack=soon&priority=hot',
    { text: 'Fire', priority: 'urgent', ack: { from: 'any' } },
    'duration',
  ],
  ['Pump OK', 'text/plain', 'clear=1', { text: 'Pump OK' }, 'needs the key'],
  ['', 'text/plain', '', { text: '(empty)' }, 'no text'],
  [
    `Fire ${'x'.repeat(40_000)}`,
    'text/plain',
    '',
    { text: expect.stringMatching(/^Fire x+\n\[truncated]$/) },
    'exceeds',
  ],
  [Buffer.from('{"text":"Fire"}', 'utf16le'), json, '', { text: '{"text":"Fire"}' }, 'encoding setting'],
])(
  'a refused webhook request is read as far as possible (%#)',
  async (body, contentType, query, post, note) => {
    const request = {
      channel: 'alarms',
      query: new URLSearchParams(query),
      contentType,
      bytes: Buffer.from(body),
    }
    const refusal = await hookMessage(request).then(
      () => expect.unreachable(),
      (error: HoldfastError) => error,
    )
    const message = await unreadableMessage(request, refusal)
    expect(message).toMatchObject({ post, facts: { isUnreadable: true } })
    expect(message.facts.notes?.map(inEnglish).join()).toContain(note)
  },
)

test.each<[topic: string | null, body: string, query: string, text: string]>([
  ['alarms', 'Fire', 'priority=9', 'Fire'],
  ['alarms', 'Fire', 'delay=5m&clear=maybe', 'Fire'],
  [null, '{"topic":"alarms","message":"2" main"}', '', '{"topic":"alarms","message":"2" main"}'],
])('an invalid ntfy request is refused only if its source does not ring (%#)', (topic, body, query, text) => {
  const request = { topic, bytes: Buffer.from(body), headers: {}, query: new URLSearchParams(query) }
  expect(() => ntfyPublication(request)).toThrow(expect.objectContaining({ code: 'bad-request' }))
  expect(ntfyPublication({ ...request, rings: true })).toMatchObject({
    post: { channel: 'alarms', text },
    facts: { isUnreadable: true },
  })
})
