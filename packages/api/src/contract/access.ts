/** The one check of a call, whatever protocol it came by: role, own password, device, second factor, fresh proof. */
import type { Caller } from './calls.ts'
import { type ErrorCode, HoldfastError } from './errors.ts'
import { factorRequired } from './factors.ts'
import {
  type Action,
  allowed,
  beforeDevice,
  beforeFactor,
  beforePasswordChange,
  inputOf,
  programActions,
  roles,
} from './policy.ts'
import { graveResult, needsProof } from './results.ts'

/** A proof of the person is fresh for so long; signing in is one. */
export const proofMs = 5 * 60_000

export const mustChangePassword = () =>
  new HoldfastError(
    'must-change-password',
    'Your password was set by someone else. Choose your own first, in the browser or with holdfast login --new-password-file FILE.',
  )

export const deviceRequired = () =>
  new HoldfastError('device-required', 'This facility allows only approved devices. Enrol this device.')

/** Why the call is refused; null: it is not. `input` is as it came: what it means for the check is checked again after. */
export function refusalOf(
  action: string,
  caller: Pick<
    Caller,
    | 'role'
    | 'accountRole'
    | 'can'
    | 'mustChange'
    | 'deviceMissing'
    | 'factorDue'
    | 'staffFactorDue'
    | 'isProven'
  > | null,
  input?: unknown,
): HoldfastError | null {
  if (caller?.accountRole !== undefined) {
    if (!allowed(action, caller.accountRole)) return refusalOf(action, { role: caller.accountRole })
    if (!allowed(action, caller.role))
      return new HoldfastError(
        'forbidden',
        `You signed in during an outage, so you have a member's rights only, which do not permit this action (${action}). Sign in again when the link to the core is restored.`,
      )
  }
  if (!allowed(action, caller?.role ?? null))
    return caller === null
      ? new HoldfastError('unauthenticated', 'Sign in first.')
      : new HoldfastError(
          'forbidden',
          `Your role (${caller.role}) does not permit this action (${action}). Ask someone with one of these roles: ${roles.filter((role) => allowed(action, role)).join(', ')}.`,
        )
  if (caller === null || allowed(action, null)) return null
  if (caller.can?.every((ability) => !programActions[ability].has(action)))
    return new HoldfastError(
      'forbidden',
      `This token does not permit this action (${action}). It is limited to: ${caller.can.join(' and ')}.`,
    )
  if (caller.mustChange && !beforePasswordChange.has(action)) return mustChangePassword()
  if (caller.deviceMissing && !beforeDevice.has(action)) return deviceRequired()
  if (caller.factorDue?.isOver && !beforeFactor.has(action)) return factorRequired()
  if (caller.staffFactorDue?.isOver && needsStaffFactor(action as Action, input)) return factorRequired()
  if (!caller.isProven && needsProof(action as Action, input)) return proofNeeded()
  return null
}

/** These repair a node that cannot store a new factor, or whose clock has ended the grace period early. */
const repairs: ReadonlySet<Action> = new Set([
  'cluster.recover',
  'backups.remove',
  'time.confirm',
  'time.set',
])

/** The privileged actions, except those without which somebody could be locked out, such as an owner who has no device for a factor. */
function needsStaffFactor(action: Action, input: unknown): boolean {
  if (!needsProof(action, input) || graveResult(action) === 'signsin' || repairs.has(action)) return false
  return action !== 'settings.update' || inputOf(input).staffFactor !== false
}

const openDespite: Partial<Record<ErrorCode, ReadonlySet<string>>> = {
  'must-change-password': beforePasswordChange,
  'device-required': beforeDevice,
  'factor-required': beforeFactor,
}

/** Whether a call goes on although this has become true of its caller since it began: a new one would be let in, too. */
export const goesOnDespite = (action: string, { code }: HoldfastError): boolean =>
  allowed(action, null) || (openDespite[code]?.has(action) ?? false)

export const proofNeeded = () =>
  new HoldfastError(
    'proof-needed',
    'This action requires re-authentication: you last entered your password or second factor over 5 minutes ago. Sign in again and repeat the action within 5 minutes. Scripts can use a grant instead (holdfast grant create).',
  )
