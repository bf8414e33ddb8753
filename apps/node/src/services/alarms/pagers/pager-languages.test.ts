import { deadlineValue } from '@holdfast/api/contract/duration'
import { expect, test } from 'vitest'
import { createSay, english } from './pager-languages.ts'

test.each([
  ['de', 300_000, '5 Min.'],
  ['de', 90_000, '90 Sek.'],
  ['fr', 86_400_000, '1 j'],
  ['en', 300_000, '5m'],
])('regression: in %s, a deadline of %d ms is "%s"', (language, ms, text) => {
  const say = language === 'en' ? english : createSay(language, {}, () => undefined)
  expect(say(deadlineValue(ms)).replace(/\s/, ' ')).toBe(text)
})
