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
  return changes ? escalationOf(await mutate('alarmPolicy.set', { ...changes, channel }, options)) : current
}

function escalationOf({ steps, ringFirst, repeat, clearWithinMs }: AlarmPolicyView): Escalation {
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
  }
}
