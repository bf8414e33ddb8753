/** Compares a complete answer of the directory with the accounts. It changes nothing. */
import type { LdapConfig, LdapUser } from '@holdfast/api/contract/ldap'
import type { LdapSyncChange, LdapSyncHold, LdapSyncPreview } from '@holdfast/api/contract/ldap-sync'
import { limits } from '@holdfast/api/contract/limits'
import type { Directory, PersonRecord } from '../../../state/directory.ts'
import { coreSupports } from '../../../state/feature-gates.ts'
import type { AccountChange, AccountUpdate } from '../../../state/identities/account-change.ts'
import { identityOf } from '../../../state/identities/identity.ts'
import { type AccountPlan, printable } from '../identities/plan-account.ts'
import { type ProvisionOptions, planAccounts } from '../identities/provision.ts'
import { findReconnections } from './reconnections.ts'
import { emptiedGroups, holdFor } from './sync-guard.ts'

export interface SyncStep {
  /** Null: the user is skipped. */
  change: AccountChange | null
  view: LdapSyncChange
}

export interface SyncPlan extends Pick<LdapSyncPreview, 'directoryUsers' | 'mappings'> {
  /** Suspensions come first, so that an interrupted sync has applied the most urgent changes. */
  steps: SyncStep[]
  hold: LdapSyncHold | null
}

export interface SyncInput {
  config: Pick<LdapConfig, 'mappings' | 'createAccounts'>
  users: readonly LdapUser[]
  /**
   * `activeSubjects` from before the directory was read. Only these accounts can be suspended: a user who has signed in for the
   * first time since then may be missing from the answer.
   */
  previouslyActive: ReadonlySet<string>
}

/** The directory IDs of the active directory accounts. */
export function activeSubjects({ people }: Pick<Directory, 'people'>): Set<string> {
  const subjects = new Set<string>()
  for (const person of people.values()) {
    const subject = identityOf(person, 'ldap')?.subject
    if (subject && person.status === 'active') subjects.add(subject)
  }
  return subjects
}

export async function planSync(
  options: Pick<ProvisionOptions, 'directory' | 'db'>,
  { config, users, previouslyActive }: SyncInput,
): Promise<SyncPlan> {
  const { directory } = options
  const enabled = users.filter(({ isDisabled }) => !isDisabled)
  // Servers answer in any order, but the preview and the sync must resolve a name collision alike.
  const planned = enabled
    .filter(({ subject }) => config.createAccounts || directory.personWithSubject('ldap', subject))
    .sort((a, b) => (a.name + a.subject < b.name + b.subject ? -1 : 1))
  const plans = await planAccounts(options, 'ldap', planned, config.mappings)
  const suspensions = planSuspensions(directory, users, previouslyActive)
  const steps = [...suspensions, ...planned.flatMap((user, index) => stepsFor(directory, user, plans[index]))]
  const changes = steps.flatMap(({ change }) => change ?? [])
  const hold = holdFor(
    suspensions.map(({ change }) => change.personId),
    previouslyActive.size,
    emptiedGroups(directory, changes),
  )
  const reconnectable =
    hold !== null && coreSupports(directory, 'directoryReconnect')
      ? findReconnections(directory, users).length
      : 0
  return {
    directoryUsers: users.length,
    mappings: config.mappings.map(({ external }) => ({
      external,
      users: enabled.filter(({ groups }) => groups.includes(external)).length,
    })),
    steps,
    hold: hold && { ...hold, ...(reconnectable > 0 && { reconnectable }) },
  }
}

function planSuspensions(directory: Directory, users: readonly LdapUser[], subjects: ReadonlySet<string>) {
  const bySubject = new Map(users.map((user) => [user.subject, user]))
  return [...subjects].flatMap((subject) => {
    const user = bySubject.get(subject)
    const person = directory.personWithSubject('ldap', subject)
    if (person?.status !== 'active' || user?.isDisabled === false) return []
    const cause = user === undefined ? 'removed' : 'disabled'
    return {
      change: { kind: 'suspend', personId: person.id, reason: cause },
      view: { kind: 'suspend', name: person.name, displayName: person.displayName, cause },
    } satisfies SyncStep
  })
}

function stepsFor(directory: Directory, user: LdapUser, plan: AccountPlan | undefined): SyncStep[] {
  if (plan === undefined || plan.kind === 'nothing') return []
  if (plan.kind === 'update') return [updateStep(directory, plan.person, plan.change)]
  if (plan.kind === 'refusal') {
    const shown = (text: string) => printable(text, limits.displayNameLength)
    const names = { name: shown(user.name), displayName: shown(user.displayName) }
    return [{ change: null, view: { kind: 'skip', ...names, problem: plan.why } }]
  }
  const { name, displayName, loginName, role, addGroups } = plan.change
  const view: LdapSyncChange = {
    kind: 'create',
    name,
    displayName,
    ...(loginName.toLowerCase() !== name && { loginName }),
    ...(role !== 'member' && { role: { from: null, to: role } }),
    ...(addGroups.length > 0 && { addedGroups: groupNames(directory, addGroups) }),
  }
  return [{ change: plan.change, view }]
}

function updateStep(directory: Directory, person: PersonRecord, change: AccountUpdate): SyncStep {
  const { displayName, loginName, role, addGroups, removeGroups } = change
  const view: LdapSyncChange = {
    kind: change.reactivate ? 'reactivate' : 'update',
    name: person.name,
    displayName: displayName ?? person.displayName,
    ...(displayName !== undefined && { previousDisplayName: person.displayName }),
    ...(loginName !== undefined && { loginName }),
    ...(role !== undefined && { role: { from: person.role, to: role } }),
    ...(addGroups.length > 0 && { addedGroups: groupNames(directory, addGroups) }),
    ...(removeGroups.length > 0 && { removedGroups: groupNames(directory, removeGroups) }),
  }
  return { change, view }
}

const groupNames = ({ groups }: Directory, ids: readonly string[]): string[] =>
  ids.map((id) => groups.get(id)?.name ?? id)
