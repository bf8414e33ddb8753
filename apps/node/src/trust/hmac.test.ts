import { createHmac } from 'node:crypto'
import { expect, test } from 'vitest'
import { hmacSha256 } from './hmac.ts'

test('equals createHmac around the block size and the buffer size', () => {
  const texts = [5000, 1345, 1344, 65, 64, 63, 22, 21, 1, 0].flatMap((n) =>
    ['a', '火'].map((sign) => sign.repeat(n)),
  )
  for (const key of texts)
    for (const text of texts)
      expect(hmacSha256(key, text)).toBe(createHmac('sha256', key).update(text).digest('base64url'))
})
