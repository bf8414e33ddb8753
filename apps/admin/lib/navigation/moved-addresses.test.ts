import { expect, test } from 'vitest'
import { currentAddressOf, movedAddresses } from './moved-addresses.ts'

function follow(address: string): string | null {
  const { pathname, search, hash } = new URL(address, 'https://node.example')
  return currentAddressOf(pathname, search, hash)
}

const expected = {
  '/cluster': '/nodes',
  '/topology': '/nodes',
  '/directory': '/settings?tab=directory',
  '/single-sign-on': '/settings?tab=single-sign-on',
  '/import': '/settings?tab=import',
  '/stored-files': '/channels?tab=files',
  '/settings?tab=account': '/account',
  '/settings?tab=backups': '/backup',
  '/settings?tab=clock': '/nodes?tab=time',
  '/settings?tab=node': '/nodes?tab=discovery',
  '/settings?tab=tokens': '/equipment',
  '/settings?tab=updates': '/updates',
}

const extended = (address: string) => `${address}${address.includes('?') ? '&' : '?'}id=a%26b&x=1&x=2#part`

test('every moved address has a case', () => {
  expect([...movedAddresses.keys()].sort()).toEqual(Object.keys(expected).sort())
})

test.each(Object.entries(expected))(
  '%s leads to %s in one step, with its query and fragment',
  (old, current) => {
    expect(follow(old)).toBe(current)
    expect(follow(extended(old))).toBe(extended(current))
    expect(follow(current)).toBeNull()
  },
)

test('a tab of the old page does not replace the tab of the new one', () => {
  expect(follow('/directory?tab=clock')).toBe('/settings?tab=directory')
  expect(follow('/cluster?id=pier&tab=logs')).toBe('/nodes?id=pier&tab=logs')
})

test.each([
  '/sso?code=1&state=2',
  '/confirm-network#token',
  '/alerts?tab=notifications',
  '/devices?id=d_1&approve=1',
  '/settings',
  '/settings?tab=facility',
  '/settings?tab=certificates',
  '/settings?tab=grants',
])('%s has not moved', (address) => expect(follow(address)).toBeNull())
