/** Protects against a wrong filter or access rule, which looks like many users leaving at once. */
import { createHash } from 'node:crypto'
import { type LdapSyncHold, ldapSyncLimits } from '@holdfast/api/contract/ldap-sync'

/**
 * A single suspension is never held: at a site with fewer than 10 accounts, every departure would otherwise wait for an owner.
 * @param suspended ids of the accounts to suspend
 * @param accounts active directory accounts
 */
export function holdFor(suspended: readonly string[], accounts: number): LdapSyncHold | null {
  const suspensions = suspended.length
  if (suspensions <= 1 || suspensions * 100 <= accounts * ldapSyncLimits.guardPercent) return null
  const confirmation = createHash('sha256').update(suspended.toSorted().join()).digest('hex').slice(0, 12)
  return { suspensions, accounts, confirmation }
}
