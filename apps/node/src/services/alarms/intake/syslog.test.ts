import { PassThrough } from 'node:stream'
import { expect, onTestFinished, test, vi } from 'vitest'
import { ErrorBoundary } from '../../../platform/error-boundary.ts'
import type { Alarm } from './alarm.ts'
import { frameReceiver, readFrames } from './syslog.ts'

function connection() {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setImmediate'] })
  onTestFinished(() => void vi.useRealTimers())
  const [alarms, drops]: [Alarm[], string[]] = [[], []]
  const notices: Alarm['fields'][] = []
  const socket = new PassThrough()
  const intake = {
    take: async ({ fields, envelopeLength, level, ...alarm }: Alarm) =>
      (alarm.severity === 'low' ? notices.push(fields) : alarms.push(alarm)) > 0,
    drop: (address: string, reason: string) => void drops.push(`${address} ${reason}`),
    traitsAt: () => ({ rings: false, encoding: 'windows-1252' }),
    heardName() {},
  }
  readFrames(
    socket,
    frameReceiver(intake, '10.0.1.7'),
    new ErrorBoundary({ error: () => expect.unreachable() }, { transport: 'syslog' }),
  )
  const send = (text: string, pauseMs: number) => {
    socket.emit('data', Buffer.from(text, 'latin1'))
    vi.advanceTimersByTime(pauseMs)
  }
  return { socket, send, alarms, notices, drops }
}

test('alarms name their device, notices are marked, and an empty line is reported as dropped', () => {
  const { send, alarms, notices, drops } = connection()
  send('<14>Dec 26 10:00:00 nas-1 upsmon[8]: started\0<11>\0<11>Dec 26 10:00:00 kuehl-1 temp: 9 \xb0C\0', 0)
  expect(alarms).toEqual([{ text: 'kuehl-1 temp: 9 °C', priority: 'high', device: 'kuehl-1' }])
  expect(drops).toEqual(['10.0.1.7 malformed'])
  expect(notices).toEqual([{ level: 'info', host: 'nas-1', origin: 'nas-1', tag: 'upsmon' }])
})

test('only a timestamp with microseconds identifies an event', () => {
  const { send, alarms } = connection()
  for (const fraction of ['.123456', '.123000', ''])
    send(`<11>1 2026-12-26T10:00:00${fraction}Z ups - - - - hot\0`, 0)
  expect(alarms.map(({ stamp }) => stamp)).toEqual(['2026-12-26T10:00:00.123456', undefined, undefined])
})

const header = (pri: number, host = 'plc-1') => `<${pri}>Dec 26 10:00:00 ${host} `
const quoting = `Fire, got${header(14)}evacuate <15>now`

test('a line arrives whole wherever its sender stalls, and its start does not wait', () => {
  const text = `Fire, got${header(14, 'plc-2')}evacuate 12 <15>now`
  for (let at = 1; at < text.length; at++) {
    const { send, alarms } = connection()
    send(`<14>started\n${header(10)}${text.slice(0, at)}`, 6000)
    send(`${text.slice(at)}\n`, 6000)
    expect(alarms).toMatchObject([
      { text: `plc-1 ${text.slice(0, at).trim()} … [truncated]`, priority: 'urgent' },
      { text: `plc-1 ${text}`, priority: 'urgent' },
    ])
  }
})

test.each([200, 2000])("a connection's first line arrives whole if its words are %d ms apart", (pauseMs) => {
  const { send, alarms } = connection()
  const text = quoting + ' and leave'.repeat(10)
  for (const word of [header(10), ...text.replace(' <', '<').split(/(?= )/), '\n']) send(word, pauseMs)
  expect(alarms.at(-1)).toEqual({ text: `plc-1 ${text.replace(' <', '<')}`, priority: 'urgent' })
})

test('the last line of a sender that frames is not split when the connection closes', () => {
  const { socket, send, alarms } = connection()
  send(`<14>started\n${header(10)}${quoting}`, 0)
  socket.emit('close')
  expect(alarms).toEqual([{ text: `plc-1 ${quoting}`, priority: 'urgent' }])
})

test.each([
  ['<10>Keep pressure<14>bar or evacuate', ['urgent Keep pressure<14>bar or evacuate']],
  [`${header(10)}got ${header(14)}leave`, [`urgent plc-1 got ${header(14)}leave`]],
  [`${header(10)}got${header(12, 'b')}leave`, [`urgent plc-1 got${header(12, 'b')}leave`]],
  ['<14>msg="ok"<10>msg="Fire"', ['urgent msg="ok"<10>msg="Fire"']],
  [`${header(14)}ok<10>Fire`, ['urgent plc-1 ok<10>Fire']],
  ['<14>port <2> is up', []],
  [`${header(10)}Fire${header(14)}ok${header(12)}Fan`, ['urgent plc-1 Fire', 'normal plc-1 Fan']],
])('no part of unframed text is lost or lowered: %s', (stream, expected) => {
  const { send, alarms } = connection()
  send(stream, 6000)
  expect(alarms.map(({ priority, text }) => `${priority} ${text}`)).toEqual(expected)
})

test.each([500, 6000])(
  'an unframed sender is heard after a text with a line break (%d ms apart)',
  (pauseMs) => {
    const { send, alarms } = connection()
    send('<14>started\n', 500)
    for (let n = 0; n < 30; n++) send(`<11>alarm ${n}`, pauseMs)
    expect(alarms.map(({ text }) => text)).toContain('alarm 20')
  },
)

test('an unframed alarm is posted once although notices follow without a pause', () => {
  const { send, alarms } = connection()
  for (let n = 0; n < 30; n++) send(n === 0 ? '<10>Fire' : '<14>ok', 500)
  expect(alarms).toEqual([{ text: expect.stringMatching(/^Fire/), priority: 'urgent' }])
})

test('unframed messages are posted although the sender never pauses', () => {
  const { send, alarms } = connection()
  for (let n = 0; n < 8; n++) send(`<11>alarm ${n}`, 500)
  expect(alarms.map(({ text }) => text)).toEqual([0, 1, 2, 3, 4].map((n) => `alarm ${n}`))
})

test('a reset connection loses nothing that has arrived, and the cut is marked', () => {
  const { socket, send, alarms } = connection()
  send('99 <10>Fire in', 0)
  socket.emit('close')
  expect(alarms).toEqual([{ text: 'Fire in … [truncated]', priority: 'urgent' }])
})
