import { HoldfastError } from '@holdfast/api/contract/errors'
import { oidcConfig } from '@holdfast/api/contract/oidc'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { claimOf, userOf } from './claims.ts'

const config = oidcConfig.parse({ issuer: 'https://id.example/', clientId: 'holdfast' })

test('a claim may be nested, and a name with dots takes precedence', () => {
  expect(claimOf({ realm: { roles: ['a'] } }, 'realm.roles')).toEqual(['a'])
  expect(claimOf({ 'realm.roles': 'b', realm: { roles: ['a'] } }, 'realm.roles')).toBe('b')
  expect(claimOf({ realm: {} }, 'realm.constructor')).toBeUndefined()
})

test('a single group may be a string, and the display name defaults to the user name', () => {
  expect(userOf({ sub: '7', preferred_username: 'kari', groups: 'watch' }, config)).toEqual({
    subject: 'https://id.example#7',
    name: 'kari',
    displayName: 'kari',
    groups: ['watch'],
  })
})

test('any claims give a well-formed user or a refusal', async () => {
  const value = fc.oneof(fc.string(), fc.jsonValue())
  const claims = fc.record({ sub: value, preferred_username: value, name: value, groups: value })
  await fc.assert(
    fc.property(claims, (each) => {
      const isUsable =
        typeof each.sub === 'string' &&
        each.sub !== '' &&
        typeof each.preferred_username === 'string' &&
        each.preferred_username.trim() !== ''
      if (!isUsable) return void expect(() => userOf(each, config)).toThrow(HoldfastError)
      const { subject, displayName, groups } = userOf(each, config)
      expect(subject).toBe(`https://id.example#${each.sub}`)
      expect(displayName).not.toBe('')
      expect(groups.filter((group) => typeof group !== 'string')).toEqual([])
    }),
  )
})
