import type { Directory, PersonRecord } from '../../../state/directory.ts'
import { byLdapLogin } from '../../../state/directory-indexes.ts'
import { loginKey } from '../../../state/identities/identity.ts'

/** The user with this name. Sign-in treats an inactive account like an unknown name. */
export function activePerson(directory: Directory, name: string): PersonRecord | undefined {
  const person = directory.personNamed(name)
  return person?.status === 'active' ? person : undefined
}

/** The account that was last known to have this login name in the directory, whatever its status. */
export function directoryPerson(directory: Directory, loginName: string): PersonRecord | undefined {
  const matches = directory.people.where(byLdapLogin, loginKey(loginName))
  // A removed user's login name may have been given to someone else.
  return matches.find(({ status }) => status === 'active') ?? matches[0]
}
