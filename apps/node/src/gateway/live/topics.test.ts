import { expect, test } from 'vitest'
import { topicsOf } from './topics.ts'

test("a receipt changes its channel's topic and its own person's", () => {
  const directory = {
    channelsByNo: new Map([[1, { id: 'c_ops' }]]),
    peopleByNo: new Map([[2, { id: 'p_ana' }]]),
  }
  const receipts = [{ channelNo: 1, personNo: 2, delivered: 5, read: 5, authors: [] }]
  expect([...topicsOf([{ e: 'marks', marks: receipts }], directory, [])]).toEqual([
    'marks',
    'marks:c_ops',
    'marks:c_ops p_ana',
  ])
})
