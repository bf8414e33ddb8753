import { expect, expectTypeOf, test } from 'vitest'
import * as z from 'zod'
import { facilitySettings } from '../facility-settings.ts'
import { TestMachine } from '../machine-fixture.ts'
import type { storeSetting } from '../store-setting.ts'
import { Settings } from './settings.ts'
import { channelOfSetting, declarationOf, settingsByKey, settingsByPrefix } from './table.ts'

const declared = Object.entries({ ...settingsByKey, ...settingsByPrefix })

test('each default satisfies its schema, and no key has 2 declarations', () => {
  for (const [key, { schema, default: value }] of declared) {
    expect(schema.safeParse(value).error, key).toBeUndefined()
    // This throws for a transform, which validation by encoding cannot run.
    expect(() => z.toJSONSchema(schema), key).not.toThrow()
    expect(
      Object.keys(settingsByPrefix).filter((prefix) => key !== prefix && key.startsWith(prefix)),
    ).toEqual([])
  }
})

test('reads and writes are typed by key', () => {
  const settings = new Settings()
  // @ts-expect-error The key is not declared.
  expect(settings.get('polcy')).toBeUndefined()
  expectTypeOf(settings.get('alarms.policy.c_1').senderId).toEqualTypeOf<string | null>()
  expectTypeOf<Parameters<typeof storeSetting<'defaultChannels'>>[2]>().toEqualTypeOf<string[]>()
})

test('edge nodes receive only these settings', () => {
  const keysOf = (scope: string) => declared.filter(([, { edges }]) => edges === scope).map(([key]) => key)
  expect(keysOf('all')).toEqual([
    'facility',
    'domain',
    'policy',
    'ca',
    'certificate.anchors',
    'programs.paused',
    'alarms.sender',
    'duty.roles',
    'duty.role.',
    'duty.holders.',
  ])
  expect(keysOf('derived')).toEqual(['alerts.site'])
  expect(keysOf('channel')).toEqual(['alarms.policy.', 'alarms.silences.', 'channel.selfAppointed.'])
  expect([channelOfSetting('alarms.policy.c_1'), channelOfSetting('duty.role.r_1')]).toEqual(['c_1', null])
  expect(declarationOf('constructor')).toBeUndefined()
})

test("a newer version's policy is applied, and survives a restart and another change", () => {
  using node = new TestMachine().setUp()
  const newer = { passwordMinLength: 200, uncheckedFiles: 'reject', newRule: { isStrict: true } }
  node.control('settings.update', { version: 1, policy: newer, facility: null })
  node.restart()
  node.control('settings.update', { version: 2, policy: { sessionDays: 3 }, facility: null })
  expect(facilitySettings(node.machine.directory)).toMatchObject({ ...newer, sessionDays: 3, version: 3 })
})

test.each([
  ['policy', { newRule: true }, false],
  ['policy', { passwordMinLength: 200 }, true],
  ['policy', 'text', true],
  ['duty.role.r_1', null, false],
  ['duty.role.r_1', { name: 'Doctor' }, true],
] as const)('%s = %j reads unchanged; invalid: %s', (key, value, isInvalid) => {
  const settings = new Settings()
  settings.load(key, { value: JSON.stringify(value), version: 1 })
  expect(settings.get(key)).toEqual(value)
  expect(settings.isInvalid(key)).toBe(isInvalid)
})
