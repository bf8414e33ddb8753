/**
 * The limits of scoped grants. They are checked here, in log order, because a check before the proposal could miss a
 * concurrent change, such as the promotion of the target to owner.
 */
import { type GrantScope, isScopeAction } from '@holdfast/api/contract/grant-scopes'
import type { Role } from '@holdfast/api/contract/policy'
import { type Applying, refuse } from '../applying.ts'
import type { Actor } from '../commands.ts'

type Limits<Action> = Extract<GrantScope, { action: Action }>['input']

/** The limits of the actor's grant; null for a person, and for a grant of one fixed call. */
function limitsOf<Action extends GrantScope['action']>(
  applying: Applying,
  actor: Actor,
  action: Action,
): Limits<Action> | null {
  if (actor.grant === undefined) return null
  const grant = applying.get<{ action: string; input: string }>(
    'SELECT action, input FROM "grant" WHERE id = ?',
    actor.grant,
  )
  if (grant === undefined) return refuse('wrong-code', 'This grant was revoked.')
  if (!isScopeAction(grant.action)) return null
  if (grant.action !== action) outOfScope('This grant does not cover this operation.')
  return JSON.parse(grant.input)
}

function outOfScope(reason: string): never {
  return refuse('forbidden', `${reason} Ask an owner to do it, or for a grant that covers it.`)
}

export function demandSettingsScope(applying: Applying, actor: Actor, changed: readonly string[]): void {
  const keys: readonly string[] | undefined = limitsOf(applying, actor, 'scope.settings')?.keys
  if (keys !== undefined && !changed.every((key) => keys.includes(key)))
    outOfScope(`This grant covers only these settings: ${keys.join(', ')}.`)
}

/** @param account `roles`: its role before the change, if it exists, and after it */
export function demandStaffScope(
  applying: Applying,
  actor: Actor,
  account: { kind: 'person' | 'service'; roles: readonly Role[] },
): void {
  const limits = limitsOf(applying, actor, 'scope.staff')
  if (limits === null) return
  if (account.kind !== 'person') outOfScope('This grant covers people, not service accounts.')
  const covered: readonly Role[] = [...limits.roles, 'member']
  if (!account.roles.every((role) => role !== 'owner' && covered.includes(role)))
    outOfScope(`This grant can assign and remove only these roles: ${covered.join(', ')}.`)
}

export function demandRetentionScope(
  applying: Applying,
  actor: Actor,
  change: {
    id: string
    retentionDays?: number | null | undefined
    fileRetentionDays?: number | null | undefined
  },
): void {
  const limits = limitsOf(applying, actor, 'scope.retention')
  if (limits === null) return
  const { id, retentionDays, fileRetentionDays, ...others } = change
  if (Object.keys(others).length > 0) outOfScope('This grant covers only retention.')
  if (limits.channels?.includes(id) === false) outOfScope('This grant does not cover this channel.')
  if ([retentionDays, fileRetentionDays].some((days) => typeof days === 'number' && days < limits.minDays))
    outOfScope(`This grant allows no retention below ${limits.minDays} days.`)
}
