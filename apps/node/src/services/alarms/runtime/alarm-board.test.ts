import Database from 'better-sqlite3'
import { expect, onTestFinished, test, vi } from 'vitest'
import { idOf, TestMachine } from '../../../state/machine-fixture.ts'
import { operationOf, operationText } from '../../../state/operations/codec.ts'
import { TestClock } from '../../../trust/clock-fixture.ts'
import { Receipts } from '../../devices/presence/receipts.ts'
import { Roster } from '../duty/roster.ts'
import { AlarmAges } from './alarm-ages.ts'
import { AlarmBoard } from './alarm-board.ts'

test('an answer that commits while its alarm is read appears together with the closing', async () => {
  using machine = new TestMachine().setUp().populate()
  const db = new Database(machine.file, { readonly: true })
  onTestFinished(() => void db.close())
  const clock = new TestClock()
  const board = new AlarmBoard({
    ...{ db, clock, remoteCore: null, directory: machine.machine.directory },
    ages: new AlarmAges(clock, { read: () => undefined, note() {} }),
    presence: { isIsolated: false, receipts: new Receipts(() => {}) },
    conversations: { sentBefore: () => null },
    roster: new Roster({ clock, remoteCore: null, directory: machine.machine.directory }),
  })
  const states = []
  await board.start({
    changed: ({ alarm, acknowledged }) => states.push([alarm.closed?.reason ?? 'open', acknowledged.size]),
    acknowledged() {},
  })
  const perform = (personNo, frame) => {
    const operation = operationOf({ ...frame, channel: idOf('c', 1) }, 1, personNo)
    return machine.apply([JSON.parse(operationText(operation))]).outcomes[0].value
  }
  const { seq } = perform(1, { t: 'send', id: 'a', body: 'Pump 2', ack: { withinMs: 60_000, from: 'any' } })
  const { overlay } = board
  const withContent = overlay.withContent.bind(overlay)
  vi.spyOn(overlay, 'withContent').mockImplementationOnce((...args) => {
    perform(2, { t: 'acknowledge', id: 'b', seq })
    return withContent(...args)
  })
  for (let commit = 0; commit < 2; commit++) board.committed.alarm([`${idOf('p', 1)} a`])
  expect(states).toEqual([
    ['open', 0],
    ['acknowledged', 1],
  ])
})
