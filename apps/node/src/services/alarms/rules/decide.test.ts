import { defaultRingAgainMs } from '@holdfast/api/contract/alarm-state'
import { defaultDeadlineMs, type SourceRule, sourceRuleLimits } from '@holdfast/api/contract/source-rules'
import { expect, test } from 'vitest'
import { type Decision, decide, outcomeOf, type Source } from './decide.ts'
import type { Report } from './report.ts'

const within = (minutes: number) => ({ withinMs: minutes * 60_000, from: 'any' as const })
const alarmRule = { ack: within(10), minPriority: 'normal' } as const
const rule = (phrase: string, action: SourceRule['do'], more: Partial<SourceRule> = {}): SourceRule => ({
  ...{ when: { contains: [phrase] }, do: action },
  ...more,
})
const decided = (source: Partial<Source>, report: Partial<Report> = {}): Decision =>
  decide(
    { rules: [], presets: [], keysSpanTopics: false, alarmRule: null, ...source },
    { text: 'Smoke in hall 2', priority: 'normal', ...report },
  )
const linkDown = { text: 'link down', fields: { trap: 'link down', interface: '7' } }
const linkUp = { text: 'link up', fields: { trap: 'link up', interface: '7' } }
const pending = { fields: { format: 'uptime-kuma', status: 'pending' } }

// biome-ignore format: a table
test.for<[string, Partial<Source>, Partial<Report>, string]>([
  ['without rules, a report is posted', {}, {}, 'post default'],
  ['a source that rings also rings below warning', { alarmRule }, { severity: 'low' }, 'ring alarm-rule'],
  ['a log ignores it', { alarmRule, isLog: true }, { severity: 'low' }, 'ignore default'],
  ['so does a source without an alarm rule', {}, { severity: 'low' }, 'ignore default'],
  ['unless staff say that it is no log', { isLog: false }, { severity: 'low' }, 'post default'],
  ['a log rings what it cannot read', { alarmRule, isLog: true }, { severity: 'low', isUnreadable: true }, 'ring alarm-rule'],
  ['no rule quiets that', { alarmRule, rules: [{ when: {}, do: 'post' }] }, { isUnreadable: true }, 'ring alarm-rule'],
  ['a rule has a highest severity', { alarmRule, rules: [{ when: { maxSeverity: 'normal' }, do: 'ignore' }] }, { priority: 'high' }, 'ring alarm-rule'],
  ['an all-clear without its key is only posted', { rules: [{ when: {}, do: 'clear', key: '{point}' }] }, {}, 'post source 1'],
  ['a rule can make it ring', { rules: [rule('smoke', 'ring')] }, { severity: 'low' }, 'ring source 1'],
  ['the first match wins', { rules: [rule('fire', 'ring'), rule('smoke in hall', 'post'), rule('smoke', 'ring')] }, {}, 'post source 2'],
  ['part of a word is no match', { rules: [rule('ok', 'clear')], alarmRule }, {}, 'ring alarm-rule'],
  ['another script matches in any case', { rules: [rule('пожар', 'ring')] }, { text: 'ПОЖАР: цех 2' }, 'ring source 1'],
  ['every phrase must match', { rules: [{ when: { contains: ['smoke', 'test'] }, do: 'ignore' }] }, {}, 'post default'],
  ['a rule has a least severity', { rules: [{ when: { minSeverity: 'high' }, do: 'ring' }] }, {}, 'post default'],
  ['own rules precede presets', { rules: [rule('link down', 'ignore')], presets: ['link-traps'] }, linkDown, 'ignore source 1'],
  ['a preset rings', { presets: ['of-a-later-release', 'link-traps'] }, linkDown, 'ring preset 1'],
  ["a format's rule alone does not", {}, linkDown, 'post default'],
  ["a format's rule precedes the request", {}, { ...pending, ack: within(1) }, 'post preset 1'],
  ["an own rule precedes the format's", { rules: [rule('smoke', 'ring')] }, pending, 'ring source 1'],
  ['an own rule precedes the request', { rules: [rule('smoke in hall', 'post')] }, { ack: within(1) }, 'post source 1'],
  ['the request precedes the alarm rule', { alarmRule }, { ack: within(1) }, 'ring sender'],
  ['the alarm rule has a least priority', { alarmRule: { ...alarmRule, minPriority: 'high' } }, {}, 'post default'],
  ["no rule rings a sender's all-clear", { rules: [rule('smoke', 'ring')] }, { isClear: true }, 'clear sender'],
  ["no rule rings a format's all-clear", { rules: [rule('link', 'ring')] }, linkUp, 'clear preset 2'],
])('%s', ([, source, report, expected]) => {
  const { action, rule } = decided(source, report)
  expect([action, rule.origin, ...('position' in rule ? [rule.position] : [])].join(' ')).toBe(expected)
})

