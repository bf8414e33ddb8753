import { PassThrough } from 'node:stream'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Alarm } from './alarm.ts'
import { decodeLegacyText } from './legacy-text.ts'
import { frameReceiver, readFrames } from './syslog.ts'

function connection() {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setImmediate'] })
  onTestFinished(() => void vi.useRealTimers())
  const [alarms, drops]: [Alarm[], string[]] = [[], []]
  const socket = new PassThrough()
  const intake = {
    take: async (alarm: Alarm) => alarms.push(alarm) > 0,
    endRun: () => {},
    drop: (address: string, reason: string) => void drops.push(`${address} ${reason}`),
  }
  readFrames(socket, frameReceiver(intake, '10.0.1.7'))
  const send = (text: string, pauseMs: number) => {
    socket.emit('data', Buffer.from(text, 'latin1'))
    vi.advanceTimersByTime(pauseMs)
  }
  return { socket, send, alarms, drops }
}

test('text is UTF-8 where it is valid, and otherwise Windows-1252', () => {
  const legacy = Buffer.from('K\xfchlraum 9 \xb0C \x80 Caf\xe9', 'latin1')
  expect(decodeLegacyText(Buffer.concat([Buffer.from('büro: '), legacy]))).toBe('büro: Kühlraum 9 °C € Café')
})

test('alarms name their device, and everything else is reported as dropped', () => {
  const { send, alarms, drops } = connection()
  send('<14>started\0<11>\0<11>Dec 26 10:00:00 kuehl-1 temp: 9 \xb0C\0', 0)
  expect(alarms).toEqual([{ text: 'kuehl-1 temp: 9 °C', priority: 'high', device: 'kuehl-1' }])
  expect(drops).toEqual(['10.0.1.7 severity', '10.0.1.7 malformed'])
})

test('only a timestamp with microseconds identifies an event', () => {
  const { send, alarms } = connection()
  for (const fraction of ['.123456', '.123000', ''])
    send(`<11>1 2026-12-26T10:00:00${fraction}Z ups - - - - hot\0`, 0)
  expect(alarms.map(({ stamp }) => stamp)).toEqual(['2026-12-26T10:00:00.123456', undefined, undefined])
})

test('the rest of a message keeps its severity after a stall', () => {
  const { send, alarms } = connection()
  send('<10>Fire in', 2000)
  send(' hall 2\n', 2000)
  expect(alarms).toEqual([
    { text: 'Fire in', priority: 'urgent' },
    { text: 'hall 2', priority: 'urgent' },
  ])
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
