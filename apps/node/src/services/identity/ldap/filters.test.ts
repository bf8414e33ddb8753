import type { LdapConfig } from '@holdfast/api/contract/ldap'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { configuredFilter } from './filters.ts'

const parse = (userFilter: string) => configuredFilter({ userFilter } as LdapConfig, 'userFilter')
const escaped = (text: string) => Buffer.from(text).toString('hex').replaceAll(/../g, '\\$&')

test('escapes are UTF-8 in every kind of filter', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: fc.constantFrom(...'aä船😀()*\\=:\0'), minLength: 1 }), (value) => {
      const text = escaped(value)
      const items = [`(!(ou=${text}))`, `(ou=${text}*)`, `(ou>=${text})`, `(ou:dn:=${text})`]
      expect(parse(`(&${items.join('')})`)).toMatchObject({
        filters: [{ filter: { value } }, { initial: value }, { value }, { value }],
      })
    }),
  )
})

test('a Latin-1 escape is a character, and a GUID or SID is binary', () => {
  expect(parse('(ou=G\\e4ste)')).toMatchObject({ value: 'Gäste' })
  expect(parse('(|(!(objectGUID=\\c3\\a4\\ffa)))')).toMatchObject({
    filters: [{ filter: { value: Buffer.from('c3a4ff61', 'hex') } }],
  })
})

test.each(['(&(ou=a)(ou=b)', '(!(ou=a)', '(ou=a', '(ou=a))', '(ou=\\4)'])('%s is refused', (text) => {
  expect(() => parse(text)).toThrow('userFilter: is not a valid LDAP filter')
})
