import { expect, test } from 'vitest'
import { galleryOf, indexOfFile } from './gallery.ts'

const photo = (id: string) => ({ id, name: id, size: 1, type: 'image/png' })
const message = { from: 'p', at: 1 }

test('loaded messages replace their listed files, and queued ones come last', () => {
  const listed = [9, 5, 2].map((seq) => ({ ...photo(`listed ${seq}`), ...message, seq }))
  const loaded = [
    { ...message, seq: 5 },
    { ...message, seq: 6, files: [photo('a'), { ...photo('held'), held: true as const }, photo('b')] },
    { ...message, files: [photo('queued')] },
  ]
  expect(galleryOf(loaded, listed).map(({ id }) => id)).toEqual(['listed 2', 'a', 'b', 'listed 9', 'queued'])
})

test('a forwarded file is found in its own message, and a queued one after it is stored', () => {
  const files = [3, 7].map((seq) => ({ id: 'a', seq }))
  expect([3, 7, undefined, 4].map((seq) => indexOfFile(files, { id: 'a', seq }))).toEqual([0, 1, 1, -1])
})
