import type { Directory, PersonRecord } from '../../../state/directory.ts'
import { byLdapLogin } from '../../../state/directory-indexes.ts'
import { identityOf, loginKey } from '../../../state/identities/identity.ts'

/** The user with this name. Sign-in treats an inactive account like an unknown name. */
export function activePerson(directory: Directory, name: string): PersonRecord | undefined {
  const person = directory.personNamed(name)
  return person?.status === 'active' ? person : undefined
}

/** The account that a name at sign-in refers to. A renamed directory user's account keeps a name that may now be another user's login name. */
export function signInPerson(directory: Directory, typed: string): PersonRecord | undefined {
  const named = directory.personNamed(typed)
  if (named !== undefined && identityOf(named, 'ldap') === undefined) return named
  const holder = directoryPerson(directory, typed)
  return holder?.status === 'active' ? holder : (named ?? holder)
}

/** The account that was last known to have this login name in the directory, whatever its status. */
export function directoryPerson(directory: Directory, loginName: string): PersonRecord | undefined {
  const matches = directory.people.where(byLdapLogin, loginKey(loginName))
  // A removed user's login name may have been given to someone else.
  return matches.find(({ status }) => status === 'active') ?? matches[0]
}
