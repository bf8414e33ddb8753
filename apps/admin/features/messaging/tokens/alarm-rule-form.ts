import type { AckRequest } from '@holdfast/api/contract/alarm-state'
import { formatDeadline } from '@holdfast/api/contract/duration'
import type { Priority } from '@holdfast/api/contract/names'
import type { DeviceRule } from '@holdfast/api/contract/tokens'
import * as z from 'zod'
import { deadlineOf } from '../../../components/forms/duration-schema.ts'

export type AlarmPriority = 'sender' | 'urgent'

export const ruleFields = z.object({
  deadline: z.string(),
  ackFrom: z.custom<AckRequest['from']>(),
  minPriority: z.custom<Priority>(),
  alarmPriority: z.custom<AlarmPriority>(),
})
type RuleForm = z.input<typeof ruleFields>

export const ruleValues = (rule: DeviceRule | null): RuleForm => ({
  deadline: rule === null ? '' : formatDeadline(rule.ack.withinMs),
  ackFrom: rule?.ack.from ?? 'any',
  minPriority: rule?.minPriority ?? 'normal',
  alarmPriority: rule === null || rule.keepsPriority ? 'sender' : 'urgent',
})

/** Null: the deadline is empty, or invalid and reported to `context`. */
export function ruleOf(
  { deadline, ackFrom, minPriority, alarmPriority }: RuleForm,
  context: z.RefinementCtx,
): DeviceRule | null {
  const withinMs = deadline === '' ? undefined : deadlineOf(deadline, context, ['deadline'])
  if (withinMs === undefined) return null
  return {
    ack: { withinMs, from: ackFrom },
    minPriority,
    ...(alarmPriority === 'sender' && { keepsPriority: true }),
  }
}
