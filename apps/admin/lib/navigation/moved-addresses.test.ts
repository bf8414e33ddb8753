import { globSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { settingsTabs } from '../paths.ts'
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

/** Every page and every tab of Settings that 0.1.0 to 0.4.0 had. */
const released = [
  ...`/ /account /alerts /audit /backup /channels /cluster /confirm-network /devices /directory /equipment /import /login /messages
    /nodes /people /presence /security /settings /setup /single-sign-on /sso /stored-files /terminal /topology /trust /updates`.split(
    /\s+/,
  ),
  ...'account backups certificates clock facility grants node tokens updates'
    .split(' ')
    .map((tab) => `/settings?tab=${tab}`),
]

test('every address of a release leads to a page and a section that exist', () => {
  const pages = globSync('**/page.tsx', { cwd: join(import.meta.dirname, '../../app') }).map(
    (file) => `/${file.replace(/\([^)]*\)\/|\/?page\.tsx$/g, '')}`,
  )
  const existing = [...pages, ...settingsTabs.map((tab) => `/settings?tab=${tab}`)]
  const lost = released.filter((address) => {
    const current = follow(address) ?? address
    return !existing.includes(current.startsWith('/settings') ? current : current.replace(/\?.*/, ''))
  })
  expect(lost).toEqual([])
})
