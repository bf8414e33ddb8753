import { forwardBody } from '@holdfast/api/contract/forwarding'
import { expect, test } from 'vitest'
import { idOf, TestMachine } from '../../../state/machine-fixture.ts'
import { operationOf } from '../../../state/operations/codec.ts'
import { preparedForward } from './forwards.ts'

const body = forwardBody({ comment: 'FYI', author: 'cara', at: 0, text: 'You may lift.' })
const forward = { channel: idOf('c', 1), seq: 1 }

function prepare({ machine, db }: TestMachine, more = {}, personNo = 2) {
  const source = { directory: machine.directory, get: (sql, ...args) => db.prepare(sql).get(...args) }
  const frame = { t: 'send', channel: idOf('c', 2), id: 'x', body, forward, ...more } as const
  return preparedForward(source, operationOf(frame, 2, personNo))
}

test('a queued forward has the quote that its node knows, and the text that its sender signed', () => {
  using machine = new TestMachine().setUp().populate()
  expect(prepare(machine)).toMatchObject({ body, data: { forwarded: { author: 'Olga', text: 'hello' } } })
  const unknown = { ...forward, seq: 99 }
  expect(prepare(machine, { forward: unknown }).data).toEqual({ forward: unknown })
  expect(() => prepare(machine, {}, 5)).toThrow('not a member')
  expect(() => prepare(machine, { alarmKey: 'crane' })).toThrow('cannot be an alarm')
})

test('beside a core node of the previous release, a forward is an ordinary quote', () => {
  using machine = new TestMachine().setUp().populate()
  Object.assign(machine.machine.directory.nodes.get('n_1') ?? {}, { version: '0.5.0' })
  expect(prepare(machine)).toMatchObject({ body, data: undefined })
  expect(() => prepare(machine, { body: 'FYI' })).toThrow('every core node is updated')
})
