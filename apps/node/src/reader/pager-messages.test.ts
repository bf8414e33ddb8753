import { expect, test } from 'vitest'
import { idOf, TestMachine } from '../state/machine-fixture.ts'
import { PagerMessages } from './pager-messages.ts'

function read({ db }: TestMachine, from = 0) {
  const channels = [{ id: idOf('c', 1), channelNo: 1, after: 0, isDirect: false }]
  return new PagerMessages(db).read({ user: { id: idOf('p', 2), groups: [] }, channels, from, limit: 20 })
}

test('the newest texts are whole, older ones are marked, and those beyond the limit are counted', () => {
  using machine = new TestMachine().setUp().populate()
  const body = 'a'.repeat(30_000)
  machine.apply(Array.from({ length: 25 }, (_, n) => [0, 1, 1, `m${n}`, body, 2, null]))
  const messages = read(machine)
  expect(messages.map(({ omitted = 0 }) => omitted)).toEqual([5, ...Array(19).fill(0)])
  const bodies = messages.map(({ text }) => JSON.parse(text).body)
  expect([...new Set(bodies)]).toEqual([`${'a'.repeat(4096)}…`, body])
})

test('missed entries beyond the scan are reported', () => {
  using machine = new TestMachine().setUp().populate()
  machine.apply([[0, 1, 1, 'last', 'hello', 0, null]], 9000)
  expect(read(machine)).toEqual([])
  machine.db.exec("UPDATE message SET key = key + 50000 WHERE clientId = 'last'")
  expect(read(machine)).toMatchObject([{ isScanLimit: true }])
  expect(read(machine, 9000)).toEqual([])
})
