import { type SettingValue, settingText } from '@holdfast/api/contract/node-config'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { groupSettings, valueText, withLabels } from './labelled-settings.ts'
import { draftOf, draftSchema } from './setting-draft.ts'
import { settingLabels } from './setting-labels.ts'

const setting = (key: string, value: SettingValue) =>
  withLabels([
    {
      key,
      description: 'From the node.',
      value,
      configured: value,
      default: null,
      source: 'default',
      locked: false,
      lockReason: null,
      restartPending: false,
      appliesImmediately: false,
      choices: null,
    },
  ])[0]!

function savedUnchanged(key: string, value: SettingValue) {
  const shown = setting(key, value)
  return draftSchema(shown).parse(draftOf(shown))
}

test('every number in range survives the conversion to its displayed unit', async () => {
  for (const [key, { number }] of Object.entries(settingLabels))
    if (number !== undefined)
      await fc.assert(
        fc.property(fc.integer(number), (value) => {
          expect(savedUnchanged(key, value)).toBe(String(value))
        }),
      )
})

test.each<[string, SettingValue, string]>([
  ['raftElectionMs', 1001, '1.001 seconds'],
  ['hstsSeconds', 31_536_000, '365 days'],
  ['hstsSeconds', 86_401, '86,401 seconds'],
  ['hstsSeconds', 0, 'Off'],
  ['clusterAddress', null, 'Automatic'],
  ['fileCacheMb', 2048, '2 GB'],
  ['port', 7443, '7443'],
  ['logLevel', 'warn', 'Warnings and errors'],
  ['publicNames', ['a.lan', 'b.lan'], 'a.lan, b.lan'],
  ['ofANewerNode', 1500, '1500'],
])('%s = %j is shown as "%s" and saved unchanged', (key, value, text) => {
  expect(valueText(setting(key, value).label, value)).toBe(text)
  expect(savedUnchanged(key, value)).toBe(settingText(value))
})

test.each([
  ['', 'Allowed range: 0.05 seconds to 50 seconds.'],
  ['3000s', 'Allowed range: 0.05 seconds to 50 seconds.'],
  ['1.0005s', 'Enter a multiple of 0.001 seconds.'],
])('"%s" is rejected in the displayed unit', (text, message) => {
  const shown = setting('raftElectionMs', 1000)
  expect(draftSchema(shown).safeParse({ ...draftOf(shown), text }).error?.issues).toMatchObject([{ message }])
})

test('the filter matches keys, names and values, also of unknown settings', () => {
  const all = [setting('raftElectionMs', 1000), setting('port', 7443), setting('ofANewerNode', 1)]
  const found = (search: string) =>
    groupSettings(all, search).flatMap(({ settings }) => settings.map(({ key }) => key))
  expect(found('')).toEqual(['port', 'raftElectionMs', 'ofANewerNode'])
  expect(found('RAFTELECTION')).toEqual(['raftElectionMs'])
  expect(found(' timeout leader')).toEqual(['raftElectionMs'])
  expect(found('7443')).toEqual(['port'])
})
