import type { SnmpUser } from '@holdfast/api/contract/snmp-users'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { cases } from '../../../../test/effort.ts'
import { seedOr } from '../../../../test/seed.ts'
import { Decoder } from '../../../platform/decoder.ts'
import { decide } from '../rules/decide.ts'
import type { Alarm } from './alarm.ts'
import { SnmpReceiver } from './snmp.ts'
import { encode, encodeInteger, encodeOid, tags } from './snmp-ber.ts'
import type { Notification } from './snmp-pdu.ts'
import { pduTags } from './snmp-pdu.ts'
import { alarmOfTrap } from './snmp-text.ts'

const from = { address: '10.0.1.7', port: 40_000 }
const maker = '1.3.6.1.4.1.32473'
const ups = '1.3.6.1.2.1.33'
const user: SnmpUser = {
  name: 'monitor',
  auth: { protocol: 'sha', password: 'auth-secret' },
  priv: { protocol: 'aes', password: 'priv-secret' },
}
/** A cold start of that user, captured from Net-SNMP's snmptrap. */
const v3Trap = Buffer.from(
  '3081950201033011020435fc52fa020300ffe30401030201030435303304088000000001020304020101020322754804076d' +
    '6f6e69746f72040c7ffa91f853a5306c5a4641400408304fe67714f7d1560446a38793fecead03691a268598037260f50510' +
    '03fbedabd36980e0b887773bfa44328a8810eaafed9dd55392ee97981658490ec331c352cf895c92b9170cff2a8a71435e92' +
    '3ee6',
  'hex',
)

const value = (tag: number, hex: string) => encode(tag, Buffer.from(hex, 'hex'))
const text = (latin1: string) => encode(tags.octets, Buffer.from(latin1, 'latin1'))
type Variables = [oid: string, value: Buffer][]
const list = (variables: Variables) =>
  encode(tags.sequence, ...variables.map(([oid, each]) => encode(tags.sequence, encodeOid(oid), each)))
const integers = (...values: number[]) => values.map((each) => encodeInteger(each))

function v2c(
  oid: string,
  variables: Variables = [],
  { tag = pduTags.trap as number, id = 1, uptime = '07' } = {},
): Buffer {
  const all = list([
    ['1.3.6.1.2.1.1.3.0', value(0x43, uptime)],
    ['1.3.6.1.6.3.1.1.4.1.0', encodeOid(oid)],
    ...variables,
  ])
  return encode(tags.sequence, encodeInteger(1), text('public'), encode(tag, ...integers(id, 0, 0), all))
}

function v1(enterprise: string, agent: string, generic: number, specific: number): Buffer {
  const fields = [
    encodeOid(enterprise),
    value(0x40, agent),
    ...integers(generic, specific),
    value(0x43, '07'),
  ]
  return encode(tags.sequence, encodeInteger(0), text('public'), encode(pduTags.trapV1, ...fields, list([])))
}

function receiving(store: () => Promise<boolean> = async () => true, known: SnmpUser | null = null) {
  const [alarms, drops]: [Alarm[], string[]] = [[], []]
  const receiver = new SnmpReceiver({
    take: (alarm) => {
      alarms.push(alarm)
      return store()
    },
    drop: (_address, reason, detail) => void drops.push(`${reason}: ${detail}`),
    snmpUserAt: () => known,
    traitsAt: () => ({ rings: false }),
  })
  return { alarms, drops, receive: (datagram: Buffer) => receiver.receive(datagram, from) }
}

async function alarmOf(datagram: Buffer): Promise<Alarm | undefined> {
  const { receive, alarms } = receiving(undefined, datagram === v3Trap ? user : null)
  expect(await receive(datagram)).toBeNull()
  return alarms.map(({ fields: _, formerName: __, isUnrated: ___, ...alarm }) => alarm)[0]
}

test('the uptime identifies an event, except during start-up', async () => {
  const stampAt = async (uptime: string) => (await alarmOf(v2c(`${maker}.1`, [], { uptime })))?.stamp
  expect([await stampAt('0fff'), await stampAt('010000')]).toEqual([undefined, '65536'])
})

test('link up clears the link down of the same interface, in any SNMP version', async () => {
  const { receive, alarms } = receiving()
  const link = (trap: number, ...variables: Variables) => receive(v2c(`1.3.6.1.6.3.1.1.5.${trap}`, variables))
  await link(3, ['1.3.6.1.2.1.2.2.1.1.7', encodeInteger(7)])
  await link(4, ['1.3.6.1.2.1.2.2.1.8.7', encodeInteger(1)])
  await receive(v1(maker, '0a000001', 3, 0))
  const source = { rules: [], presets: ['link-traps'], keysSpanTopics: false, alarmRule: null }
  expect(alarms.map((alarm) => decide(source, alarm))).toMatchObject([
    { action: 'ring', key: { name: 'link 7' } },
    { action: 'clear', key: { name: 'link 7' } },
    { action: 'clear', key: undefined },
  ])
  expect(alarms.map(({ formerName }) => formerName.name)).toEqual(['link 7', 'link 7', 'link '])
})

