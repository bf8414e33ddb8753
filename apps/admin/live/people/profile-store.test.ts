import type { Profile } from '@holdfast/api/contract/profiles'
import { afterEach, expect, test, vi } from 'vitest'
import { ProfileStore } from './profile-store.ts'

const profile = (person: string, text: string, until: number | null = null): Profile => ({
  person,
  picture: 'digest',
  status: { emoji: '☕', text, until },
})

afterEach(() => vi.useRealTimers())

test('a change that arrives during a load overrides the list, and unlisted people lose their profile', async () => {
  const store = new ProfileStore(Date.now)
  store.set(profile('bo', 'removed meanwhile'))
  const loading = store.load(async () => [profile('ann', 'old')])
  store.set(profile('ann', 'new'))
  await loading
  expect([store.get('ann')?.status?.text, store.get('bo')]).toEqual(['new', undefined])
})

test('a failed load keeps the profiles and asks for another', async () => {
  const store = new ProfileStore(Date.now)
  store.set(profile('ann', 'here'))
  await store.load(() => Promise.reject(new Error('unreachable')))
  expect([store.get('ann')?.status?.text, store.isStale]).toEqual(['here', true])
})

test('each status disappears at its expiry, and the picture stays', () => {
  vi.useFakeTimers({ now: 0 })
  const store = new ProfileStore(() => Date.now())
  store.set(profile('ann', 'break', 1000))
  store.set(profile('bo', 'leave', 2 ** 32))
  vi.advanceTimersByTime(1000)
  expect(store.get('ann')).toEqual({ person: 'ann', picture: 'digest', status: null })
  expect(store.get('bo')?.status?.text).toBe('leave')
  vi.advanceTimersByTime(2 ** 32)
  expect(store.get('bo')?.status).toBeNull()
})
