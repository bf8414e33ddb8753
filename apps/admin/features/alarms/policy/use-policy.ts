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

/**
 * The newest policy if it has the same `part` as the one that a dialog opened with, so that only a change of that part is a conflict.
 * Otherwise the opened one.
 */
export function rebased(
  opened: AlarmPolicyView,
  part: (policy: AlarmPolicyView) => unknown,
): AlarmPolicyView {
  const newest =
    queryClient.getQueryData(trpc.alarmPolicy.get.queryKey({ channel: opened.channel })) ?? opened
  return JSON.stringify(part(newest)) === JSON.stringify(part(opened)) ? newest : opened
}

/** Fails with `conflict` if the saved fields have changed since the policy was loaded. */
export async function savePolicy(
  opened: AlarmPolicyView,
  change:
    | { steps: Step[] }
    | Pick<AlarmPolicySet, 'templates' | 'ringFirst' | 'repeat' | 'clearWithinMs' | 'allowsShelving'>,
): Promise<void> {
  const fields = Object.keys(change) as (keyof AlarmPolicyView)[]
  const { channel, version } = rebased(opened, (policy) => fields.map((field) => policy[field]))
  const lists = 'steps' in change ? { steps: change.steps.map(stepInput) } : change
  try {
    await api.alarmPolicy.set.mutate({ channel, version, ...lists })
  } finally {
    await queryClient.invalidateQueries(trpc.alarmPolicy.pathFilter())
  }
}
