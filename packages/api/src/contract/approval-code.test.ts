import { expect, test } from 'vitest'
import { approvalCode } from './approval-code.ts'

test('the code is the hash modulo 10^20, in 5 groups of 4 digits', () => {
  // The example of RFC 7638, section 3.1.
  const thumbprint = 'NzbLsXh8uDCcd-6MNwXF4W_7noWXFZAfHkxZsRGC9Xs'
  const hash = BigInt(`0x${Buffer.from(thumbprint, 'base64url').toString('hex')}`)
  expect(approvalCode(thumbprint)).toMatch(/^\d{4}( \d{4}){4}$/)
  expect(BigInt(approvalCode(thumbprint).replaceAll(' ', ''))).toBe(hash % 10n ** 20n)
  expect(approvalCode(`${'A'.repeat(42)}E`)).toBe('0000 0000 0000 0000 0001')
})
