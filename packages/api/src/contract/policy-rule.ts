/** The shape of a row of the policy table. */

export const roles = ['owner', 'security', 'operator', 'installer', 'auditor', 'helpdesk', 'member'] as const

export type Role = (typeof roles)[number]

/** Results that cannot be taken back, or by which somebody gets more power. They need a fresh proof of the person. */
export type GraveResult =
  /** Another node has all that the facility has: every message, and the keys by which everybody knows it. */
  | 'admits'
  /** Somebody has another role, or a password or token that the caller knows. */
  | 'appoints'
  /** Keys that protect data are shown or replaced. */
  | 'keys'
  /** What is asked of everybody is changed: passwords, devices, how long sessions and messages last. */
  | 'rules'
  /** Messages, people, backups or nodes are gone for good. */
  | 'erases'
  /** Somebody can sign in as the caller from then on, with what is not theirs. */
  | 'signsin'
  /** Somebody without a session may do one of these things. */
  | 'grants'

/**
 * The others. `enters`: proves in the call itself who or what it is, by a password or a code. `own`: concerns the caller's own
 * account. `shows`: what the role may see. `talks`: takes part in conversations that the caller is in. `runs`: daily work, which
 * can be undone and gives nobody more than they had.
 */
type PlainResult = 'enters' | 'own' | 'shows' | 'talks' | 'runs'

/** Some have a grave result only with a certain input, which is looked at as it came. */
interface DependingResult {
  usually: PlainResult
  may: GraveResult
  when: (input: Input) => boolean
}

export type Input = Readonly<Record<string, unknown>>

export interface Rule {
  /** `public`: without a session. `session`: any signed-in person. Otherwise the roles that may. */
  who: 'public' | 'session' | readonly Role[]
  /** What it lets the caller do afterwards; results.ts says which roles may have a grave one at all. */
  result: PlainResult | GraveResult | DependingResult
}

/** Everybody but auditor and installer, who do not take part in conversations. */
export const talkers: readonly Role[] = ['owner', 'security', 'operator', 'helpdesk', 'member']

/** The roles that administer accounts and programs, or may at least list them. */
export const staff: readonly Role[] = ['owner', 'security', 'operator', 'helpdesk']

export const allButMembers: readonly Role[] = [
  'owner',
  'security',
  'operator',
  'installer',
  'auditor',
  'helpdesk',
]
