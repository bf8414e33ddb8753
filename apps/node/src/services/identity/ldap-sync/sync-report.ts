/** Summarises a plan for the API. */
import {
  type LdapSyncChange,
  type LdapSyncCounts,
  type LdapSyncPreview,
  ldapSyncChangeKinds,
  ldapSyncLimits,
} from '@holdfast/api/contract/ldap-sync'
import type { RefusedChange } from '../../../state/identities/account-change.ts'
import type { SyncPlan } from './sync-plan.ts'

/** @param refused changes that the state no longer allowed, which are reported as skipped */
export function reportOf(
  { steps, ...plan }: SyncPlan,
  refused: readonly RefusedChange[] = [],
): LdapSyncPreview {
  const problems = new Map(refused.map(({ personId, why }) => [personId, why]))
  const views = steps.map(({ change, view }): LdapSyncChange => {
    const problem = change === null ? undefined : problems.get(change.personId)
    return problem === undefined
      ? view
      : { kind: 'skip', name: view.name, displayName: view.displayName, problem }
  })
  const counts: LdapSyncCounts = { create: 0, update: 0, suspend: 0, reactivate: 0, skip: 0 }
  for (const { kind } of views) counts[kind] += 1
  const changes = ldapSyncChangeKinds.flatMap((kind) =>
    views
      .filter((view) => view.kind === kind)
      .sort((a, b) => (a.name < b.name ? -1 : 1))
      .slice(0, ldapSyncLimits.listedChanges),
  )
  return { ...plan, counts, changes }
}
