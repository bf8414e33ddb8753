import { HoldfastError } from '@holdfast/api/contract/errors'
import type { FacilitySettings, SettingsUpdate } from '@holdfast/api/contract/settings'
import { expect, test } from 'vitest'
import { saveSection } from './save-section.ts'

const shown = { version: 1, sessionDays: 30, lockoutAttempts: 10, largestFileMb: 100 } as FacilitySettings
const edited = { ...shown, sessionDays: 7 }

/** @param rivals the changes that another administrator saves just before each update */
function storeWith(stored: FacilitySettings, ...rivals: Partial<FacilitySettings>[]) {
  const store = {
    stored,
    get: async () => store.stored,
    update: async (change: SettingsUpdate) => {
      const rival = rivals.shift()
      if (rival) store.stored = { ...store.stored, ...rival, version: store.stored.version + 1 }
      if (change.version !== store.stored.version) throw new HoldfastError('conflict', 'Stale version.')
      store.stored = { ...store.stored, ...change, version: change.version + 1 } as FacilitySettings
      return store.stored
    },
  }
  return store
}

test('a change to another section is kept, also if it arrives during the save', async () => {
  const store = storeWith({ ...shown, version: 2, largestFileMb: 5 }, { personFilesGb: 3 })
  expect(await saveSection(store, 'sign-in', shown, edited)).toEqual({
    version: 4,
    sessionDays: 7,
    lockoutAttempts: 10,
    largestFileMb: 5,
    personFilesGb: 3,
  })
})

test.each([
  ['before', () => storeWith({ ...shown, version: 2, lockoutAttempts: 5 })],
  ['during', () => storeWith(shown, { lockoutAttempts: 5 })],
])('a change to the same section %s the save is a conflict', async (_when, create) => {
  const store = create()
  await expect(saveSection(store, 'sign-in', shown, edited)).rejects.toMatchObject({ code: 'conflict' })
  expect(store.stored).toMatchObject({ sessionDays: 30, lockoutAttempts: 5 })
})

test('the save gives up after 3 attempts', async () => {
  const store = storeWith(shown, { largestFileMb: 1 }, { largestFileMb: 2 }, { largestFileMb: 3 })
  await expect(saveSection(store, 'sign-in', shown, edited)).rejects.toMatchObject({ code: 'conflict' })
  expect(store.stored.sessionDays).toBe(30)
})
