import { expect, test } from 'vitest'
import { joining } from './member-part.ts'

function member(key: string | null) {
  const clock = { nowMs: 0, monotonic: () => clock.nowMs }
  const cluster = { log: { hasJoinedIn: false }, peers: () => [{}, {}] }
  const part = joining({ clock, folder: { trust: { authority: { key } } } } as never, cluster as never)
  part.start?.()
  return { clock, cluster, status: () => part.status?.() }
}

test('a member that restarts alone takes traffic after 1 minute', () => {
  const { clock, status } = member('key')
  clock.nowMs = 59_999
  expect(status()?.unready).not.toBeNull()
  clock.nowMs = 60_000
  expect(status()).toEqual({ unready: null, noTraffic: null })
})

test('a learner takes no traffic', () => {
  const { cluster, status } = member(null)
  cluster.log.hasJoinedIn = true
  expect(status()).toEqual({ unready: null, noTraffic: 'the node is not a voter yet' })
})
