import { hash } from 'node:crypto'
import { expect, test } from 'vitest'
import { commandTypes } from '../commands.ts'
import { auditFault, TestMachine } from '../machine-fixture.ts'
import { auditedFaultKey } from './text-hashes.ts'

const { message, edit, delete: remove } = commandTypes

/** Sends a PIN, corrects it and deletes it. @returns the details of the audit events */
function revisePin(machine: TestMachine): unknown[] {
  const [seq] = machine.apply([[message, 1, 1, 'pin', '4711', 0, null]]).outcomes as [number]
  machine.apply([
    [edit, 1, 1, 'edit', seq, '4712'],
    [remove, 1, 1, 'delete', seq],
  ])
  const sql = "SELECT event -> 'detail' FROM audit_event WHERE action GLOB 'message.*' ORDER BY seq"
  const details = machine.db.prepare<[], string>(sql).pluck().all()
  return details.slice(-2).map((detail) => JSON.parse(detail))
}

const position = { seq: expect.any(Number), by: expect.any(Number) }

test('regression: the events of an edit and a deletion say nothing of the text, and the chain verifies', () => {
  using machine = new TestMachine().setUp().populate()
  expect(revisePin(machine)).toEqual([position, position])
  expect(auditFault(machine.db)).toBeNull()
})

test('the events are those of the previous release while a member runs it', () => {
  using machine = new TestMachine().setUp().populate()
  machine.db.exec("UPDATE node SET version = '0.5.0'")
  machine.restart()
  const [first, second] = ['4711', '4712'].map((pin) => hash('sha256', pin))
  expect(revisePin(machine)).toEqual([
    { ...position, before: first, after: second },
    { ...position, before: second },
  ])
})

test('the event of a silence has an alarm key, but not the hash that stands for a text', () => {
  using machine = new TestMachine().setUp()
  const keys = ['Pump 3', 'text:Yq0c6CmF', null].map((key) => auditedFaultKey(machine.machine.directory, key))
  expect(keys).toEqual(['Pump 3', 'text:', null])
})
