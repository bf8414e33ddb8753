import type { InputOutcome } from '@holdfast/api/contract/equipment'
import { expect, test } from 'vitest'
import { changeTexts } from './rule-text.ts'

const current: InputOutcome = { outcome: 'ring', rule: { origin: 'default' }, priority: 'normal', key: null }

test('a change shows the previous result, also if only the alarm key differs', () => {
  expect(changeTexts({ current, changed: { ...current, outcome: 'ignore' } }, [])).toEqual({
    outcome: 'Ignored (previously: Alarm)',
    fault: false,
  })
  const keyed = { ...current, key: 'Ozon Leck' }
  expect(changeTexts({ current, changed: keyed }, []).fault).toBe(
    'Fault: Ozon Leck (previously: No alarm key)',
  )
  expect(changeTexts({ current: keyed, changed: current }, []).fault).toBe(
    'No alarm key (previously: Fault: Ozon Leck)',
  )
})
