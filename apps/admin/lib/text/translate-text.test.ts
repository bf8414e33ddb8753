import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { textTranslator } from './translate-text.ts'

const translate = textTranslator({
  'must be {0}': 'muss {0} sein',
  'must be at least {0}': 'muss mindestens {0} sein',
  'a number': 'eine Zahl',
  Password: 'Passwort',
  'with {0} of {1} files (*)': 'von {1} Dateien {0}',
})

test.each([
  ['Password', 'Passwort'],
  ['must be at least 5', 'muss mindestens 5 sein'],
  ['must be a number', 'muss eine Zahl sein'],
  ['must be Password', 'muss Password sein'],
  ['with 2 of 3 files (*)', 'von 3 Dateien 2'],
  ['has no translation', 'has no translation'],
  ['constructor', 'constructor'],
])('%s becomes %s', (english, german) => expect(translate(english)).toBe(german))

test('a value is inserted unchanged', () =>
  fc.assert(
    fc.property(fc.stringMatching(/^[$&{}01\\.a]{1,8}$/), (value) => {
      expect(translate(`must be at least ${value}`)).toBe(`muss mindestens ${value} sein`)
    }),
  ))
