/** Links between accounts and identity providers. An owner has none, so no provider can act as an owner or lock one out. */

import { HoldfastError } from '@holdfast/api/contract/errors'
import type { IdentityProvider, IdentityUnlink } from '@holdfast/api/contract/identities'
import { inEnglish } from '@holdfast/api/contract/node-text'
import { linkableRefusal } from '@holdfast/api/contract/permissions/accounts'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import type { Actor } from '../commands.ts'
import type { Directory, PersonRecord } from '../directory.ts'
import type { RefusedChange } from '../identities/account-change.ts'
import { credentialsSince, devicesSince, linkCutoff, unlinkCutoff } from '../identities/holder-credentials.ts'
import { identityOf, providerTitles } from '../identities/identity.ts'
import { tell } from '../notices.ts'
import { endSessions, personOf } from './people.ts'
import { provisionAccounts, requireUnlinkedSubject } from './provisioning.ts'
import { forgetBrowsers, revokeDevice } from './session-locations.ts'

export interface Link {
  personId: string
  /** Null: the first single sign-on with `name` binds it. */
  subject: string | null
  name: string
}

/** Why the account cannot be linked to the provider; null if it can. */
export function linkRefusal(person: PersonRecord, provider: IdentityProvider): string | null {
  const refusal = linkableRefusal({ ...person, isProgram: person.can !== null })
  if (refusal !== null) return inEnglish(refusal.text)
  if (identityOf(person, provider)) return `${person.name} is already linked to ${providerTitles[provider]}.`
  return null
}

const isOwner = (directory: Directory, id: string): boolean => directory.people.get(id)?.role === 'owner'

/**
 * Ends all sessions, and revokes the credentials added since `cutoff`. The caller changes `updatedAt`, which ends cached
 * passwords and offline sessions at edge nodes.
 * @returns details for the audit event
 */
function removeHolder(
  applying: Applying,
  { id }: PersonRecord,
  { cutoff, actor, reason }: { cutoff: number; actor: Actor; reason: string },
): object {
  const revoked = credentialsSince(applying, id, cutoff)
  const sessions = endSessions(applying, id)
  for (const each of devicesSince(applying, id, cutoff)) {
    const device = applying.directory.devices.get(each.id)
    if (device !== undefined) revokeDevice(applying, device, { actor, reason })
  }
  for (const table of ['factor', 'recovery_code'])
    applying.run(`DELETE FROM ${table} WHERE personId = ? AND createdAt >= ?`, id, cutoff)
  forgetBrowsers(applying, id)
  if (Object.values(revoked).some((count) => count > 0))
    tell(applying, id, 'link-changed', { by: actor.name, ...revoked })
  return { sessions, ...revoked }
}

/** An owner links any account; other users link only their own. */
const link: Handler<{ provider: IdentityProvider; links: Link[]; keepDevices?: boolean }> = (
  applying,
  { provider, links, keepDevices = false },
  actor,
): RefusedChange[] => {
  if (!isOwner(applying.directory, actor.id) && links.some(({ personId }) => personId !== actor.id))
    refuse('forbidden', "Only an owner can link someone else's account.")
  return links.flatMap(({ personId, subject, name }) => {
    try {
      const person = personOf(applying, personId)
      const why = linkRefusal(person, provider)
      if (why !== null) refuse('conflict', why)
      if (subject !== null) requireUnlinkedSubject(applying, provider, subject)
      const insert =
        'INSERT INTO identity (personId, provider, subject, name, linkedAt) VALUES (?, ?, ?, ?, ?)'
      applying.run(insert, personId, provider, subject, name, applying.at)
      applying.run(
        'UPDATE person SET passwordHash = NULL, mustChange = 0, updatedAt = ? WHERE id = ?',
        applying.at,
        personId,
      )
      // These sessions were opened with a password that someone else chose, and would now have full access.
      if (person.mustChange) endSessions(applying, personId)
      const cause = { cutoff: linkCutoff(person, keepDevices), actor, reason: 'the account was linked' }
      const revoked = personId === actor.id ? {} : removeHolder(applying, person, cause)
      applying.changed('person', personId)
      applying.audit(actor, {
        action: 'identity.linked',
        target: personId,
        detail: { name: person.name, provider, subject, ...revoked },
      })
      return []
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error
      return [{ personId, why: error.message }]
    }
  })
}

