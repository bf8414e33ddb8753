import { expect, test } from 'vitest'
import { applyOperation } from './apply/operations.ts'
import { Applying } from './applying.ts'
import { Directory } from './directory.ts'
import { idOf, sequenceFault, TestMachine } from './machine-fixture.ts'
import { decodeOperation } from './operations/codec.ts'

test('a channel that changes between two entries of a batch keeps its sequence', () => {
  using machine = new TestMachine().setUp().populate()
  const directory = new Directory(machine.db)
  const applying = new Applying(machine.db, directory)
  applying.load({ auditSeq: 0, auditHash: Buffer.alloc(32) })
  const { head } = directory.channelsByNo.get(1)!
  const send = (id: string) => applyOperation(applying, decodeOperation([0, 1, 1, id, 'hello', 0, null])).seq

  expect(send('first')).toBe(head + 1)
  applying.changed('channel', idOf('c', 1))
  expect(send('second')).toBe(head + 2)
  applying.storeHeads()

  expect(sequenceFault(machine.db)).toBeNull()
  // Members who join or leave with the change get the entries of their time only.
  expect(applying.effects.map(({ e }) => e)).toEqual(['entries', 'changed', 'entries'])
})
