import { pairKeyOf, proposePair } from '@holdfast/api/contract/rule-pair'
import { proposeRule } from '@holdfast/api/contract/rule-proposal'
import { sourceRule } from '@holdfast/api/contract/source-rules'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { cases } from '../../../../test/effort.ts'
import { decide } from './decide.ts'
import { noKnowledge, wordingOf } from './wordings.ts'

const alarmRule = { ack: { withinMs: 60_000, from: 'any' }, minPriority: 'normal' }
const exampleOf = (body) => ({ body, severity: 'normal', fields: {} })

/** Accepts both proposals, as the dialog saves them. @returns whether an all-clear ends a fault */
function taught(fault, allClear, options = {}) {
  const alone = { ...proposeRule(exampleOf(fault), 'ring'), do: 'ring', ...options }
  const {
    ring = alone.when.contains,
    clear = proposeRule(exampleOf(allClear), 'clear').when.contains,
    key = pairKeyOf(alone),
  } = proposePair(alone, exampleOf(allClear)) ?? {}
  const rules = [
    sourceRule.parse({ when: { contains: clear }, do: 'clear', key }),
    sourceRule.parse({ when: { contains: ring }, do: 'ring', key }),
  ]
  const known = { ...noKnowledge, isConfirmed: (id) => id === wordingOf(rules[0], allClear).id }
  const send = (text) => decide({ rules, presets: [], alarmRule }, { text, priority: 'normal' }, known)
  return (report, recovery) => {
    const [first, second] = [send(report), send(recovery)]
    expect(first, report).toMatchObject({ action: 'ring', newWording: undefined })
    return second.action === 'clear' && second.key.name === first.key?.name
  }
}

const oxygen = ['Tank 3 oxygen LOW 5.8 mg/l', 'Tank 3 oxygen normal 8.4 mg/l']
const fuel = (unit, state, hours) =>
  `Generator ${unit} ${state}: Low fuel level: Time: 09.01.2027 10:02. Engine hours: ${hours}.`
const generator = [fuel(1, 'alarm', 1204), fuel(1, 'alarm cleared', 1204)]
const pump = [
  '09.01.2027 10:41:07 Pumpe 1 Störung Motorschutz',
  '09.01.2027 10:43:55 Pumpe 1 Störung behoben',
]
const call = ['Call room 12', 'Cancel room 12']
const fridge = ['Fridge 2: 9.5 °C too warm', 'Fridge 2: 4.0 °C in range']
const lines = ['Fire alarm\nRoom 12', 'Fire alarm reset\nRoom 12']

// biome-ignore format: a table
test.for([
  [oxygen, 'Tank 3 oxygen LOW 5.1 mg/l', 'Tank 3 oxygen normal 7.9 mg/l', true],
  [oxygen, 'Tank 12 oxygen LOW 6.0 mg/l', 'Tank 12 oxygen normal 9 mg/l', true],
  [oxygen, 'Tank 12 oxygen LOW 6.0 mg/l', 'Tank 5 oxygen normal 8.1 mg/l', false],
  [oxygen, 'Tank 12 oxygen LOW 6.0 mg/l', 'Tank 12 oxygen not normal 4.1 mg/l', false],
  [oxygen, 'Tank 12 oxygen LOW 6.0 mg/l', 'Tank 12 oxygen normal ---- mg/l', false],
  [oxygen, 'Tank 8 temperature HIGH 16.2 C', 'Tank 8 oxygen normal 8.8 mg/l', false],
  [generator, fuel(2, 'alarm', 97), fuel(2, 'alarm cleared', 98), true],
  [generator, fuel(2, 'alarm', 97), fuel(1, 'alarm cleared', 97), false],
  [generator, fuel(2, 'alarm', 97).replace('Low fuel', 'Low oil'), fuel(2, 'alarm cleared', 98), false],
  [pump, '13.01.2027 22:14:31 Pumpe 2 Störung Motorschutz', '13.01.2027 22:40:10 Pumpe 2 Störung behoben', true],
  [pump, '13.01.2027 22:14:31 Pumpe 2 Störung Motorschutz', '13.01.2027 22:25:02 Pumpe 2 Störung nicht behoben', false],
  [call, 'Call room 14', 'Cancel room 14', true],
  [call, 'Call room 14', 'Cancel room 12', false],
  [['Call room 12', 'Cancel room 14'], 'Call room 15', 'Cancel room 16', false],
  [['Call room 12 C', 'Cancel room 12 C'], 'Call room 15 C', 'Cancel room 16 C', false],
  [fridge, 'Fridge 2: 12.0 °C too warm', 'Fridge 2: 5.5 °C in range', true],
  [fridge, 'Fridge 2: 12.0 °C too warm', 'Fridge 3: 5.5 °C in range', false],
  [['Battery low 9%', 'Battery charged 100%'], 'Battery low 12%', 'Battery charged 98%', true],
  [lines, ...lines, true],
  [lines, 'Fire alarm\nRoom 14', 'Fire alarm reset\nRoom 12', false],
  [['Pump 1 not running', 'Pump 1 running'], 'Pump 1 not running', 'Pump 1 running', true],
  [[...call, { delayMs: 60_000 }], 'Call room 14', 'Cancel room 14', false],
  [[...oxygen, { priority: 'high' }], 'Tank 3 oxygen LOW 5.1 mg/l', 'Tank 3 oxygen normal 7.9 mg/l', true],
])('case %#', ([examples, report, recovery, isEnded]) => {
  expect(taught(...examples)(report, recovery), recovery).toBe(isEnded)
})

test('a proposed pair ends its own example’s fault, and never one with other numbers', async () => {
  const part = fc.constantFrom('#', '#', 'Room', 'bed', 'pump', '21.5 °C', '80%', '12:03:44', '\n', 'Zone:')
  const labels = 'site hall ward bay line door unit port rack'.split(' ')
  const parts = fc.array(part, { maxLength: 4 })
  const numbers = fc.array(fc.integer({ min: 1, max: 3 }), { minLength: 8, maxLength: 8 })
  await fc.assert(
    fc.property(parts, parts, numbers, numbers, numbers, (before, after, own, first, second) => {
      const textOf = (state, values) =>
        [...before, state, ...after]
          .map((each, at) => (each === '#' ? `${labels[at]} ${values[at % 8]}` : each))
          .join(' ')
      const ends = taught(textOf('failed', own), textOf('restored', own))
      expect(ends(textOf('failed', own), textOf('restored', own))).toBe(true)
      if (textOf('', first) !== textOf('', second))
        expect(ends(textOf('failed', first), textOf('restored', second))).toBe(false)
    }),
    { numRuns: cases(5000, 300) },
  )
})
