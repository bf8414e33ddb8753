import { expect, it } from 'vitest'
import { type AuditEventFields, encodeEvent } from '../../../state/audit/chain.ts'
import { syslogFrame } from './syslog-frame.ts'

const hash = Buffer.alloc(32, 0xab)
const row = (fields: Partial<AuditEventFields> = {}) => ({
  seq: 42,
  hash,
  event: encodeEvent({
    seq: 42,
    at: Date.UTC(2026, 2, 1, 14),
    actor: 'p_1',
    actorName: 'olga',
    action: 'person.added',
    target: 'p_2',
    outcome: 'done',
    remote: '10.0.0.1',
    detail: { name: 'Jürgen 🚢' },
    ...fields,
  }),
})

it('counts octets, and carries the exact event as its text', () => {
  const data = `seq="42" action="person.added" actor="p_1" actorName="olga" outcome="done" hash="${'ab'.repeat(32)}"`
  const message = `<109>1 2026-03-01T14:00:00.000Z node1 holdfast - audit [holdfast@32473 ${data}] ${row().event}`
  expect(syslogFrame(row(), 'node1')).toBe(`${message.length + 3} ${message}`)
})

it('escapes structured data, and keeps the header in ASCII', () => {
  const frame = syslogFrame(row({ actorName: 'a"b\\c]d\ne', outcome: 'refused' }), 'Tür 1')
  expect(frame).toContain('<108>1 2026-03-01T14:00:00.000Z T-r-1 holdfast ')
  expect(frame).toContain(String.raw`actorName="a\"b\\c\]d�e"`)
})

it('forwards an altered row unchanged', () => {
  expect(syslogFrame({ seq: 7, hash, event: 'x' }, 'n')).toMatch(/seq="7" action="audit.unreadable".*\] x$/)
  expect(syslogFrame(row({ at: 9e15 }), 'n')).toContain('<109>1 - n ')
})
