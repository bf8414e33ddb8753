import { sourceRuleLimits, storedWording, wording } from '@holdfast/api/contract/source-rules'
import { expect, test } from 'vitest'
import { decide } from './decide.ts'
import { Review } from './review.ts'
import { noKnowledge } from './wordings.ts'

const rules = [
  { when: { contains: ['Spülung beendet'] }, do: 'ignore' },
  { when: { contains: ['Pump 11 running'] }, do: 'clear', key: 'pump-11' },
]
const warning = 'Ozon >5 mg, Ventil V2 SOFORT schliessen'
const textOf = (sentences, start = 'Spülung beendet.') =>
  `${start} ${'Der Filter wurde wie geplant gespült. '.repeat(sentences)}${warning}`

/** @param kept what is left of the report in the input log */
function reviewOf(report, kept = report) {
  const review = new Review({}, rules, noKnowledge)
  const { newWording } = decide({ rules, presets: [], alarmRule: null }, { ...report, priority: 'normal' })
  review.addInput(newWording, kept, 1)
  return review.wordings
}

test.for(['Spülung beendet.', 'Pump 12 running.'])('a long text after "%s" is listed whole', (start) => {
  const text = textOf(9, start)
  const found = reviewOf({ text: `oxy/events: ${text}`, envelopeLength: 12, fileNames: ['leak.txt'] })
  expect(found).toMatchObject([{ text: `${text}\nleak.txt` }])
  expect(wording.safeParse(storedWording(found[0])).success).toBe(true)
})

test('a text that cannot be shown whole is not offered', () => {
  const text = textOf(9)
  expect(reviewOf({ text }, { text: text.replace(warning, '…') })).toEqual([])
  expect(reviewOf({ text: textOf(sourceRuleLimits.reviewTextLength / 20) })).toEqual([])
})

test('other numbers than those of a rule that clears are listed as only posted', () => {
  expect(reviewOf({ text: 'Pump 12 running' })).toMatchObject([{ position: 2, action: 'post' }])
})
