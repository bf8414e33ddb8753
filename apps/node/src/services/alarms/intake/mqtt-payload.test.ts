import { expect, test } from 'vitest'
import { alarmOfMessage } from './mqtt-payload.ts'

test.each<[string, Buffer, string]>([
  ['UTF-8', Buffer.from('\ufeffTür offen'), 'Tür offen'],
  ['cut Cyrillic text', Buffer.from('Авария').subarray(0, -1), 'Авари\ufffd'],
  ['UTF-16', Buffer.from('\ufeffTür', 'utf16le'), 'Tür'],
  ['a C string', Buffer.from('ON\0'), 'ON'],
  ['a padded C string', Buffer.from('OPEN\0\0\0\0'), 'OPEN'],
  ['a number', Buffer.from('0'), '0'],
  ['a zero byte', Buffer.from([0]), '0x00'],
  ['a float', Buffer.from('42280000', 'hex'), '0x42280000'],
  ['an image', Buffer.from('ffd8ffe0', 'hex'), '0xffd8ffe0'],
  ['nothing', Buffer.alloc(0), '(empty)'],
])('a payload of %s is readable', (_, payload, text) => {
  expect(alarmOfMessage('pumps/3', payload)).toMatchObject({ text: `pumps/3: ${text}`, to: ['pumps'] })
})

test.each([
  ['{"text":"Door","pin":4711,"login":{"pw":"hunter2"}}', 'Door (pin=[redacted], login={"pw":"[redacted]"})'],
  ['{"door": 4.10, "password": "hunter2"}', '{"door": 4.10, "password": "[redacted]"}'],
  ['{"text":"High","pin":17,"bypass":"open"}', 'High (pin=17, bypass=open)'],
])('only the credentials in %s are redacted', (json, text) => {
  expect(alarmOfMessage('t', Buffer.from(json)).text).toBe(`t: ${text}`)
})

test.each([
  ['{"text":"hot","priority":"urgent","id":"p-17"}', { text: 't: hot', priority: 'urgent', id: 'p-17' }],
  [
    '{"text":"hot","value":85.0,"unit":"°C","count":18446744073709551615,"more":{"on":true}}',
    { text: 't: hot (value=85.0, unit=°C, count=18446744073709551615, more={"on":true})' },
  ],
  ['{"text":"hot","priority":3}', { text: 't: hot (priority=3)', priority: 'normal' }],
  ['{"value":85,"priority":"HIGH"}', { text: 't: {"value":85,"priority":"HIGH"}', priority: 'high' }],
  ['{"text":', { text: 't: {"text":', priority: 'normal', isUnreadable: true }],
  [
    '{"text":"P3","priority":"urgent","key":"p3","flow":NaN,}',
    { text: 't: P3 (key=p3, flow=NaN)', priority: 'urgent', key: 'p3' },
  ],
  ['{"text":"Gas","priority":"critical"}', { text: 't: Gas (priority=critical)', priority: 'urgent' }],
  ['{"text":"Gas","severity":"warning"}', { text: 't: Gas (severity=warning)', priority: 'high' }],
])('JSON loses no field: %s', (json, alarm) => {
  expect(alarmOfMessage('t', Buffer.from(json))).toMatchObject(alarm)
})

test('an alarm keeps its priority and key beside a deeply nested field', () => {
  const payload = `{"text":"hot","priority":"urgent","key":"p3","extra":${'['.repeat(50_000)}${']'.repeat(50_000)}}`
  expect(alarmOfMessage('pumps', Buffer.from(payload))).toMatchObject({
    text: expect.stringMatching(/^pumps: hot \(key=p3, extra=\[\[/),
    priority: 'urgent',
    key: 'p3',
  })
})

test('regression: a deeply nested field leaves room for the next one', () => {
  const payload = `{"x":${'['.repeat(50_000)}${']'.repeat(50_000)},"pump":"M3 hot"}`
  expect(alarmOfMessage('pumps', Buffer.from(payload)).text).toBe(
    `pumps: {"x":${'['.repeat(63)}"${'['.repeat(1000)}…"${']'.repeat(63)},"pump":"M3 hot"}`,
  )
})
