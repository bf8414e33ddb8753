/** A rebuilt or migrated directory has the same users under new IDs. Only an owner can tell that from a reassigned login name. */
import { identityLimits } from '@holdfast/api/contract/identities'
import type { LdapUser } from '@holdfast/api/contract/ldap'
import type { LdapReconnection } from '@holdfast/api/contract/ldap-sync'
import { limits } from '@holdfast/api/contract/limits'
import type { Directory, PersonRecord } from '../../../state/directory.ts'
import { identityOf, loginKey } from '../../../state/identities/identity.ts'
import { accountName, hasDisplayName, printable } from '../identities/plan-account.ts'

/** @param users the complete answer of the directory */
export function findReconnections(
  directory: Pick<Directory, 'people' | 'personWithSubject'>,
  users: readonly LdapUser[],
): LdapReconnection[] {
  const subjects = new Set(users.map(({ subject }) => subject))
  const lost = [...directory.people.values()].filter((person) => {
    const subject = identityOf(person, 'ldap')?.subject
    return subject && !subjects.has(subject) && person.status !== 'erased'
  })
  if (lost.length === 0) return []
  const unlinked = users.filter(({ subject }) => directory.personWithSubject('ldap', subject) === undefined)
  const byLogin = Map.groupBy(unlinked, ({ name }) => loginKey(name))
  const byAccountName = Map.groupBy(unlinked, ({ name }) => accountName(name))
  const claims = new Map<LdapUser, PersonRecord[]>()
  for (const person of lost) {
    // A directory that was restored from an older export may still have the login name from before a rename.
    const [user, another] =
      byLogin.get(loginKey(identityOf(person, 'ldap')?.name ?? '')) ?? byAccountName.get(person.name) ?? []
    if (user !== undefined && another === undefined) claims.set(user, [...(claims.get(user) ?? []), person])
  }
  return [...claims]
    .flatMap(([user, people]) => {
      // A former holder of the login name may still have an account.
      const fit = (each: PersonRecord) =>
        2 * Number(hasDisplayName(each, user)) + Number(each.status === 'active')
      const [person, rival] = people.toSorted((a, b) => fit(b) - fit(a))
      if (person === undefined || (rival !== undefined && fit(rival) === fit(person))) return []
      return {
        personId: person.id,
        personName: person.name,
        personDisplayName: person.displayName,
        isSuspended: person.status === 'suspended',
        subject: user.subject,
        name: printable(user.name, identityLimits.nameLength),
        displayName: printable(user.displayName, limits.displayNameLength),
        isSameDisplayName: hasDisplayName(person, user),
      }
    })
    .sort((a, b) => (a.personName < b.personName ? -1 : 1))
}
