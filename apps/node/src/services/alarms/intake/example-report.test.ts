import { proposeRule } from '@holdfast/api/contract/rule-proposal'
import { envelopeFields, fieldsFor, withExamples } from '@holdfast/api/contract/source-examples'
import { expect, test } from 'vitest'
import { decide, outcomeOf } from '../rules/decide.ts'
import { reportOfExample } from './example-report.ts'
import { alarmOfMessage } from './mqtt-payload.ts'

const alarmRule = { ack: { withinMs: 60_000, from: 'any' }, minPriority: 'normal' }
const outcomeUnder = (rule, report) => outcomeOf(decide({ rules: [rule], presets: [], alarmRule }, report))
const topic = 'oxy/events'
const taught = 'Probe 3 calibration complete'
const { when: proposed } = proposeRule({ body: taught, severity: 'normal', fields: { topic } }, 'ignore')

test.for([
  [taught, proposed],
  [taught, { contains: [`${topic}: ${taught}`] }],
  ['0', { fields: [{ name: 'payload', values: ['0'] }] }],
  ['{"state":"idle"}', { fields: [{ name: 'state', values: ['idle'] }] }],
])('the example %s with a topic has the result of real input', ([text, when]) => {
  const rule = { when, do: 'ignore' }
  const real = outcomeUnder(rule, alarmOfMessage(topic, Buffer.from(text)))
  expect(real.outcome).toBe('ignore')
  expect(outcomeUnder(rule, reportOfExample({ text, fields: { topic } }))).toEqual(real)
})

test.for([
  ['coldStart', { fields: [{ name: 'Trap', values: ['coldStart'] }] }],
  [
    'Lamp test',
    {
      contains: ['Trap 1.3.6.1.4.1.9.0.1: Lamp test'],
      fields: [{ name: 'trap', values: ['1.3.6.1.4.1.9.0.1'] }],
    },
  ],
])('the example %s meets a rule for its trap only with that field', ([text, when]) => {
  const rule = { when, do: 'ignore' }
  expect(outcomeUnder(rule, reportOfExample({ text, fields: fieldsFor(rule) })).outcome).toBe('ignore')
  expect(outcomeUnder(rule, reportOfExample({ text })).outcome).toBe('ring')
})

test('a rule suggests its topic, and the same text in another topic is another example', () => {
  expect(envelopeFields([{ when: {} }, { when: proposed }])).toEqual({ topic })
  const examples = [topic, 'oxy/faults'].map((topic) => ({ text: taught, fields: { topic } }))
  expect(withExamples(examples.slice(0, 1), examples)).toEqual(examples)
})
