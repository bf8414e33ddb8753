import { allowed, roles } from '@holdfast/api/contract/policy'
import { expect, test } from 'vitest'
import { paths, settingsTabs } from '../lib/paths.ts'
import { actionOfPage, navigationFor, settingsActions } from './navigation.ts'

const entriesOf = (role: (typeof roles)[number]) => navigationFor(role).flatMap(({ entries }) => entries)

test.each(roles)('the navigation of the role %s has at most 14 entries, and none is empty', (role) => {
  const entries = entriesOf(role)
  expect(entries.length).toBeLessThanOrEqual(14)
  expect(entries.some(({ path }) => path === paths.settings())).toBe(
    settingsTabs.some((tab) => allowed(settingsActions[tab], role)),
  )
})

test('an owner has every entry', () => {
  expect(
    entriesOf('owner')
      .map(({ title }) => title)
      .join(', '),
  ).toBe(
    'Overview, System health, Messages, People & groups, Presence, User devices, Channels, Equipment, Nodes, Backups, Updates, Security, Audit, Settings',
  )
})

test.each([
  ['ldap.get', paths.settings('directory')],
  ['oidc.get', paths.settings('single-sign-on')],
  ['imports.list', paths.settings('import')],
  ['storedFiles.list', paths.storedFiles()],
  ['time.read', paths.ownNode('time')],
  ['settings.node', paths.ownNode('discovery')],
])('every role with %s reaches %s through the navigation', (action, address) => {
  const permitted = roles.filter((role) => allowed(action, role))
  const reaching = permitted.filter(
    (role) =>
      entriesOf(role).some(({ path }) => path === address.split('?')[0]) &&
      allowed(actionOfPage(address) ?? '', role),
  )
  expect(permitted).toContain('owner')
  expect(reaching).toEqual(permitted)
})
