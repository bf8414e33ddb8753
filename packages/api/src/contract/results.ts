/**
 * What follows from the result that the policy table names for each action: which calls need a fresh proof, and which roles may
 * have a grave result at all. Tests compare the table with that, so that none of its rows gives more than it seems to.
 */
import { type Action, type GraveResult, inputOf, policy, type Role, type Rule, roles } from './policy.ts'

const grave: Record<GraveResult, readonly Role[]> = {
  admits: ['owner'],
  appoints: ['owner', 'security', 'helpdesk'],
  keys: ['owner', 'operator'],
  rules: ['owner', 'security'],
  erases: ['owner', 'security', 'operator'],
  signsin: roles,
  grants: ['owner'],
}

/** The grave result that an action can have; null: none. */
export function graveResult(action: Action): GraveResult | null {
  const { result }: Rule = policy[action]
  if (typeof result === 'object') return result.may
  return result in grave ? (result as GraveResult) : null
}

/** Roles that may have such a result at all, whatever the way. */
export const mayHave = (result: GraveResult): readonly Role[] => grave[result]

/** Whether what an action lets somebody do depends on its input. */
export const dependsOnInput = (action: string): boolean =>
  Object.hasOwn(policy, action) && typeof policy[action as Action].result === 'object'

/** Whether this call needs a fresh proof of the person; `input` is as it came. */
export function needsProof(action: Action, input: unknown): boolean {
  if (graveResult(action) === null) return false
  const { result }: Rule = policy[action]
  if (typeof result !== 'object') return true
  return result.when(inputOf(input))
}
