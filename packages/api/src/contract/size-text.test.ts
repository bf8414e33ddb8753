import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { sizeText } from './size-text.ts'

test('sizes count in powers of 1024 and never show four digits before the last unit', async () => {
  expect([0, 1023, 1024, 1536, 128 * 1024 ** 2, 10 ** 12].map(sizeText)).toEqual([
    ...['0 bytes', '1,023 bytes', '1 KB', '1.5 KB', '128 MB', '931 GB'],
  ])
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 2 ** 49 }), (bytes) => {
      expect(Number.parseFloat(sizeText(bytes).replaceAll(',', ''))).toBeLessThanOrEqual(1024)
    }),
  )
})
