import { expect, test } from 'vitest'
import { draftOf, planOf, withCells } from './draft.ts'
import { verticalNeighbour } from './layout.ts'

const draft = draftOf({
  startsOn: '2027-01-04',
  rows: [
    { name: '', from: '06:00', to: '18:00', cells: ['a', 'b'] },
    { name: '', from: '18:00', to: '06:00', cells: ['c', 'd'] },
  ],
})
const cellsOf = (edited) => planOf(edited).rows.map(({ cells }) => cells.join())

test('a pasted block lengthens the cycle, and is refused if it has too many rows', () => {
  expect(cellsOf(withCells(draft, { row: 1, day: 1 }, [['x', 'y\nz']]))).toEqual(['a,b,', 'c,x,y + z'])
  expect(withCells(draft, { row: 1, day: 0 }, [['x'], ['y']])).toBeNull()
})

test('a cycle that is shortened and lengthened again keeps its cells', () => {
  const shortened = withCells({ ...draft, days: 1 }, { row: 0, day: 0 }, [['x']])
  expect([cellsOf(shortened), cellsOf({ ...shortened, days: 2 })]).toEqual([
    ['x', 'c'],
    ['x,b', 'c,d'],
  ])
})

test('the arrow keys pass from one week to the next', () => {
  expect(verticalNeighbour({ row: 2, day: 3 }, 1, 3)).toEqual({ row: 0, day: 10 })
  expect(verticalNeighbour({ row: 0, day: 10 }, -1, 3)).toEqual({ row: 2, day: 3 })
})
