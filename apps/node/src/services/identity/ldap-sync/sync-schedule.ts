/** Derives the time of the next sync and the alerts from the replicated state. */
import { holdReason, ldapSyncAlerts, ldapSyncLimits } from '@holdfast/api/contract/ldap-sync'
import { msg } from '@holdfast/api/contract/node-text'
import type { Alerts } from '../../../platform/alerts.ts'
import type { LdapSyncState } from '../../../state/identities/ldap-sync-state.ts'

/** A failed or held sync is repeated sooner, so that its alert ends soon after the cause. */
const retryMinutes = 5
/** Another node's clock may have dated the last attempt. */
const clockToleranceMs = 60_000

export interface Schedule {
  syncMinutes: number
  /** The first sync waits for 1 interval, which leaves time for a preview and for linking accounts. */
  configuredAt: number
}

export function nextSyncAt(state: LdapSyncState, { syncMinutes, configuredAt }: Schedule): number | null {
  if (syncMinutes === 0) return null
  const isRetry = state.failure !== null || state.hold !== null
  const minutes = isRetry ? Math.min(syncMinutes, retryMinutes) : syncMinutes
  return (state.attemptedAt ?? configuredAt) + minutes * 60_000
}

/**
 * @param sinceOwnAttemptMs monotonic time since this node's last scheduled attempt. It spaces out attempts that could not be
 *   recorded, and those that a clock correction has put in the future.
 */
export function isDue(
  state: LdapSyncState,
  schedule: Schedule,
  { now, sinceOwnAttemptMs }: { now: number; sinceOwnAttemptMs: number },
): boolean {
  const nextAt = nextSyncAt(state, schedule)
  const intervalMs = schedule.syncMinutes * 60_000
  if (nextAt === null || sinceOwnAttemptMs < Math.min(intervalMs, retryMinutes * 60_000)) return false
  const isClockSetBack = nextAt - now > intervalMs + clockToleranceMs
  return now >= nextAt || (isClockSetBack && sinceOwnAttemptMs >= intervalMs)
}

export function updateAlerts(
  alerts: Pick<Alerts, 'raise' | 'clear'>,
  { hold, failure }: LdapSyncState,
): void {
  if (hold === null) alerts.clear(ldapSyncAlerts.held)
  else
    alerts.raise(
      'alert',
      ldapSyncAlerts.held,
      hold.reconnectable
        ? msg`The directory sync is held because the directory has new IDs for ${hold.reconnectable} of the accounts, as it does after a rebuild. These people cannot sign in until an owner selects Reconnect accounts under Settings > Directory, or runs: holdfast directory reconnect`
        : msg`The directory sync is held because it would ${holdReason(hold)}. An owner must review it under Settings > Directory, or with: holdfast directory sync --dry-run`,
    )
  if (failure === null || failure.count < ldapSyncLimits.alertAfterFailures)
    alerts.clear(ldapSyncAlerts.failing)
  else
    alerts.raise(
      'warning',
      ldapSyncAlerts.failing,
      msg`The directory sync has failed ${failure.count} times in a row, so disabled and removed users are not suspended. ${failure.text ?? failure.message}`,
    )
}
