import { limits } from '@holdfast/api/contract/limits'
import { expect, test } from 'vitest'
import { idOf, TestMachine } from '../machine-fixture.ts'
import { operationOf, operationText } from '../operations/codec.ts'

const anna = { id: idOf('p', 2), name: 'anna', remote: '' }
let made = 0
const command = (channelNo: number, frame: object, personNo = 2) => {
  const whole = { t: 'prefer', channel: idOf('c', channelNo), id: `op${made++}`, ...frame } as const
  return JSON.parse(operationText(operationOf(whole, channelNo, personNo)))
}
const stored = ({ db }: TestMachine) =>
  (db.prepare('SELECT value FROM preference ORDER BY channelId').pluck().all() as string[]).map((value) =>
    JSON.parse(value),
  )
const codes = ({ outcomes }: ReturnType<TestMachine['apply']>) =>
  outcomes.map((outcome) => (outcome as { refused?: string[] }).refused?.[0])

test('preferences store no entry, receipt or audit event, also in an archived channel', () => {
  using machine = new TestMachine().setUp().populate()
  machine.control('channel.archive', { id: idOf('c', 1), archived: true })
  const counts = () =>
    ['message', 'mark', 'audit_event'].map((table) =>
      machine.db.prepare(`SELECT count(*) FROM ${table}`).pluck().get(),
    )
  const before = counts()
  machine.apply([command(1, { notify: 'none', unreadFrom: 2 }), command(1, { seq: 1, saved: true })])
  const quietHours = { from: '22:00', to: '06:00', timeZone: 'UTC' }
  machine.control('preference.setQuietHours', { quietHours }, anna)
  expect(stored(machine)).toEqual([{ quietHours }, { notify: 'none', unreadFrom: 2, saved: [1] }])
  expect(counts()).toEqual(before)
})

test('only existing messages are saved, up to a limit over all channels; a deleted one can be removed', () => {
  using machine = new TestMachine().setUp().populate()
  const save = (channelNo: number, seq: number, saved = true) => command(channelNo, { seq, saved })
  const wrong = [save(1, 9), command(1, { saved: true }), command(1, { unreadFrom: 9 }), command(1, {}, 5)]
  expect(codes(machine.apply(wrong))).toEqual(['not-found', 'not-found', 'not-found', 'not-member'])
  const seqs = Array.from({ length: limits.savedMessages }, (_, i) => i + 1)
  machine.apply(seqs.map(() => command(1, { t: 'send', body: 'x' })))
  expect(new Set(codes(machine.apply(seqs.map((seq) => save(1, seq)))))).toEqual(new Set([undefined]))
  const more = [
    save(2, 1),
    save(1, 3),
    command(1, { t: 'delete', seq: 3 }),
    save(1, 3, false),
    save(1, 3),
    save(2, 1),
  ]
  expect(codes(machine.apply(more))).toEqual([
    'too-many',
    undefined,
    undefined,
    undefined,
    'conflict',
    undefined,
  ])
})

test('preferences are removed with the membership, also through a group, and with the user', () => {
  using machine = new TestMachine().setUp().populate()
  machine.apply([1, 2, 3].map((no) => command(no, { unreadFrom: 1, seq: 1, saved: no === 2 })))
  machine.control('preference.setQuietHours', { quietHours: null }, anna)
  machine.control('channel.leave', { id: idOf('c', 1) }, anna)
  machine.control('group.removeMembers', { id: idOf('g', 1), members: [anna.id] })
  expect(stored(machine)).toEqual([{}, { unreadFrom: 1, saved: [1] }])
  machine.control('person.eraseAndKeepName', { id: anna.id })
  expect(stored(machine)).toEqual([])
})
