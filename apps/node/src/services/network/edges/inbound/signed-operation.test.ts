import { expect, test } from 'vitest'
import { splitFiles } from '../../../../edge/outbox/split-files.ts'
import { idOf } from '../../../../state/machine-fixture.ts'
import { decodeOperation, encodeOperation } from '../../../../state/operations/codec.ts'
import { signedForms, signedOperation } from './signed-operation.ts'

test("a device's signature covers both parts of a split message, and no altered part", () => {
  const original = decodeOperation([0, 1, 2, 'm1', 'Leak', 2, null, [idOf('f', 1)]])
  const person = idOf('p', 2)
  const writer = { person, changedAt: 0, channel: '', session: '', splitFrom: encodeOperation(original) }
  for (const part of splitFiles(original, person)) {
    expect(signedOperation(part, writer)).toEqual(original)
    for (const change of [{ body: 'No leak' }, { files: [idOf('f', 2)] }, { channelNo: 3 }])
      expect(signedOperation({ ...part, ...change }, writer)).toEqual({ ...part, ...change })
  }
})

test('only an alarm may have been signed without its urgent priority', () => {
  const urgent = decodeOperation([0, 1, 2, 'm1', 'Leak', 2, null])
  const alarm = { ...urgent, data: { ack: { withinMs: 1000, from: 'any' } } }
  expect(signedForms(alarm, null)).toEqual([alarm, { ...alarm, priority: 0 }])
  expect(signedForms(urgent, null)).toEqual([urgent])
})
