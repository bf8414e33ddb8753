import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { dnKey, firstValue } from './dn.ts'

const value = fc.string({ unit: fc.constantFrom(...'ab,+=\\"<;#å東'), minLength: 1 })
const withBackslashes = (text: string) => text.replaceAll(/[,+=\\"<;#]/g, '\\$&')
const inHex = (text: string) => Buffer.from(text).toString('hex').replaceAll(/../g, '\\$&')

test('the escaping, case and spacing of a DN do not matter', async () => {
  await fc.assert(
    fc.property(value, (text) => {
      const dn = `cn=${withBackslashes(text)},dc=x`
      expect(firstValue(dn)).toBe(text)
      expect(dnKey(`CN = ${inHex(text.toUpperCase())} , DC=X`)).toBe(dnKey(dn))
    }),
  )
  expect(dnKey('cn=a+sn=b,dc=x')).toBe(dnKey('sn=b+cn=a,dc=x'))
})

test('an escaped separator does not make one group pass for another', () => {
  const dns = [
    'cn=a,ou=b,dc=x',
    'cn=a\\,ou=b,dc=x',
    'cn=a+ou=b,dc=x',
    'cn=a\\+ou=b,dc=x',
    'cn=a\\\\,ou=b,dc=x',
  ]
  expect(new Set(dns.map(dnKey)).size).toBe(dns.length)
})
