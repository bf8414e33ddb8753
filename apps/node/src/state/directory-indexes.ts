/** The secondary indexes of the in-memory directory; see `IndexedMap`. */
import type { Row } from '@holdfast/db'
import { type IdentityRecord, loginKey } from './identities/identity.ts'

export const byPerson = ({ personId }: { personId: string }): string[] => [personId]

export const byBrowser = ({ browser }: Row<'session'>): string[] => (browser === null ? [] : [browser])

/** `shownOn` also lists edge nodes, each of which can have most of the sessions. */
export const byDevice = ({ deviceId, shownOn }: Row<'session'>): string[] =>
  [deviceId ?? '', ...shownOn.split(' ')].filter((id) => id !== '' && !id.startsWith('e_'))

export const byCategory = ({ role, can }: { role: string; can: unknown }): string[] => [
  ...(role === 'member' ? [] : ['staff']),
  ...(can === null ? [] : ['program']),
]

type Linked = { identities: readonly IdentityRecord[] }

/** On an edge node, an identity has 1 line for each of the user's login names. */
export const byLdapLogin = ({ identities }: Linked): string[] =>
  identities.flatMap(({ provider, name }) => (provider === 'ldap' ? loginKey(name).split('\n') : []))

/** `PROVIDER LOGIN` of the identities that wait for their first sign-in. */
export const byPendingLink = ({ identities }: Linked): string[] =>
  identities.flatMap(({ provider, name, subject }) =>
    subject === null ? `${provider} ${loginKey(name)}` : [],
  )

type Named = { id: string; name: string }

/** While a commit is being followed, 2 records can have the same name. */
export const nameOrder = (a: Named, b: Named): number => compare(a.name, b.name) || compare(a.id, b.id)

const compare = (a: string, b: string): number => (a === b ? 0 : a < b ? -1 : 1)
