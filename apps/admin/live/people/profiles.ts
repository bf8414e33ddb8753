'use client'
import type { Client } from '@holdfast/api/client'
import type { Profile } from '@holdfast/api/contract/profiles'
import { useSyncExternalStore } from 'react'
import { api } from '../../lib/api.ts'
import { nodeNow } from '../../lib/clock.ts'
import { ProfileStore } from './profile-store.ts'

export const profiles = new ProfileStore(nodeNow)

export const pictureUrl = (digest: string) => `/pictures/${digest}`

export async function listProfiles(): Promise<Profile[]> {
  const all: Profile[] = []
  for (;;) {
    const { rows, total } = await api.profiles.list.query({ offset: all.length })
    all.push(...rows)
    if (rows.length === 0 || all.length >= total) return all
  }
}

/** Keeps the store current until the returned function is called. */
export function followProfiles(client: Client): () => void {
  const endings = [
    client.on('profile', (profile) => profiles.set(profile)),
    client.on('state', ({ state }) => {
      if (state === 'syncing') profiles.isStale = true
    }),
    // The first `presence` frame shows that the node sends changes from now on.
    client.on('presence', () => {
      if (profiles.isStale) void profiles.load(listProfiles)
    }),
  ]
  return () => {
    for (const end of endings) end()
  }
}

export const useProfile = (person: string): Profile | undefined =>
  useSyncExternalStore(
    profiles.subscribe,
    () => profiles.get(person),
    () => undefined,
  )
