import type { Socket } from 'node:net'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { JoinedRequest } from './body-pieces.ts'
import { httpBounds } from './bounds.ts'
import { FakeSocket } from './socket-fixture.ts'

test('a body is the same in whatever pieces it comes, and is handed on in few', async () => {
  const size = fc.oneof(fc.integer({ min: 1, max: 300 }), fc.constantFrom(4095, 4096, 16_384))
  await fc.assert(
    fc.property(fc.array(size, { maxLength: 300, size: 'max' }), async (sizes) => {
      const request = new JoinedRequest(new FakeSocket('10.0.0.1') as unknown as Socket)
      const sent = sizes.map((bytes, i) => Buffer.alloc(bytes, i))
      const got: Buffer[] = []
      request.complete = true
      const ended = new Promise((resolve) =>
        request.on('data', (piece) => got.push(piece)).on('end', resolve),
      )
      for (const piece of [...sent, null]) request.push(piece)
      await ended
      const body = Buffer.concat(sent)
      expect(Buffer.concat(got).equals(body)).toBe(true)
      expect(got.length).toBeLessThanOrEqual(
        httpBounds.unjoinedPieces + 1 + body.length / httpBounds.joinedBytes,
      )
    }),
    { numRuns: 50 },
  )
})
