import { expect, test } from 'vitest'
import { accountChange, choiceFor } from './language-choice.ts'

const unsaved = { language: 'fr', isUnsaved: true } as const

test.each([
  ['the account applies in a new browser', { language: 'de' }, null, { language: 'de' }],
  ['the previous user’s choice is dropped', {}, { session: 'other', ...unsaved }, { language: null }],
  ['an offline choice is kept', { language: 'de' }, { session: 's', ...unsaved }, unsaved],
  ['a choice at sign-in is adopted', {}, { session: null, ...unsaved }, unsaved],
  [
    'a choice at sign-in does not replace the account’s',
    { language: 'de' },
    { session: null, ...unsaved },
    { language: 'de' },
  ],
  ['a later version’s language is ignored', { language: 'ja' }, null, { language: null }],
])('%s', (_, account, stored, expected) =>
  expect(choiceFor('s', account, stored)).toEqual({ session: 's', ...expected }),
)

test('only the first translated browser sets the language of pagers by itself', () => {
  const none = { session: 's', language: null }
  expect(accountChange(none, {}, 'de')).toEqual({ browserLanguage: 'de' })
  expect(accountChange(none, {}, 'en')).toBeNull()
  expect(accountChange(none, { browserLanguage: 'de' }, 'fr')).toBeNull()
  expect(accountChange({ ...none, isUnsaved: true }, { language: 'de' }, 'en')).toEqual({
    language: null,
    browserLanguage: 'en',
  })
})
