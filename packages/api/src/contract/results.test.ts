import { expect, test } from 'vitest'
import { refusalOf } from './access.ts'
import { type Action, abilities, allowed, policy, programActions, roles } from './policy.ts'
import { graveResult, mayHave, needsProof } from './results.ts'

const actions = Object.keys(policy) as Action[]

test('no row of the policy lets a role have a grave result that it may not have', () => {
  const breaches = actions.flatMap((action) => {
    const result = graveResult(action)
    if (result === null) return []
    return roles
      .filter((role) => allowed(action, role) && !mayHave(result).includes(role))
      .map((role) => `${role} by ${action}: ${result}`)
  })
  expect(breaches).toEqual([])
  // Nobody without a session has one.
  expect(actions.filter((action) => graveResult(action) !== null && allowed(action, null))).toEqual([])
})

test('a program takes part in talk: what its token lets it do manages nothing, and is for members too', () => {
  const given = actions.filter((action) => abilities.some((ability) => programActions[ability].has(action)))
  expect(new Set(given)).toEqual(new Set(abilities.flatMap((ability) => [...programActions[ability]])))
  expect(given.filter((action) => !allowed(action, 'member'))).toEqual([])
  expect(new Set(given.map((action) => policy[action].result))).toEqual(new Set(['own', 'talks']))
})

test('a program may do what is listed for its token, and nothing else that needs a session', () => {
  for (const can of [['read'], ['post'], ['read', 'post']] as const)
    for (const action of actions.filter((each) => !allowed(each, null))) {
      const isListed = can.some((ability) => programActions[ability].has(action))
      const refusal = refusalOf(action, { role: 'member', can }, {})
      expect([action, refusal?.code ?? null]).toEqual([action, isListed ? null : 'forbidden'])
    }
})

test('a grave result needs a fresh proof, after role and own password', () => {
  const owner = { role: 'owner' } as const
  for (const action of actions.filter((each) => needsProof(each, {}))) {
    expect(refusalOf(action, owner)?.code).toBe('proof-needed')
    expect(refusalOf(action, { ...owner, isProven: true })).toBeNull()
    expect(refusalOf(action, { ...owner, mustChange: true })?.code).toBe('must-change-password')
    const asMember = allowed(action, 'member') ? 'proof-needed' : 'forbidden'
    expect(refusalOf(action, { role: 'member' })?.code).toBe(asMember)
    expect(refusalOf(action, null)?.code).toBe('unauthenticated')
  }
})

test('what depends on the input is judged by it, whatever was sent', () => {
  expect(needsProof('people.add', { name: 'x' })).toBe(false)
  expect(needsProof('people.add', { name: 'x', role: 'member' })).toBe(false)
  expect(needsProof('people.add', { name: 'x', role: 'owner' })).toBe(true)
  expect(needsProof('channels.update', { topic: '' })).toBe(false)
  expect(needsProof('channels.update', { retentionDays: null })).toBe(true)
  expect(needsProof('people.addMany', { people: [{ role: 'member' }, { name: 'x' }, null] })).toBe(false)
  expect(needsProof('people.addMany', { people: [{ role: 'member' }, { role: 'owner' }] })).toBe(true)
  for (const strange of [null, undefined, 7, 'role', ['role']])
    expect(needsProof('people.add', strange)).toBe(false)
})