/** The link may have been to the wrong user. */
const unlink: Handler<IdentityUnlink> = (applying, p, actor) => {
  const { personId, provider } = p
  if (!isOwner(applying.directory, actor.id)) refuse('forbidden', 'Only an owner can unlink an account.')
  const person = personOf(applying, personId)
  if (identityOf(person, provider) === undefined)
    refuse('not-found', `${person.name} is not linked to ${providerTitles[provider]}.`)
  const cause = { cutoff: unlinkCutoff(applying, person, p), actor, reason: 'the account was unlinked' }
  const revoked = removeHolder(applying, person, cause)
  // Presence stores this time with a delay. Without it and a password, the account would count as unused, and a reset would hide no history.
  applying.run(
    'UPDATE person SET lastSeenAt = coalesce(lastSeenAt, (SELECT max(signedInAt) FROM identity WHERE personId = person.id)) WHERE id = ?',
    personId,
  )
  applying.run('DELETE FROM identity WHERE personId = ? AND provider = ?', personId, provider)
  applying.run('UPDATE person SET updatedAt = ? WHERE id = ?', applying.at, personId)
  endSessions(applying, personId)
  applying.changed('person', personId)
  applying.audit(actor, {
    action: 'identity.unlinked',
    target: personId,
    detail: { name: person.name, provider, ...revoked },
  })
}

/**
 * An owner has confirmed that the same people have new IDs in the directory, so their sessions, devices and second factors stay.
 * @returns the number of accounts that were reconnected
 */
const reconnect: Handler<{ links: (Link & { subject: string })[] }> = (
  applying,
  { links },
  actor,
): number => {
  const { directory } = applying
  if (!isOwner(directory, actor.id)) refuse('forbidden', 'Only an owner can reconnect accounts.')
  let reconnected = 0
  for (const { personId, subject, name } of links) {
    const person = directory.people.get(personId)
    const before = identityOf(person, 'ldap')?.subject
    if (!person || !before || directory.personWithSubject('ldap', subject) !== undefined) continue
    const sql = "UPDATE identity SET subject = ?, name = ? WHERE personId = ? AND provider = 'ldap'"
    applying.run(sql, subject, name, personId)
    applying.changed('person', personId)
    applying.audit(actor, {
      action: 'identity.reconnected',
      target: personId,
      detail: { name: person.name, provider: 'ldap', before, after: subject },
    })
    reconnected += 1
  }
  return reconnected
}

/** The provider has confirmed a sign-in. The audit event is the session's `auth.login`. */
const signedIn: Handler<{ personId: string; provider: IdentityProvider; cachedHash: string | null }> = (
  applying,
  p,
) => {
  const sql = 'UPDATE identity SET signedInAt = ?, cachedHash = ? WHERE personId = ? AND provider = ?'
  applying.run(sql, applying.at, p.cachedHash, p.personId, p.provider)
  applying.changed('credential', p.personId)
}

/** The directory has rejected the cached password. A new `updatedAt` drops the copies at edge nodes. */
const dropCachedPassword: Handler<{ personId: string }> = (applying, { personId }) => {
  const sql = "UPDATE identity SET cachedHash = NULL WHERE personId = ? AND provider = 'ldap'"
  if (applying.run(sql, personId).changes === 0) return
  applying.run('UPDATE person SET updatedAt = ? WHERE id = ?', applying.at, personId)
  applying.changed('person', personId)
}

export const identityHandlers = {
  'identity.provision': { apply: provisionAccounts, by: 'node' },
  'identity.link': { apply: link, by: 'person' },
  'identity.unlink': { apply: unlink, by: 'person' },
  'identity.reconnect': { apply: reconnect, by: 'person' },
  'identity.signedIn': { apply: signedIn, by: 'node' },
  'identity.dropCachedPassword': { apply: dropCachedPassword, by: 'node' },
} satisfies Handlers
