import { describe, expect, test } from 'vitest'
import { durationValue, inEnglish, joinTexts, msg, personValue, timeValue } from '../../contract/node-text.ts'
import { createRenderer, nodeTextOf, type RendererOptions } from './render.ts'

const messages: RendererOptions['messages'] = {
  '{0} needs help.': [['0'], ' braucht Hilfe.'],
  'Erased person': 'Gelöschte Person',
  '{0} alarms in {1}': [
    'In ',
    ['1'],
    ': ',
    ['0', 'plural', { one: ['#', ' Alarm'], other: ['#', ' Alarme'] }],
  ],
}
const rendererOf = (options: Partial<RendererOptions> = {}) =>
  createRenderer({ locale: 'de', messages, nameOf: () => undefined, isLocalTime: false, ...options })
const german = rendererOf()

test.each(['Stellv. Schichtleiter', "{0} {1} # '{' $& \\u0041", ' spaced '])(
  'the name "%s" stays text',
  (name) => expect(german(msg`${name} needs help.`)).toBe(`${name} braucht Hilfe.`),
)

test('a person has the current name, or else the name at the time of writing', () => {
  const text = msg`${personValue({ id: 'p_1', displayName: 'Ida Berg' })} needs help.`
  expect(rendererOf({ nameOf: (id) => (id === 'p_1' ? 'Ida Lund' : undefined) })(text)).toBe(
    'Ida Lund braucht Hilfe.',
  )
  expect(german(text)).toBe('Ida Berg braucht Hilfe.')
})

test('the placeholder for an erased person is translated, whether the text or the current name has it', () => {
  const help = (displayName: string) => msg`${personValue({ id: 'p_1', displayName })} needs help.`
  expect(german(help('Erased person'))).toBe('Gelöschte Person braucht Hilfe.')
  expect(rendererOf({ nameOf: () => 'Erased person' })(help('Ida Berg'))).toBe(
    'Gelöschte Person braucht Hilfe.',
  )
})

test('a translation may have plurals, and another order of the values', () =>
  expect([1, 1200].map((count) => german(msg`${count} alarms in ${'#ops'}`))).toEqual([
    'In #ops: 1 Alarm',
    'In #ops: 1.200 Alarme',
  ]))

test('only the message without a translation stays English', () => {
  const help = msg`${'Bo'} needs help.`
  expect(german(joinTexts([msg`It's new: ${help}`, { id: 'constructor' }, help]))).toBe(
    "It's new: Bo braucht Hilfe. constructor Bo braucht Hilfe.",
  )
})

test('an English duration has the symbols of the dialogs', () =>
  expect(rendererOf({ locale: 'en-US' })(durationValue(3_600_000, '1h'))).toBe('1 h'))

describe('a time', () => {
  const at = Date.UTC(2026, 0, 2, 3, 4)

  test('names its zone for a reader without one', () => {
    expect(german(timeValue(at, ''))).toBe('Fr., 2. Jan. 2026, 03:04 UTC')
    expect(german(timeValue(at + 5000, '', 'Europe/Berlin'))).toBe('Fr., 2. Jan. 2026, 04:04:05 MEZ')
  })

  test('is in the zone of a browser', () =>
    expect(rendererOf({ isLocalTime: true })(timeValue(at, '', 'Pacific/Chatham'))).toMatch(
      new RegExp(`2026, 0?${new Date(at).getHours()}:\\d\\d$`),
    ))

  test('keeps its English if it cannot be formatted', () =>
    expect([timeValue(at, 'noon', 'Mars/Olympus'), timeValue(1e300, 'never')].map(german)).toEqual([
      'noon',
      'never',
    ]))
})

test.each([
  [0, '0 Sek.'],
  [600_000, '10 Min.'],
  [5_400_000, '90 Min.'],
  [11_520_000, '3 Std. 12 Min.'],
])('a duration of %d ms is "%s"', (ms, text) =>
  expect(german(durationValue(ms, '')).replaceAll(/\s/g, ' ')).toBe(text),
)

test('a view’s text has an ID only if that says the same', () => {
  const [first, second] = [msg`${'Ann'} needs help.`, msg`${'Bo'} needs help.`]
  expect(nodeTextOf(inEnglish(second), { nodeTexts: [first, second] })).toBe(second)
  expect(nodeTextOf('Edited.', { data: { nodeText: first } })).toBeUndefined()
})
