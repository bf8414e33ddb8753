'use client'
import type { AlarmPolicySet, AlarmPolicyView, EscalationStep } from '@holdfast/api/contract/alarm-policy'
import { useQuery } from '@tanstack/react-query'
import { api, queryClient, trpc } from '../../../lib/api.ts'

export type Step = AlarmPolicyView['steps'][number]

export const usePolicy = (channel: string) =>
  useQuery({ ...trpc.alarmPolicy.get.queryOptions({ channel }), gcTime: 0 })

function stepInput({ afterMs, targets }: Step): EscalationStep {
  const ids = (kind: string) => targets.filter((target) => target.kind === kind).map(({ id }) => id)
  const roles = ids('role')
  return { afterMs, people: ids('person'), channels: ids('channel'), ...(roles.length > 0 && { roles }) }
}

/** Fails with `conflict` if the policy has changed since it was loaded. */
export async function savePolicy(
  { channel, version }: AlarmPolicyView,
  change:
    | { steps: Step[] }
    | Pick<AlarmPolicySet, 'templates' | 'ringFirst' | 'repeat' | 'clearWithinMs' | 'allowsShelving'>,
): Promise<void> {
  const lists = 'steps' in change ? { steps: change.steps.map(stepInput) } : change
  try {
    await api.alarmPolicy.set.mutate({ channel, version, ...lists })
  } finally {
    await queryClient.invalidateQueries(trpc.alarmPolicy.pathFilter())
  }
}