test("the deadline is the rule's, the request's, the alarm rule's or the default", () => {
  const [plain, timed] = [[rule('smoke', 'ring')], [rule('smoke', 'ring', { ack: within(2) })]]
  expect(decided({ rules: timed, alarmRule }, { ack: within(1) }).ack).toEqual(within(2))
  expect(decided({ rules: plain, alarmRule }, { ack: within(1) }).ack).toEqual(within(1))
  expect(decided({ rules: plain, alarmRule }).ack).toEqual(within(10))
  expect(decided({ rules: plain }).ack?.withinMs).toBe(defaultDeadlineMs)
})

test("an alarm keeps the sender's priority unless a rule gives another, and a post is never urgent by a rule", () => {
  const priority = (source: Partial<Source>) => decided(source, { priority: 'high' }).priority
  expect(priority({ alarmRule })).toBe('urgent')
  expect(priority({ alarmRule: { ...alarmRule, keepsPriority: true } })).toBe('high')
  expect(priority({ rules: [rule('smoke', 'ring')], alarmRule })).toBe('high')
  expect(priority({ rules: [rule('smoke', 'ring', { priority: 'normal' })] })).toBe('normal')
  expect(decided({ rules: [rule('smoke in hall', 'post')] }, { priority: 'urgent' }).priority).toBe('high')
})

test("a rule's key replaces the sender's, also in its all-clear", () => {
  const rules = [rule('smoke in', 'ring', { key: 'smoke {after}' })]
  expect(decided({ rules }, { key: 'panel' }).key?.name).toBe('smoke hall 2')
  expect(decided({ rules }, { key: 'panel', isClear: true }).key?.name).toBe('smoke hall 2')
  expect(decided({ rules: [rule('link', 'ring')] }, linkDown).key?.name).toBe('link 7')
  // A parameter named `key` may be a credential.
  expect(outcomeOf(decided({}, { key: 'secret' })).key).toBeNull()
})

test("a format's options apply only to the fault that its own key names", () => {
  const members: Report['members'] = [['a', '1']]
  const report = { key: 'group', fields: { format: 'alertmanager' }, members }
  expect(decided({ alarmRule }, report).fault).toEqual({
    severity: 1,
    readings: true,
    ringAgainMs: defaultRingAgainMs,
    members,
  })
  expect(decided({ rules: [rule('smoke', 'ring', { key: 'smoke' })] }, report).fault).toEqual({
    severity: 1,
    senderKey: expect.any(String),
  })
})

test('the most rules with hostile phrases leave 32 KB to the last one', () => {
  const hostile = ['(a+)+$', '(.*a){20}', 'a'.repeat(sourceRuleLimits.textLength)]
  const rules = Array.from({ length: sourceRuleLimits.rules - 1 }, (_, index) =>
    rule(hostile[index % 3] ?? '', 'ignore'),
  )
  const { action, rule: matched } = decided(
    { rules: [...rules, rule('!', 'ring')] },
    { text: `${'a'.repeat(32_767)}!` },
  )
  expect([action, matched]).toEqual(['ring', { origin: 'source', position: sourceRuleLimits.rules }])
})
