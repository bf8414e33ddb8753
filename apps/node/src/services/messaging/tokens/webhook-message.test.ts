import type { Entry } from '@holdfast/api/contract/frames'
import { expect, test } from 'vitest'
import { idempotencyKeyOf } from './webhook-message.ts'

const entry: Entry = { channel: 'c_1', seq: 4, id: 'a', from: 'p_1', at: 1000, kind: 'text', body: 'Smoke' }

test('a retry keeps its idempotency key although the message was edited', () => {
  expect(idempotencyKeyOf({ ...entry, body: 'Fire', revision: 5 })).toBe(idempotencyKeyOf(entry))
})

test.each([{ id: 'b' }, { from: 'p_2' }, { at: 1001 }])(
  'a sequence that is reused after a restore gets a new idempotency key: %o',
  (other) => expect(idempotencyKeyOf({ ...entry, ...other })).not.toBe(idempotencyKeyOf(entry)),
)
