import { mayGrant, roles } from '@holdfast/api/contract/policy'
import { describe, expect, test } from 'vitest'
import { beginningFirst, grantableRoles, personActions, skipReason } from './person-rules.ts'

const person = (more: Partial<Parameters<typeof personActions>[1]> = {}) => ({
  id: 'p_2',
  role: 'member' as const,
  status: 'active' as const,
  lockedUntil: null,
  factors: [],
  providers: [],
  isProgram: false,
  kind: 'person' as const,
  ...more,
})

describe('what is offered for a person', () => {
  test('helpdesk looks after members and nobody else', () => {
    const helpdesk = { personId: 'p_1', role: 'helpdesk' as const }
    expect(personActions(helpdesk, person())).toEqual([
      'update',
      'setPassword',
      'invite',
      'endSessions',
      'suspend',
    ])
    expect(personActions(helpdesk, person({ factors: ['code'] }))).toContain('resetFactors')
    expect(personActions(helpdesk, person({ role: 'operator' }))).toEqual([])
  })

  test('an owner may do all to others, and not lock themselves out', () => {
    const owner = { personId: 'p_1', role: 'owner' as const }
    expect(personActions(owner, person({ lockedUntil: 5 }))).toEqual([
      'update',
      'setRole',
      'setPassword',
      'invite',
      'endSessions',
      'unlock',
      'suspend',
      'erase',
    ])
    expect(personActions(owner, person({ id: 'p_1', role: 'owner' }))).toEqual([
      'update',
      'invite',
      'endSessions',
    ])
  })

  test('only an owner links, and only a person who is no owner, to a provider that they lack', () => {
    const owner = { personId: 'p_1', role: 'owner' as const }
    const linked = person({ providers: ['ldap'] })
    expect(personActions(owner, person(), ['ldap'])).toContain('link')
    expect(personActions(owner, linked, ['ldap', 'oidc'])).toContain('link')
    for (const other of [linked, person({ role: 'owner' }), person({ kind: 'service' })])
      expect(personActions(owner, other, ['ldap'])).not.toContain('link')
    expect(personActions({ ...owner, role: 'security' }, person(), ['ldap'])).not.toContain('link')
  })

  test('a linked account has no password action, and can be unlinked after its provider is removed', () => {
    const actions = personActions({ personId: 'p_1', role: 'owner' }, person({ providers: ['oidc'] }), [])
    expect(actions).toContain('unlink')
    expect(actions).not.toContain('setPassword')
  })

  test('suspended people can be resumed, erased ones are left alone', () => {
    const security = { personId: 'p_1', role: 'security' as const }
    expect(personActions(security, person({ status: 'suspended' }))).toContain('resume')
    expect(personActions(security, person({ status: 'suspended' }))).not.toContain('suspend')
    expect(personActions(security, person({ status: 'erased' }))).toEqual([])
  })

  test('nobody is offered anything about a person with a higher role', () => {
    for (const role of roles)
      for (const other of roles)
        if (!mayGrant(role, other))
          expect(personActions({ personId: 'p_1', role }, person({ role: other }))).toEqual([])
  })

  test('a bulk action skips the actor, higher roles and accounts in the wrong state', () => {
    const helpdesk = { personId: 'p_1', role: 'helpdesk' as const }
    expect(skipReason(helpdesk, person(), 'suspend')).toBeNull()
    expect(skipReason(helpdesk, person({ id: 'p_1' }), 'endSessions')).toMatch(/your own/)
    expect(skipReason(helpdesk, person({ role: 'owner' }), 'suspend')).toMatch(/Your role/)
    expect(skipReason(helpdesk, person(), 'resume')).toMatch(/not suspended/)
  })

  test('roles to give', () => {
    expect(grantableRoles('helpdesk')).toEqual(['member'])
    expect(grantableRoles('security')).not.toContain('owner')
    expect(grantableRoles('operator')).toEqual([])
  })
})

test('whose name begins with what is typed comes before those who have it somewhere', () => {
  const found = ['Fatima Haddad', 'Maeve Byrne', 'Jan Marek'].map((displayName) => ({
    name: displayName.split(' ')[0]!.toLowerCase(),
    displayName,
  }))
  expect(beginningFirst(found, ' Ma').map(({ displayName }) => displayName)).toEqual([
    'Maeve Byrne',
    'Jan Marek',
    'Fatima Haddad',
  ])
})
