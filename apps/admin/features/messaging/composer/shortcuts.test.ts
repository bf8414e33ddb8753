import { expect, test } from 'vitest'
import { shortcodes } from '../../../live/emoji/shortcodes.ts'
import { firstShortcode, matchingNames, shortcutAt } from './shortcuts.ts'

test.each([
  ['ok :thumbsup:', 'thumbsup'],
  [':+1', '+1'],
  ['see #tra', 'tra'],
  ['at 12:30', undefined],
  ['berth #3', undefined],
  ['fe80::ab', undefined],
  [':D', undefined],
  ['`a :smile', undefined],
])('the shortcut at the end of %s', (text, query) => {
  expect(shortcutAt(text, text.length)?.query).toBe(query)
})

test('an exact shortcode comes first, and one in code gets no hint', () => {
  expect(matchingNames('fire', shortcodes.keys())[0]).toBe('fire')
  expect(firstShortcode('` :fire: ` :nothing: :warning: ice', shortcodes)).toMatchObject({
    start: 21,
    emoji: '⚠️',
  })
})
