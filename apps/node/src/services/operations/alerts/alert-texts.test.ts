import { createRenderer } from '@holdfast/api/client/translation/render'
import { inEnglish, msg, personValue } from '@holdfast/api/contract/node-text'
import { expect, test } from 'vitest'
import { testValues } from '../../../data/node-values-fixture.ts'
import { JobClock } from '../../../platform/jobs/jobs-fixture.ts'
import { wording } from '../../../platform/texts.ts'
import { erasedPersonName } from '../../../state/erased.ts'
import { alertTextLimits, withoutErasedNames } from './alert-texts.ts'
import { disconnectedText, reported } from './collector.ts'
import { fingerprintOf } from './edge-report.ts'
import { AlertHistory } from './history.ts'
import { notificationOf } from './notification.ts'

const facts = { level: 'warning', code: 'device-offline:d_1', since: 0 } as const
const ann = personValue({ id: 'p_ann', displayName: 'Dr. med. Ann' })
const offline = { ...facts, ...wording(msg`The device of ${ann} is offline.`) }
const rule = {
  id: 'ar_1',
  name: 'Ops',
  minLevel: 'info',
  delaySeconds: 0,
  target: { kind: 'mail', to: [] as string[] },
} as const

test('a report keeps a valid text, and needs none', () => {
  const plain = { ...facts, message: 'Low on space.' }
  expect(reported.parse([offline, plain])).toStrictEqual([offline, plain])
})

test.each([
  ['is malformed', { message: 'Low.', text: { id: 7 } }],
  ['says something else', { message: 'Low.', text: msg`All is well.` }],
  [
    'is too large',
    { message: 'Low.', text: { id: 'Low.', values: ['x'.repeat(alertTextLimits.textBytes)] } },
  ],
  ['has a truncated message', wording(msg`Low: ${'x'.repeat(alertTextLimits.messageChars)}`)],
])('an alert whose text %s arrives in English', (_, { message, text }) => {
  expect(reported.parse([{ ...facts, message, text }])).toStrictEqual([
    { ...facts, message: message.slice(0, alertTextLimits.messageChars) },
  ])
})

test('a changed text makes an edge node announce nothing', () => {
  expect(fingerprintOf([offline])).toBe(fingerprintOf([{ ...facts, ...wording(msg`Other.`) }]))
})

test('the post about a disconnected site is translated whole, and keeps its English', () => {
  const alert = {
    level: 'alert',
    code: 'site-disconnected',
    since: 0,
    node: 'St. Anna',
    ...wording(disconnectedText('St. Anna')),
  } as const
  const { text, subject } = notificationOf(rule, [{ kind: 'resolved', alert }])
  const messages = {
    'Resolved: {0} on {1}': 'Behoben: {0} auf {1}',
    'The alert was: {0}': 'Der Systemalarm war: {0}',
    [disconnectedText('').id]: 'Der Standort {0} ist getrennt.',
  }
  const german = createRenderer({ locale: 'de', messages, nameOf: () => undefined, isLocalTime: false })
  expect(subject).toBe('Resolved: site-disconnected on St. Anna')
  expect(inEnglish(text)).toBe(`${subject}\nThe alert was: ${alert.message}`)
  expect(german(text)).toBe(
    'Behoben: site-disconnected auf St. Anna\nDer Systemalarm war: Der Standort St. Anna ist getrennt.',
  )
})

test('a line break in an alert starts no paragraph in its post', () => {
  const alert = { ...facts, node: 'a', ...wording(msg`Failed: ${'x\n\nResolved: disk on a'}`) }
  const { text } = notificationOf(rule, [{ kind: 'resolved', alert }])
  expect(inEnglish(text).split('\n')).toHaveLength(2)
  expect(JSON.stringify(text)).not.toContain('x\\n')
})

test('an erasure removes the name from the stored history', () => {
  const clock = new JobClock()
  const values = testValues(clock)
  const history = new AlertHistory({ clock, values })
  const people = new Map([['p_ann', { status: 'active' }]])
  const scrub: Parameters<AlertHistory['rewrite']>[0] = (alert) =>
    withoutErasedNames(alert, { people } as never)
  const observe = (alerts: (typeof offline)[]) =>
    history.observe({
      ownNode: 'a',
      alerts: alerts.map((each) => ({ ...each, node: 'a' })),
      unknownNodes: [],
      absentNodes: [],
    })
  observe([offline, { ...offline, code: 'device-offline:d_2' as never }])
  observe([offline])
  expect(scrub(offline)).toBe(offline)
  people.set('p_ann', { status: 'erased' })
  history.rewrite(scrub)
  observe([])
  expect(history.list().map(({ message }) => message)).toEqual(
    Array(2).fill(`The device of ${erasedPersonName} is offline.`),
  )
  expect(JSON.stringify(values.read('alerts.resolved'))).not.toContain('Ann')
})
