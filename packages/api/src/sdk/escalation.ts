import type { AlarmPolicyView, EscalationTarget } from '../contract/alarm-policy.ts'
import { HoldfastError } from '../contract/errors.ts'
import type { CancelOptions, Escalation } from './api.ts'
import type { NodeCalls } from './node-calls.ts'

/** Reads a channel's escalation, and replaces the fields in `changes`. */
export async function escalation(
  { query, mutate, channelId }: NodeCalls,
  reference: string,
  changes?: Partial<Escalation>,
  options?: CancelOptions,
): Promise<Escalation> {
  const channel = channelId(reference)
  // Read first, because an older node would store a change without its roles and rules.
  const current = escalationOf(await query('alarmPolicy.get', { channel }, options))
  if (!changes) return current
  const { allowsShelving = current.allowsShelving, ...others } = changes
  if (allowsShelving !== undefined && current.allowsShelving === undefined)
    throw new HoldfastError('not-found', 'This node has no shelving. Update it.')
  // A cluster with an older member refuses the field, even if its value is unchanged.
  const shelving = allowsShelving === current.allowsShelving ? {} : { allowsShelving }
  return escalationOf(await mutate('alarmPolicy.set', { ...others, ...shelving, channel }, options))
}

function escalationOf({
  steps,
  ringFirst,
  repeat,
  clearWithinMs,
  allowsShelving,
}: AlarmPolicyView): Escalation {
  if (ringFirst === undefined)
    throw new HoldfastError('not-found', 'This node has no escalation rules. Update it.')
  return {
    steps: steps.map(({ afterMs, targets }) => {
      const ids = (kind: EscalationTarget['kind']) =>
        targets.filter((each) => each.kind === kind).map(({ id }) => id)
      return { afterMs, people: ids('person'), channels: ids('channel'), roles: ids('role') }
    }),
    ringFirst: ringFirst.map(({ id }) => id),
    repeat,
    clearWithinMs,
    ...(allowsShelving !== undefined && { allowsShelving }),
  }
}
