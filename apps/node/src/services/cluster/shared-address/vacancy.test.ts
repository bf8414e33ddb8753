import { expect, test, vi } from 'vitest'
import { Vacancy } from './vacancy.ts'

const [holder, standby] = [true, false].map((isHolder) => ({ isHolder, rank: 1 }))

function isolatedNode(wasAnswered: boolean) {
  let now = 100
  const keepalived = { setProbing: vi.fn(), latestProbe: { startedAt: 50, isAnswered: wasAnswered } }
  const vacancy = new Vacancy(keepalived, () => now)
  const afterProbe = (isAnswered: boolean, role) => {
    keepalived.latestProbe = { startedAt: ++now, isAnswered }
    return vacancy.check(role)
  }
  return { vacancy, afterProbe, keepalived }
}

test('a holder keeps the address until another device answers, and then stays out for its rank', () => {
  const { vacancy, afterProbe } = isolatedNode(true)
  expect(vacancy.check(holder)).toBe(true)
  expect(afterProbe(false, holder)).toBe(true)
  expect(afterProbe(true, holder)).toBe(false)
  expect(afterProbe(false, standby)).toBe(false)
  expect(afterProbe(false, standby)).toBe(true)
})

test('a standby needs an unanswered probe of this isolation', () => {
  const { vacancy, afterProbe, keepalived } = isolatedNode(false)
  expect(vacancy.check(standby)).toBe(false)
  expect(keepalived.setProbing).toHaveBeenLastCalledWith(true)
  expect(afterProbe(true, standby)).toBe(false)
  expect(afterProbe(false, standby)).toBe(true)
  vacancy.reset()
  expect(keepalived.setProbing).toHaveBeenLastCalledWith(false)
})
