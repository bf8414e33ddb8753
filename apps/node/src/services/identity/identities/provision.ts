import { HoldfastError } from '@holdfast/api/contract/errors'
import {
  type ExternalUser,
  type IdentityProvider,
  identityLimits,
  type ProviderMapping,
} from '@holdfast/api/contract/identities'
import type { Authority } from '../../../data/authority.ts'
import { newId } from '../../../platform/random.ts'
import { demandUnusedName } from '../../../state/apply/people.ts'
import { type Actor, systemActor } from '../../../state/commands.ts'
import type { PersonRecord } from '../../../state/directory.ts'
import type { AccountChange, RefusedChange } from '../../../state/identities/account-change.ts'
import { lookAlikesIn, lookHash } from '../../../trust/look-alikes.ts'
import { type AccountPlan, planAccount } from './plan-account.ts'

export type ProvisionOptions = Pick<Authority, 'directory' | 'db' | 'proposer'>

/** One plan per user, in order. It changes nothing. Of users whose account names collide, only the first is created. */
export async function planAccounts(
  { directory, db }: Pick<ProvisionOptions, 'directory' | 'db'>,
  provider: IdentityProvider,
  users: readonly ExternalUser[],
  mappings: readonly ProviderMapping[],
): Promise<AccountPlan[]> {
  const rows = { get: (sql: string, ...values: string[]) => db.prepare(sql).get(...values) }
  const plans: AccountPlan[] = []
  const planned = new Map<string, string>()
  for (const user of users) {
    const plan = planAccount(directory, provider, user, mappings)
    if (plan.kind !== 'create') {
      plans.push(plan)
      continue
    }
    const { name } = plan.change
    const look = await lookHash(name)
    const taken = planned.get(look) ?? (await lookAlikesIn(directory.people, name)).at(-1)?.name
    try {
      if (taken !== undefined)
        throw new HoldfastError(
          'name-taken',
          `The account name ${name} is too similar to ${taken}, which is taken.`,
        )
      demandUnusedName(rows, { name, look })
      planned.set(look, name)
      plans.push({ kind: 'create', change: { ...plan.change, personId: newId('p'), look } })
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error
      plans.push({ kind: 'refusal', reason: 'name-taken', why: error.message })
    }
  }
  return plans
}

/** Proposes the changes one batch at a time, so that messages pass in between. @returns the changes that were refused */
export async function applyAccountChanges(
  { proposer }: Pick<ProvisionOptions, 'proposer'>,
  provider: IdentityProvider,
  changes: readonly AccountChange[],
  actor: Actor = systemActor,
): Promise<RefusedChange[]> {
  const refused: RefusedChange[] = []
  for (let start = 0; start < changes.length; start += identityLimits.batchChanges) {
    const batch = changes.slice(start, start + identityLimits.batchChanges)
    refused.push(
      ...((await proposer.propose('identity.provision', actor, {
        provider,
        changes: batch,
      })) as RefusedChange[]),
    )
  }
  return refused
}

/**
 * Creates or updates the account of a user whom the provider has just authenticated, and records the sign-in.
 * @throws HoldfastError `name-taken`; `forbidden` if the account is suspended or the user has no usable name
 */
export async function provision(
  options: ProvisionOptions,
  provider: IdentityProvider,
  user: ExternalUser,
  {
    mappings,
    remote,
    cachedHash = null,
  }: { mappings: readonly ProviderMapping[]; remote: string; cachedHash?: string | null },
): Promise<PersonRecord> {
  const { directory, proposer } = options
  const actor = { ...systemActor, remote }
  const [plan] = await planAccounts(options, provider, [user], mappings)
  const [refused] =
    plan && 'change' in plan ? await applyAccountChanges(options, provider, [plan.change], actor) : []
  // A concurrent sign-in or sync may have created the account, so a refusal counts only if there still is none.
  const person = directory.personWithSubject(provider, user.subject)
  if (person === undefined) {
    const refusal = plan?.kind === 'refusal' ? plan : undefined
    throw new HoldfastError(
      refusal?.reason === 'invalid' ? 'forbidden' : 'name-taken',
      refusal?.why ?? refused?.why ?? 'The account was unlinked during sign-in.',
    )
  }
  if (person.status !== 'active')
    throw new HoldfastError('forbidden', 'This account is suspended; ask an administrator.')
  await proposer.propose('identity.signedIn', actor, { personId: person.id, provider, cachedHash })
  return person
}
