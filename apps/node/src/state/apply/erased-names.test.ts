import { expect, test } from 'vitest'
import { unscrubbedPeople } from '../../upgrade/repairs/erased-people.ts'
import { systemActor } from '../commands.ts'
import { ErasureFacility, kaja } from '../erasure-fixture.ts'
import { idOf, rowsOf } from '../machine-fixture.ts'

const added = (names: string) => `By the role Operator: added ${names}. Who is new reads from here on.`
const traces = (facility: ErasureFacility) =>
  Object.values(rowsOf(facility.db, ['audit_event']))
    .flat()
    .filter((row) => /kaja|lindqvist/i.test(row))

/** Leaves Kaja's names wherever Holdfast writes them. */
function use(facility: ErasureFacility): void {
  const other = facility.person(8, 'Kaj')
  facility.addByRole([kaja, other])
  facility.must('person.update', { id: kaja.id, displayName: 'Berg, Kaja' })
  facility.addByRole([kaja], 3)
  facility.upload(1, 'cv-lindqvist.pdf', kaja)
  facility.upload(2, 'plan.pdf', other)
  facility.send(kaja, 'cv-lindqvist.pdf', [1])
  facility.send(other, 'cv-lindqvist.pdf, plan.pdf', [1, 2])
  facility.send(kaja, 'my own words', [1, 2])
  const password = { id: other.id, passwordHash: 'x', mustChange: true, keepSession: null }
  facility.must('person.setPassword', password, kaja)
  facility.must('device.revoke', { id: idOf('d', 1), reason: 'lost' }, kaja)
  const reason = 'Only its text is kept; send its files again: cv-lindqvist.pdf'
  const lost = {
    from: other.id,
    channel: idOf('c', 1),
    id: 'lost',
    body: 'cv-lindqvist.pdf',
    priority: 0,
    at: 1,
  }
  facility.must('message.setAside', { node: 'node2', messages: [{ ...lost, reason }] }, systemActor)
}

const scrubbedTexts = [added('Erased person, Kaj'), 'Erased file', 'Erased file, plan.pdf', 'my own words']

test.each([false, true])('erasing leaves no name; notices have only names: %s', (isPlain) => {
  using facility = new ErasureFacility()
  use(facility)
  if (isPlain) facility.withPlainNotices()
  facility.erase(kaja)
  expect(traces(facility)).toEqual([])
  expect(facility.texts()).toEqual(scrubbedTexts)
  expect(facility.texts(3)).toEqual([added('Erased person')])
  expect(unscrubbedPeople(facility.machine.directory)).toEqual([])
})

test('the repair removes the names of a person who was erased without it', () => {
  using facility = new ErasureFacility()
  use(facility)
  facility.withPlainNotices()
  facility.db.exec(`
    UPDATE person SET name = 'erased-' || no, displayName = 'Erased person', status = 'erased' WHERE id = '${kaja.id}';
    UPDATE message SET files = json_set(files, '$[0].expired', json('true')) WHERE files ->> '$[0].id' = '${idOf('f', 1)}';
    DELETE FROM file_use WHERE fileId = '${idOf('f', 1)}';
    DELETE FROM file WHERE id = '${idOf('f', 1)}'`)
  facility.restart()
  expect(facility.texts().slice(0, 2)).toEqual([added('Kaja Lindqvist, Kaj'), 'cv-lindqvist.pdf'])
  facility.must('person.scrubErased', {}, systemActor)
  expect(traces(facility)).toEqual([])
  expect(facility.texts()).toEqual(scrubbedTexts)
  expect(unscrubbedPeople(facility.machine.directory)).toEqual([])
})

test('a namesake keeps the name', () => {
  using facility = new ErasureFacility()
  const namesake = facility.person(8, 'Kaja Lindqvist')
  facility.addByRole([namesake])
  facility.addByRole([kaja, namesake], 3)
  facility.erase(kaja)
  expect(facility.texts()).toEqual([added('Kaja Lindqvist')])
  expect(facility.texts(3)).toEqual([added('Erased person, Kaja Lindqvist')])
})

test('in a notice that has only names, a person who took the name later keeps it, and long lists keep their count', () => {
  using facility = new ErasureFacility()
  facility.must('person.update', { id: kaja.id, displayName: 'Kaja Berg' })
  const others = ['Kaja Lindqvist', 'A', 'B', 'C', 'D'].map((name, n) => facility.person(8 + n, name))
  facility.addByRole([kaja, ...others])
  facility.withPlainNotices()
  facility.erase(kaja)
  expect(facility.texts()).toEqual([added('Erased person, Kaja Lindqvist, A, B, C and 1 more')])
})

test.each([
  ['plan.pdf', '', 2],
  ['see this', 'see this', 1],
])('deleting the last file of the message "%s" leaves "%s"', (text, left, kind) => {
  using facility = new ErasureFacility()
  facility.addByRole([kaja])
  facility.upload(1, 'plan.pdf', kaja)
  const seq = facility.send(kaja, text, [1])
  facility.must('message.pin', { channel: idOf('c', 1), seq, pinned: true })
  facility.must('file.remove', { id: idOf('f', 1), entry: 'r' }, kaja)
  expect(facility.texts()[1]).toBe(left)
  expect(facility.db.prepare('SELECT kind FROM message WHERE target = ?').pluck().get(seq)).toBe(kind)
  expect(facility.db.prepare('SELECT * FROM pin').all()).toHaveLength(left === '' ? 0 : 1)
})