test.each<[string, Buffer]>([
  ['-41', encodeInteger(-41)],
  ['4294967295', value(0x41, '00ffffffff')],
  ['4294967295', value(0x42, 'ffffffff')],
  ['123.45 s', value(0x43, '3039')],
  ['16706', value(0x46, '4142')],
  ['18446744073709551615', value(0x46, '00ffffffffffffffff')],
  ['10.0.1.7', value(0x40, '0a000107')],
  ['2.999.4294967295', encodeOid('2.999.4294967295')],
  ['21.3', value(0x44, '9f780441aa6666')],
  ['null', value(0x05, '')],
  ['""', text('')],
  ['00', text('\0')],
  ['00:1b:21:3c:4d:00', value(tags.octets, '001b213c4d00')],
  ['a4:5e:60:c1:d2:e3', value(tags.octets, 'a45e60c1d2e3')],
  ['2026-12-26 10:00:05 +01:00', value(tags.octets, '07ea0c1a0a0005002b0100')],
  ['0a:00', value(0x40, '0a00')],
  ['01:02', value(0x5f, '0102')],
])('a variable with the value %s is shown beside a text', async (shown, encoded) => {
  const trap = v2c(`${maker}.0.1`, [
    [`${maker}.1`, text('Rack 2')],
    [`${maker}.2`, encoded],
  ])
  expect(await alarmOf(trap)).toEqual({
    text: `Trap ${maker}.0.1: Rack 2, ${maker}.2 = ${shown}`,
    envelopeLength: `Trap ${maker}.0.1: `.length,
    priority: 'normal',
  })
})

test.each([
  ['On battery\0\0\0', 'On battery'],
  ['On battery\0since noon', 'On battery since noon'],
  ['T\xc3\xbcr offen', 'Tür offen'],
])('the octet string %j is text', async (bytes, shown) => {
  expect((await alarmOf(v2c(maker, [[maker, text(bytes)]])))?.text).toBe(`Trap ${maker}: ${shown}`)
})

test.each([
  ['T\xfcr offen', 'windows-1252', 'Tür offen'],
  ['9 \xb0C\0', 'windows-1252', '9 °C'],
  ['\x84Halle 2\x93 kostet 5 \x80', 'windows-1252', '„Halle 2“ kostet 5 €'],
  ['\xcf\xee\xe6\xe0\xf0', 'windows-1251', 'Пожар'],
  ['\xf0\xde\xf1\x41\xe9\xc4', 'windows-1252', 'f0:de:f1:41:e9:c4'],
])('the octet string %j is read in the encoding %s', (bytes, encoding, shown) => {
  const varbinds = [{ oid: maker, tag: tags.octets, content: Buffer.from(bytes, 'latin1') }]
  const alarm = alarmOfTrap({ oid: maker, varbinds } as Notification, new Decoder(encoding))
  expect([alarm.fields?.[maker], alarm.isUnreadable]).toEqual([shown, undefined])
})

const lowBattery: Variables = [[`${ups}.1.6.2.1.2.4`, encodeOid(`${ups}.1.6.3.3`)]]

test.each<[Alarm, Buffer]>([
  [
    { text: 'link down: ifOperStatus.7 = down (2)', priority: 'normal' },
    v2c('1.3.6.1.6.3.1.1.5.3', [['1.3.6.1.2.1.2.2.1.8.7', encodeInteger(2)]]),
  ],
  [
    { text: 'UPS on battery: upsEstimatedMinutesRemaining = 12', priority: 'high' },
    v2c(`${ups}.2.1`, [[`${ups}.1.2.3.0`, encodeInteger(12)]]),
  ],
  [{ text: 'UPS alarm: low battery', priority: 'urgent' }, v2c(`${ups}.2.3`, lowBattery)],
  [{ text: 'UPS alarm cleared: low battery', priority: 'normal' }, v2c(`${ups}.2.4`, lowBattery)],
  [{ text: 'UPS on battery', priority: 'high', device: '10.0.0.1' }, v1(`${ups}.2`, '0a000001', 6, 1)],
  [{ text: 'cold start', priority: 'normal' }, v1(maker, '00000000', 0, 0)],
  [
    { text: `Trap ${maker}`, priority: 'normal', device: '10.0.0.2' },
    v2c(maker, [
      ['1.3.6.1.6.3.18.1.3.0', value(0x40, '0a000002')],
      ['1.3.6.1.6.3.18.1.4.0', text('community')],
    ]),
  ],
  [{ text: 'cold start', priority: 'normal' }, v3Trap],
])('a trap becomes %j', async (alarm, datagram) => {
  expect(await alarmOf(datagram)).toEqual(alarm)
})

