import type { AlarmPolicyView, EscalationTarget } from '../contract/alarm-policy.ts'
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
  return escalationOf(
    await (changes
      ? mutate('alarmPolicy.set', { ...changes, channel }, options)
      : query('alarmPolicy.get', { channel }, options)),
  )
}

function escalationOf({
  steps,
  ringFirst,
  repeat,
  clearWithinMs,
  allowsShelving,
}: AlarmPolicyView): Escalation {
  return {
    steps: steps.map(({ afterMs, targets }) => {
      const ids = (kind: EscalationTarget['kind']) =>
        targets.filter((each) => each.kind === kind).map(({ id }) => id)
      return { afterMs, people: ids('person'), channels: ids('channel'), roles: ids('role') }
    }),
    ringFirst: ringFirst.map(({ id }) => id),
    repeat,
    clearWithinMs,
    allowsShelving,
  }
}
