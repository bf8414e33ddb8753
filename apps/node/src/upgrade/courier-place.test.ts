import { expect, test } from 'vitest'
import { courierEdgeVersion, placeForAnyCore } from './courier-place.ts'

test.each([
  [{ index: 1, pasts: [] }, '0.2.0'],
  [{ index: 1, anyKind: true }, '0.3.0'],
  [{ index: 1, anyKind: true, edgeVersion: '0.4.0' }, '0.4.0'],
  [placeForAnyCore({ index: 1, edgeVersion: '0.6.0' }), '0.6.0'],
])('a courier file with the place %j is from %s', (place, version) => {
  expect(courierEdgeVersion({ t: 'place', place })).toBe(version)
})