test('an inform is answered only after it is stored, and a retransmission is stored once', async () => {
  let stored = Promise.withResolvers<boolean>()
  const { receive, alarms } = receiving(() => stored.promise)
  const inform = (id: number) => v2c(`${maker}.${id}`, [], { tag: pduTags.inform, id })
  stored.resolve(false)
  expect(await receive(inform(1))).toBeNull()
  stored = Promise.withResolvers()
  const replies = [1, 2, 1].map((id) => receive(inform(id)))
  stored.resolve(true)
  expect(await Promise.all(replies)).toEqual(
    [1, 2, 1].map((id) => v2c(`${maker}.${id}`, [], { tag: pduTags.response, id })),
  )
  expect(alarms.map((alarm) => alarm.text)).toEqual([1, 1, 2].map((id) => `Trap ${maker}.${id}`))
})

test.each<[string, SnmpUser | null]>([
  ['unknown user', null],
  ['unknown user', { ...user, name: 'other' }],
  ['the security level must be authNoPriv', { ...user, priv: undefined }],
  ['wrong authentication password', { ...user, auth: { protocol: 'sha', password: 'another one' } }],
  ['wrong authentication password', { ...user, auth: { ...user.auth, protocol: 'sha-256' } }],
  ['wrong privacy password', { ...user, priv: { protocol: 'aes', password: 'another one' } }],
  ['wrong privacy password', { ...user, priv: { protocol: 'des', password: 'priv-secret' } }],
])('an SNMPv3 trap is dropped: %s', async (problem, known) => {
  const { receive, alarms, drops } = receiving(undefined, known)
  expect(await receive(v3Trap)).toBeNull()
  expect(alarms).toEqual([])
  expect(drops).toEqual([expect.stringContaining(`unauthenticated: SNMPv3 user "monitor": ${problem}`)])
})

test.each([
  ['SNMPv1', v1(maker, '0a000001', 6, 1)],
  ['SNMPv2c', v2c(`${ups}.2.4`, lowBattery, { tag: pduTags.inform })],
])('a source with an SNMPv3 user cannot be impersonated by %s', async (version, datagram) => {
  const { receive, alarms, drops } = receiving(undefined, user)
  expect([await receive(datagram), alarms]).toEqual([null, []])
  expect(drops).toEqual([`unauthenticated: ${version}: the source has an SNMPv3 user, so it must use SNMPv3`])
})

test("a vendor's trap rings under any lowest priority, until a rule decides it", async () => {
  const { receive, alarms } = receiving()
  for (const oid of [`${maker}.0.1`, `${maker}.0.2`, '1.3.6.1.6.3.1.1.5.1']) await receive(v2c(oid))
  const alarmRule = { ack: { withinMs: 60_000, from: 'any' }, minPriority: 'urgent' } as const
  const rules = [{ when: { fields: [{ name: 'trap', values: [`${maker}.0.2`] }] }, do: 'post' as const }]
  const source = { rules, presets: [], keysSpanTopics: false, alarmRule }
  expect(alarms.map((alarm) => decide(source, alarm).action)).toEqual(['ring', 'post', 'post'])
  expect(decide({ ...source, alarmRule: null }, alarms[0] as Alarm).action).toBe('post')
})

test('a damaged datagram is posted, dropped or answered, and never crashes the receiver', async () => {
  const samples = [
    v2c(`${ups}.2.3`, lowBattery, { tag: pduTags.inform }),
    v1(maker, '0a000001', 6, 1),
    v3Trap,
  ]
  const damage = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 3 })
  await fc.assert(
    fc.property(fc.constantFrom(...samples), damage, async (sample, changes) => {
      const datagram = Buffer.from(sample)
      for (const [at, byte] of changes) datagram[at % datagram.length] = byte
      const { receive, alarms, drops } = receiving(undefined, sample === v3Trap ? user : null)
      const reply = await receive(datagram)
      expect(alarms.length + drops.length).toBeLessThan(2)
      expect(alarms.length + drops.length === 1 || reply !== null).toBe(true)
    }),
    { seed: seedOr(28), numRuns: cases(5000, 500) },
  )
})
