import { expect, test } from 'vitest'
import { stateOfFault } from '../card/fault.ts'
import { mergeFaults } from './merge-faults.ts'

const alarm = (id: string, fields = {}) => ({
  ...{ id, key: `p ${id}`, from: 'p', channel: 'c', text: id, at: 1, seq: 1 },
  ...{ state: 'ringing', closed: null, priority: 'urgent', ack: { from: 'any' }, ...fields },
})
const taken = { state: 'taken', closed: { reason: 'acknowledged' } }
const counts = { ringing: 2, cleared: 0, taken: 1, silenced: 0 }
const [pump, door] = [alarm('pump'), alarm('door', { priority: 'normal' })]
const page = { faults: [pump, door, alarm('gauge', taken)], counts, known: new WeakSet([pump, door]) }
const rows = (...args) => mergeFaults(...args).faults.map((each) => `${stateOfFault(each)} ${each.id}`)

test('frames that arrive after a page change, add and remove its rows', () => {
  const newer = [
    alarm('pump', taken),
    alarm('door', { state: 'ended' }),
    alarm('fire'),
    alarm('step', { escalates: { id: 'p pump' } }),
  ]
  expect(rows({}, page, newer)).toEqual(['ringing fire', 'taken pump', 'taken gauge'])
  expect(rows({ state: 'taken' }, page, newer)).toEqual(['taken pump', 'taken gauge'])
  expect(rows({ offset: 50 }, page, newer)).toEqual(['taken pump', 'taken gauge'])
  expect(rows({ text: 'u' }, { ...page, faults: [] }, newer)).toEqual([])
})

test('a record from before the page does not replace its row', () => {
  const outdated = alarm('gauge')
  expect(rows({}, { ...page, known: new WeakSet([outdated]) }, [outdated]).at(-1)).toBe('taken gauge')
})

test('unstored alarms are listed and counted with every page', () => {
  const smoke = alarm('smoke', { unstored: true, at: 2 })
  const later = { ...page, known: new WeakSet([smoke]) }
  expect(rows({}, later, [smoke])[0]).toBe('ringing smoke')
  expect(mergeFaults({ limit: 0 }, later, [smoke]).counts).toEqual({ ...counts, ringing: 3 })
})

test('a spooled all-clear follows the faults, and is not counted', () => {
  const allClear = alarm('pump runs', { unstored: true, state: 'ended' })
  expect(rows({}, page, [allClear]).at(-1)).toBe('ended pump runs')
  expect(mergeFaults({}, page, [allClear]).counts).toEqual(counts)
})

test('without a page, the unacknowledged alarms of the store are the list', () => {
  const step = alarm('step', { escalates: { id: 'p pump' } })
  const stored = [step, alarm('fog', { silencedUntil: 9 }), door, pump, alarm('gauge', taken)]
  expect(rows({ limit: 50 }, undefined, stored)).toEqual(['ringing pump', 'ringing door', 'silenced fog'])
  expect(rows({ offset: 1, limit: 1 }, undefined, stored)).toEqual(['ringing door'])
  expect(mergeFaults({ priority: 'urgent' }, undefined, stored).counts).toEqual({
    ...{ ringing: 1, cleared: 0, taken: 0, silenced: 1 },
  })
})
