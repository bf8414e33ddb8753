import type { AckRequest } from '@holdfast/api/contract/alarm-state'
import { formatDeadline, parseDeadline } from '@holdfast/api/contract/deadline'
import type { Priority } from '@holdfast/api/contract/names'
import type { DeviceRule } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import * as z from 'zod'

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
  if (deadline.trim() === '') return null
  try {
    return {
      ack: { withinMs: parseDeadline(deadline), from: ackFrom },
      minPriority,
      ...(alarmPriority === 'sender' && { keepsPriority: true }),
    }
  } catch {
    const message = t`Enter a deadline such as 30s, 10m, 2h or 1d, up to 7d.`
    context.addIssue({ code: 'custom', path: ['deadline'], message })
    return null
  }
}
