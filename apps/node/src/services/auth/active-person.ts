import type { Directory, PersonRecord } from '../../state/directory.ts'

/** The user with this name. Sign-in treats an inactive account like an unknown name. */
export function activePerson(directory: Directory, name: string): PersonRecord | undefined {
  const person = directory.personNamed(name)
  return person?.status === 'active' ? person : undefined
}
