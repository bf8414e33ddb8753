import { expect, test } from 'vitest'
import { peerBounds } from '../../../../peer/bounds.ts'
import { decide } from '../../rules/decide.ts'
import { type Alarm, type SpooledAlarm, spooledOf } from '../alarm.ts'
import { unstoredList } from './unstored-list.ts'

const context = { address: '10.0.1.7', protocol: 'snmp', programId: 'p_1', at: 1 } as const

function listOf(alarms: readonly (Partial<Alarm> & Partial<Pick<SpooledAlarm, 'run' | 'request' | 'at'>>)[]) {
  const source = { rules: [], presets: [], keysSpanTopics: false, alarmRule: null }
  const spooled = alarms.map(({ run = 'begins', request, at = 1, ...fields }, n) => {
    const alarm = { text: '', priority: 'urgent', ...fields }
    return {
      ...spooledOf(alarm, decide(source, alarm), context, false),
      run,
      request,
      at,
      no: n + 1,
      id: `m${n}`,
    }
  })
  return unstoredList(spooled, {
    termsOf: ({ priority }) => [['c', { priority }]],
    textOf: ({ text }) => ({ text }),
  })
}

test('a flood hides no other fault, and the rest is counted', () => {
  const flood = Array.from({ length: 300 }, (_, n) => ({ text: `Reading ${n}` }))
  const { alarms, omitted } = listOf([{ text: 'Ammonia leak' }, ...flood])
  expect(alarms.map(({ text }) => text)).toContain('Ammonia leak')
  expect([alarms.length, omitted]).toEqual([100, [['c', 201]]])
})

test('long texts are whole, and the list fits a frame of the peer link', () => {
  const texts = Array.from({ length: 20 }, (_, n) => `${n} ${'"'.repeat(30_000)}`)
  const list = listOf(texts.map((text) => ({ text })))
  expect(texts).toEqual(expect.arrayContaining(list.alarms.map(({ text }) => text)))
  expect(list.omitted).toEqual([['c', 17]])
  expect(JSON.stringify(list).length).toBeLessThan(peerBounds.frameBytes)
})

test('the list has the latest occurrence of each text, in the order of receipt', () => {
  const down = { text: 'Link down', key: 'link' }
  const up = { text: 'Link up', key: 'link', isClear: true }
  const listed = (...alarms: Parameters<typeof listOf>[0]) => listOf(alarms).alarms
  expect(listed(down, { ...down, run: 'continues' })).toMatchObject(listed(down))
  expect(listed(down, up, down).map(({ text }) => text)).toEqual(['Link up', 'Link down'])
  expect(listed(down, up, down)[1].id).not.toBe(listed(down)[0].id)
})

test('a fault that returns or changes keeps the timer of its first report', () => {
  const down = { text: 'Link down', key: 'link' }
  const [{ id }] = listOf([down]).alarms
  const { alarms } = listOf([
    down,
    { text: 'Up', key: 'link', isClear: true },
    down,
    { ...down, text: 'Lost' },
  ])
  expect(alarms.slice(1).map(({ timer }) => timer)).toEqual([id, id])
})

test('the same report again is a second call, unless it is a known repeat or a retry', () => {
  const calledAt = (fields, at = 9000) =>
    listOf([1, 2, at].map((at, n) => (n === 1 ? { text: 'Other' } : { text: 'Room 12', at, ...fields })))
      .alarms[0].calledAt
  expect(calledAt({})).toBe(9000)
  expect(calledAt({ request: { channel: 'c' } })).toBe(9000)
  expect(calledAt({ key: 'room', occurrence: '7' })).toBeUndefined()
  expect(calledAt({ request: { channel: 'c', id: 'm' } })).toBeUndefined()
  expect(calledAt({ request: { channel: 'c', sourceId: 'button' } })).toBeUndefined()
  expect(calledAt({ request: { channel: 'c', sourceId: 'button' } }, 200_000)).toBe(200_000)
})
