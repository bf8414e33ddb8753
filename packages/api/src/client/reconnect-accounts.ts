import {
  type LdapReconnection,
  type LdapReconnectResult,
  type LdapSyncReport,
  ldapSyncLimits,
} from '../contract/ldap-sync.ts'
import type { Api } from './api.ts'

/** Reconnects the reviewed accounts, and then syncs, which ends a hold and reactivates the accounts that a sync has suspended. */
export async function reconnectAccounts(
  { ldapSync }: Pick<Api, 'ldapSync'>,
  chosen: readonly LdapReconnection[],
): Promise<LdapReconnectResult & { sync: LdapSyncReport }> {
  const total = { reconnected: 0, skipped: 0 }
  for (let start = 0; start < chosen.length; start += ldapSyncLimits.reconnectAccounts) {
    const accounts = chosen
      .slice(start, start + ldapSyncLimits.reconnectAccounts)
      .map(({ personId, subject }) => ({ personId, subject }))
    const { reconnected, skipped } = await ldapSync.reconnect.mutate({ accounts })
    total.reconnected += reconnected
    total.skipped += skipped
  }
  return { ...total, sync: await ldapSync.run.mutate({}) }
}
