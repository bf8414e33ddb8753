/** Counting and filtering of who is here. */

import type { PresenceState } from '@holdfast/api/contract/frames'
import { foldText } from '@holdfast/api/contract/name-match'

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

function matches(person: PresentPerson, text: string): boolean {
  const locations = [...person.devices.map((device) => device.name), sitesOf(person)]
  return [person.name, person.displayName, ...locations].some((value) => foldText(value).includes(text))
}

/** Who is here first, then by name. */
export function selectPresence(
  people: readonly PresentPerson[],
  filter: PresenceFilter,
  search: string,
): PresentPerson[] {
  const text = foldText(search.trim())
  return people
    .filter(
      (person) => (filter === 'all' || person.state === filter) && (text === '' || matches(person, text)),
    )
    .sort((a, b) => order[a.state] - order[b.state] || byName.compare(a.displayName, b.displayName))
}
