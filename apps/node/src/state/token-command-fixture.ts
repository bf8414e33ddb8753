import * as fc from 'fast-check'
import { pick } from './value-fixture.ts'

const program = pick('p', 6)
const id = pick('s', 4)
const token = fc.record({
  id,
  hash: fc.constantFrom('t1', 't2', 't3', 't4', 't5'),
  lifeMs: fc.constantFrom(null, 1_000_000, -1),
})
const pushCa = fc.constant({ pem: 'PEM', fingerprints: ['AB:CD'] })
const alarmRule = fc.constant({ ack: { withinMs: 60_000, from: 'any' }, minPriority: 'high' } as const)
const sourceRules = fc.shuffledSubarray([
  { when: { contains: ['on battery'] }, do: 'ring', key: 'power', repeats: true },
  { when: { fields: [{ name: 'state', values: ['ok'] }] }, do: 'clear', key: 'power' },
  { when: {}, do: 'ignore' },
])
const wordings = fc.subarray(['a', 'b', 'c'].map((id) => ({ id, rule: 'rule', text: `Text ${id}` })))

/** Payloads of the commands about tokens and copies; their programs, sessions and channels are those of the other commands. */
export const tokenPayloads = {
  'message.export': fc.record({ channel: pick('c', 4), from: fc.constant(null), to: fc.constant(null) }),
  'message.settleForProgram': fc.record({ program, ids: fc.subarray(['t1', 't2']), post: fc.boolean() }),
  'token.create': fc.record({
    id: program,
    name: fc.constantFrom('eva', 'pump', 'gate', 'lift'),
    displayName: fc.constant('Pump'),
    channels: fc.uniqueArray(pick('c', 4), { maxLength: 2 }),
    can: fc.constantFrom(['read'], ['post'], ['read', 'post'], ['post', 'device']),
    networks: fc.constantFrom([], ['10.0.0.0/8']),
    token,
  }),
  'token.createWithPushCa': fc.record({
    id: program,
    name: fc.constantFrom('eva', 'pager'),
    displayName: fc.constant('Pager'),
    channels: fc.uniqueArray(pick('c', 4), { maxLength: 2 }),
    can: fc.constant(['read']),
    networks: fc.constant([]),
    pushTo: fc.constant('https://pager.internal/'),
    pushCa,
    token,
  }),
  'token.createWithAlarmRule': fc.record({
    id: program,
    name: fc.constantFrom('eva', 'ups'),
    displayName: fc.constant('UPS'),
    channels: fc.uniqueArray(pick('c', 4), { maxLength: 2 }),
    can: fc.constantFrom(['post'], ['post', 'device']),
    networks: fc.constant(['10.0.0.0/8']),
    alarmRule,
    token,
  }),
  'token.createWithHeartbeat': fc.record({
    id: program,
    name: fc.constantFrom('eva', 'gauge'),
    displayName: fc.constant('Gauge'),
    channels: fc.uniqueArray(pick('c', 4), { maxLength: 2 }),
    can: fc.constantFrom(['read'], ['post']),
    networks: fc.constant([]),
    expectEveryMs: fc.constant(60_000),
    token,
  }),
  'token.setHeartbeat': fc.record({ program, expectEveryMs: fc.constantFrom(null, 60_000) }),
  'token.setAlarmRule': fc.record({ program, alarmRule: fc.option(alarmRule) }),
  'source.setRules': fc.record(
    {
      program,
      version: fc.nat({ max: 2 }),
      rules: sourceRules,
      presets: fc.subarray(['ups-mib']),
      keysSpanTopics: fc.boolean(),
      isLog: fc.boolean(),
      encoding: fc.constant('latin1'),
      examples: fc.subarray([{ text: 'On battery' }]),
      wordings,
    },
    { requiredKeys: ['program'] },
  ),
  'source.setWordings': fc.record({ program, confirm: wordings, withdraw: fc.subarray(['a', 'b']) }),
  'token.setNetworks': fc.record({ program, networks: fc.constant(['10.0.1.7']) }),
  'token.setPushCa': fc.record({ program, pushCa: fc.option(pushCa) }),
  'token.rotate': fc.record({ program, token, overlapMs: fc.constantFrom(0, 5, 1_000_000) }),
  'token.setSnmpUser': fc.record({
    program,
    user: fc.constantFrom(null, { view: { name: 'ups', auth: 'sha', priv: null }, sealed: 'sealed' }),
  }),
  'ownership.takeOver': fc.record({
    keepTokens: fc.boolean(),
    ids: fc.array(fc.oneof(program, fc.constantFrom('mail-relay', 'audit-forwarding')), { maxLength: 2 }),
  }),
  'token.revoke': fc.record({ program, token: id }, { requiredKeys: ['program'] }),
}
