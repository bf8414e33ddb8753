import { expect, test } from 'vitest'
import { shiftChanges } from './shift-changes.ts'

const hour = 3_600_000
const periods = (second: string, handover: number) => [
  { from: 0, until: hour, people: ['anna'] },
  { from: hour, until: handover, people: [second] },
  { from: handover, until: 17 * hour, people: ['ben'] },
]

test('a take that ends 2 s after a handover does not change the following shift', () => {
  const changes = shiftChanges(periods('cem', 9 * hour), periods('dora', 9 * hour + 2000), 0)
  expect([...changes.keys()]).toEqual(['cem', 'dora'])
})
