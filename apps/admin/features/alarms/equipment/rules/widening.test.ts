import { proposeRule } from '@holdfast/api/contract/rule-proposal'
import type { SourceRule } from '@holdfast/api/contract/source-rules'
import { expect, test } from 'vitest'
import { wideningOf } from './widening.ts'

const body = 'Port 1/0/12, link 12 changed state to down'
const { when } = proposeRule({ body, severity: 'normal', fields: { topic: 'hall/1' } }, 'ignore')
const widened = (change: SourceRule['when']): string[] =>
  wideningOf(body, when, { do: 'ignore', when: { ...when, ...change } })

test('a proposal and a narrower rule have no warning', () => {
  expect(widened({})).toEqual([])
  expect(widened({ contains: [body.toUpperCase(), 'uplink'], maxSeverity: 'low' })).toEqual([])
})

test('a dropped number is shown with a text about something else', () => {
  expect(widened({ contains: ['Port 1/0/12, link', 'changed state to down'] })).toEqual([
    'It also matches texts without “12”.',
    'It applies to other numbers too, as in “Port 1/0/12, link 13 changed state to down”.',
  ])
})

test.each<[SourceRule['when'], string]>([
  [{ contains: ['Port 1/0/12, link 12 changed state to'] }, 'without “down”'],
  [{ contains: ['Port', 'down'] }, 'without “1/0/12, link 12 changed state to”'],
  [{ contains: [] }, 'quiets any text'],
  [{ fields: [] }, 'other values of the field topic'],
  [{ fields: [{ name: 'topic', values: ['hall/1', 'hall/2'] }] }, 'other values of the field topic'],
  [{ maxSeverity: undefined }, 'more severe input, up to “Urgent”'],
])('%j is explained', (change, sentence) => {
  expect(widened(change)[0]).toContain(sentence)
})
