/** Counting and filtering of who is here. */

import { containing } from '@holdfast/api/contract/fold-text'
import type { PresenceState } from '@holdfast/api/contract/frames'

export type PresenceFilter = 'all' | PresenceState['state']

/** A person with the names that presence alone does not carry. */
export interface PresentPerson extends PresenceState {
  name: string
  displayName: string
}

type PresenceCounts = Record<PresenceFilter, number>

export function countPresence(people: readonly PresenceState[]): PresenceCounts {
  const counts: PresenceCounts = { all: people.length, online: 0, away: 0, offline: 0 }
  for (const person of people) counts[person.state]++
  return counts
}

const order = { online: 0, away: 1, offline: 2 } as const

const byName = new Intl.Collator()

/** The sites of a person's connections, each once; for an offline person, the last site. */
export function sitesOf({ devices, lastSite = '' }: PresenceState): string {
  if (devices.length === 0) return lastSite
  return [...new Set(devices.map((device) => device.site).filter((site) => site !== ''))].join(', ')
}

function matches(person: PresentPerson, isWanted: (text: string) => boolean): boolean {
  const locations = [...person.devices.map((device) => device.name), sitesOf(person)]
  return [person.name, person.displayName, ...locations].some(isWanted)
}

/** Who is here first, then by name. */
export function selectPresence(
  people: readonly PresentPerson[],
  filter: PresenceFilter,
  search: string,
): PresentPerson[] {
  const isWanted = containing(search)
  return people
    .filter((person) => (filter === 'all' || person.state === filter) && matches(person, isWanted))
    .sort((a, b) => order[a.state] - order[b.state] || byName.compare(a.displayName, b.displayName))
}
