import type { SourceRule } from '@holdfast/api/contract/source-rules'
import { expect, test } from 'vitest'
import { decide } from '../../src/services/alarms/rules/decide.ts'
import { InputLog } from '../../src/services/alarms/rules/input-log.ts'
import { alertmanager, type Input } from './senders.ts'

/** A pump's number is its position in the group. */
const pump = (number: number, rule: Omit<SourceRule, 'when'>): SourceRule => ({
  when: { fields: [{ name: 'pump', values: [`${number}`] }] },
  ...rule,
})
const sourceWith = (...rules: SourceRule[]) => ({
  rules,
  presets: ['alertmanager'],
  keysSpanTopics: true,
  alarmRule: null,
})
const decided = async (input: Input, ...rules: SourceRule[]) => decide(sourceWith(...rules), await input())
const both = alertmanager('firing critical', 'firing warning')

test('only the alerts that ring are members, and give the priority', async () => {
  const { members = [] } = await both()
  expect(await decided(both, pump(0, { do: 'ignore' }))).toMatchObject({
    ...{ action: 'ring', priority: 'high' },
    fault: { members: members.slice(1) },
  })
  expect(await decided(both, pump(0, { do: 'ignore' }), pump(1, { do: 'ignore' }))).toMatchObject({
    action: 'ignore',
  })
})

test('a group whose ringing alert has resolved ends its fault', async () => {
  const ended = { endsGroup: true, isAlarmSource: false }
  expect(await decided(alertmanager('resolved critical', 'firing info'))).toMatchObject({
    action: 'post',
    ...ended,
  })
  const rest = alertmanager('resolved critical', 'firing critical')
  expect(await decided(rest, pump(1, { do: 'ignore' }))).toMatchObject({ action: 'clear', ...ended })
})

test("one alert's key, channel or delay does not apply to another", async () => {
  const own = pump(0, { do: 'ring', key: 'pump {pump}', channel: 'c_1', delayMs: 60_000 })
  expect(await decided(alertmanager('firing critical'), own)).toMatchObject({
    ...{ key: { name: 'pump 0' }, channel: 'c_1' },
    fault: { delayMs: 60_000 },
  })
  const { key, channel, fault } = await decided(both, own)
  expect([key?.name, channel, fault.delayMs, fault.members?.length]).toEqual([
    (await both()).key,
    undefined,
    undefined,
    2,
  ])
})

test('a large group has 1 part per severity', async () => {
  const large = alertmanager('firing critical', ...Array.from({ length: 300 }, () => 'firing info'))
  expect((await large()).parts).toHaveLength(2)
  expect(await decided(large)).toMatchObject({ action: 'ring', priority: 'urgent' })
})

test('a preview decides a logged group like the original', async () => {
  const log = new InputLog()
  const report = await alertmanager('firing info', 'firing none')()
  const outcome = { outcome: 'post', rule: { origin: 'default' }, priority: 'normal', key: null } as const
  log.add('p_1', { at: 0, protocol: 'webhook', address: '', report, outcome, channels: [] })
  expect(log.of('p_1').map((each) => decide(sourceWith(), each.report).action)).toEqual(['post'])
})
