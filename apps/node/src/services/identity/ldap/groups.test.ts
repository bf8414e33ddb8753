import { ldapConfig, ldapPresets } from '@holdfast/api/contract/ldap'
import { expect, test } from 'vitest'
import type { Entry, Search } from './connection.ts'
import { LdapGroupReader } from './groups.ts'

const crew = 'cn=crew,dc=x'
const config = ldapConfig.parse({
  kind: 'active-directory',
  ...ldapPresets['active-directory'],
  ...{ urls: ['ldaps://dc'], bindDn: 'reader', userBase: 'dc=x' },
  mappings: [{ external: crew, role: 'operator' }],
})

const entry = (dn: string, attributes: Record<string, string[]> = {}): Entry => ({
  dn,
  attributes: new Map(
    Object.entries(attributes).map(([name, all]) => [name, all.map((v) => Buffer.from(v))]),
  ),
})

/** A server that gives these answers to the requests for the group's members. */
function memberships(...answers: Entry[][]) {
  const search = async ({ scope }: Search) => (scope === 'base' ? (answers.shift() ?? []) : [entry(crew)])
  return new LdapGroupReader({ url: 'ldaps://dc', search }, config).memberships()
}

const firstRange = [entry(crew, { 'member;range=0-1': ['cn=a,dc=x', 'cn=b,dc=x'] })]

test('follows ranges that are shorter than requested', async () => {
  const groupsOf = await memberships(firstRange, [entry(crew, { 'member;range=2-*': ['cn=c,dc=x'] })])
  expect([...'acd'].map((name) => groupsOf(entry(`CN=${name},DC=x`)))).toEqual([[crew], [crew], []])
})

test.each([
  ['the group disappears', []],
  ['the next range is missing', [entry(crew)]],
  ['the next range is empty', [entry(crew, { 'member;range=2-3': [] })]],
  ['the next range leaves a gap', [entry(crew, { 'member;range=3-*': ['cn=d,dc=x'] })]],
])('the members are partial if %s', async (_, answer) => {
  await expect(memberships(firstRange, answer)).rejects.toMatchObject({ problem: { code: 'partial' } })
})

test.each([
  ['CN=Crew, DC=x', []],
  ['cn=crew,ou=moved,dc=x', [crew]],
])('a mapped group is missing unless an entry has its DN: %s', async (dn, missing) => {
  const reader = new LdapGroupReader({ url: 'ldaps://dc', search: async () => [entry(dn)] }, config)
  expect(await reader.missingGroups()).toEqual(missing)
})
