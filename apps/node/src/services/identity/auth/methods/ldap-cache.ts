/**
 * A user's last directory sign-in. `identity.cachedHash` holds the password hash, followed by 1 line for each of the user's names
 * with a domain. Those are needed only with the hash, and so are deleted with it.
 */
import type Database from 'better-sqlite3'
import { loginKey } from '../../../../state/identities/identity.ts'

export interface CachedSignIn {
  hash: string
  qualifiedNames: string[]
  signedInAt: number
}

export const encodeCachedHash = (hash: string, qualifiedNames: string[]): string =>
  [hash, ...qualifiedNames].join('\n')

export function cachedSignIn(db: Database.Database, personId: string): CachedSignIn | undefined {
  const row = db
    .prepare<[string], { cachedHash: string; signedInAt: number }>(
      "SELECT cachedHash, signedInAt FROM identity WHERE personId = ? AND provider = 'ldap' AND cachedHash NOT NULL",
    )
    .get(personId)
  if (row === undefined) return undefined
  const [hash = '', ...qualifiedNames] = row.cachedHash.split('\n')
  return { hash, qualifiedNames, signedInAt: row.signedInAt }
}

/** The login name for a name with a domain. Null: no user, or more than 1, has signed in with that name. */
export function cachedLoginName(db: Database.Database, typed: string): string | null {
  if (typed.includes('\n')) return null
  const [name = null, other] = db
    .prepare<[string], string>(
      "SELECT name FROM identity WHERE provider = 'ldap' AND instr(cachedHash || char(10), ?) LIMIT 2",
    )
    .pluck()
    .all(`\n${loginKey(typed)}\n`)
  return other === undefined ? name : null
}
