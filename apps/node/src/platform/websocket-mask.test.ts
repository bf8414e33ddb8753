import { expect, test } from 'vitest'
import { mask, unmask } from './websocket-mask.ts'

const key = Buffer.from('0037fa213d', 'hex').subarray(1)

test('unmasks the example of RFC 6455, section 5.7', () => {
  const payload = Buffer.from('7f9f4d5158', 'hex')
  unmask(payload, key)
  expect(payload.toString()).toBe('Hello')
})

test('masks any length at any alignment, and leaves the surrounding bytes alone', () => {
  const bytes = Uint8Array.from({ length: 80 }, (_, i) => i * 37)
  for (let start = 1; start <= 4; start++)
    for (let length = 0; length <= 70; length++) {
      const end = start + length
      const output = bytes.slice()
      mask(bytes.subarray(start), key, output.subarray(1), start - 1, length)
      expect(output).toEqual(
        bytes.map((byte, i) => (i < start || i >= end ? byte : byte ^ key.readUint8((i - start) % 4))),
      )
      unmask(output.subarray(start, end), key)
      expect(output).toEqual(bytes)
    }
})
