/** Records the outcome of a directory sync. The changes to accounts are separate commands with their own audit events. */
import type { AuditFields, Handler, Handlers } from '../applying.ts'
import { systemActor } from '../commands.ts'
import { afterAttempt, type LdapSyncAttempt, type LdapSyncState } from '../identities/ldap-sync-state.ts'
import { storeSetting } from '../store-setting.ts'

const record: Handler<LdapSyncAttempt> = (applying, attempt, actor) => {
  const previous = applying.directory.settings.get('ldap.sync')
  // A scheduled sync without news would fill the audit log.
  if (actor.id !== systemActor.id || isNews(previous, attempt))
    applying.audit(actor, { target: 'facility', ...eventOf(attempt) })
  storeSetting(applying, 'ldap.sync', afterAttempt(previous, attempt, applying.at))
}

function isNews({ hold, failure }: LdapSyncState, attempt: LdapSyncAttempt): boolean {
  if (attempt.outcome === 'failed') return failure === null
  if (attempt.outcome === 'held') return hold?.confirmation !== attempt.hold.confirmation
  const { create, update, suspend, reactivate } = attempt.counts
  return create + update + suspend + reactivate > 0 || hold !== null || failure !== null
}

function eventOf(attempt: LdapSyncAttempt): Omit<AuditFields, 'target'> {
  switch (attempt.outcome) {
    case 'applied': {
      const { directoryUsers, counts, isConfirmed } = attempt
      return { action: 'directory.synced', detail: { directoryUsers, ...counts, isConfirmed } }
    }
    case 'held':
      return { action: 'directory.sync-held', detail: { ...attempt.hold } }
    case 'failed':
      return { action: 'directory.sync-failed', detail: { message: attempt.message } }
  }
}

export const ldapSyncHandlers = {
  'ldap.recordSync': { apply: record, by: 'node' },
} satisfies Handlers
