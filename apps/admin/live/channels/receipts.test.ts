import { expect, test } from 'vitest'
import { countsOf, type Receipts, receipts, receiptText } from './receipts.ts'

const textOf = (lists: Receipts) => receiptText(countsOf(lists))
const mark = (person: string, delivered: number, read: number) => ({ person, name: person, delivered, read })
const sent = (seq: number) => ({ seq, from: 'me', at: 100 })

test('splits the audience, without the sender, by how far each has come', () => {
  const split = receipts([mark('me', 9, 9), mark('a', 5, 5), mark('b', 5, 4), mark('c', 4, 4)], sent(5))
  expect(split.read.map((m) => m.person)).toEqual(['a'])
  expect(split.delivered.map((m) => m.person)).toEqual(['b'])
  expect(split.waiting.map((m) => m.person)).toEqual(['c'])
  expect(textOf(split)).toBe('Read by 1 of 3')
})

test('says it in one line', () => {
  expect(textOf(receipts([mark('me', 1, 1)], sent(1)))).toBe('Stored')
  expect(textOf(receipts([mark('a', 0, 0)], sent(1)))).toBe('Sent')
  expect(textOf(receipts([mark('a', 1, 0)], sent(1)))).toBe('Delivered')
  expect(textOf(receipts([mark('a', 1, 1)], sent(1)))).toBe('Read')
  expect(textOf(receipts([mark('a', 1, 1), mark('b', 2, 2)], sent(1)))).toBe('Read by all 2')
  expect(textOf(receipts([mark('a', 1, 0), mark('b', 0, 0)], sent(1)))).toBe('Delivered to 1 of 2')
})

test('regression: a later joiner does not change the receipt', () => {
  const receiptRows = [
    { ...mark('a', 1, 1), joinedAt: 100 },
    { ...mark('b', 0, 0), joinedAt: 101 },
  ]
  expect(textOf(receipts(receiptRows, sent(1)))).toBe('Read')
})
