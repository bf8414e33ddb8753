import { inEnglish } from '@holdfast/api/contract/node-text'
import { expect, test } from 'vitest'
import { OwnAddress } from './own-address.ts'

function machine(address: string, present: string[]) {
  const stored = new Map<string, unknown>()
  const values = {
    read: (key: string) => (stored.has(key) ? { value: stored.get(key), writtenAt: 0 } : null),
    note: (key: string, value: unknown) => void stored.set(key, value),
  }
  return new OwnAddress(values, address, () => present)
}

test('a machine that lost the address by which its cluster knows it says so', () => {
  const present = ['127.0.0.1', '10.77.0.11']
  const own = machine('10.77.0.11', present)
  own.confirm()
  expect(own.lost).toBeNull()
  present[1] = '10.78.0.11'
  expect(inEnglish(own.lost ?? '')).toMatch(/none of its cluster's addresses \(10\.77\.0\.11\)/)
})

test('one that never had the address, behind a translation, says nothing', () => {
  const own = machine('192.0.2.7', ['127.0.0.1', '172.17.0.2'])
  own.confirm()
  expect(own.lost).toBeNull()
})
