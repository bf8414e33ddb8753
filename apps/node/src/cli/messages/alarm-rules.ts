/** The flags of `holdfast channel escalation` for ring-first roles and follow-through. */
import {
  type AlarmPolicySet,
  type AlarmPolicyView,
  alarmPolicyLimits,
} from '@holdfast/api/contract/alarm-policy'
import { formatDeadline } from '@holdfast/api/contract/deadline'
import { limits } from '@holdfast/api/contract/limits'
import { type Command, Option } from 'commander'
import { integer, names } from '../arguments.ts'
import { durationUpTo, olderNodeError } from '../duty/common.ts'
import { UsageError } from '../errors.ts'
import { count, facts } from '../output.ts'

export const defaultDelayMs = 5 * 60_000

/** False turns a rule off. Durations are in ms. */
export interface RuleFlags {
  ringFirst?: string[] | false
  repeat?: number | false
  repeatAfter?: number
  clearWithin?: number | false
  rules?: true
}

type RuleName = 'ringFirst' | 'repeat' | 'clearWithinMs'
type Rules = Pick<AlarmPolicyView, RuleName>

const delay = durationUpTo(limits.ackDeadlineMs)

export const withRuleFlags = (command: Command): Command =>
  command
    .addOption(
      new Option(
        '--ring-first <roles>',
        'duty roles, separated by commas, whose holders an alarm for anyone rings first',
      ).argParser((text, before: RuleFlags['ringFirst']) => names(text, before || [])),
    )
    .option('--no-ring-first', 'ring the whole channel at once')
    .option(
      '--repeat <n>',
      `repeat the steps n times, up to ${alarmPolicyLimits.repeats}`,
      integer(0, alarmPolicyLimits.repeats),
    )
    .option('--repeat-after <duration>', 'delay between the last step and a repeat; initially 5m', delay)
    .option('--no-repeat', 'run the steps once')
    .option('--clear-within <duration>', 'ring again if a taken alarm is not cleared within this time', delay)
    .option('--no-clear-within', 'do not ring again for a taken alarm')
    .option('--rules', 'print the ring-first, repeat and clear-within rules instead of the steps')

export const changesRules = ({ ringFirst, repeat, repeatAfter, clearWithin }: RuleFlags): boolean =>
  [ringFirst, repeat, repeatAfter, clearWithin].some((flag) => flag !== undefined)

/** @throws CommandError if the node is older: it returns no rules, and ignores rules and role targets in a change */
export function rulesOf({ ringFirst, repeat, clearWithinMs }: AlarmPolicyView): Rules {
  if (ringFirst === undefined) throw olderNodeError()
  return { ringFirst, repeat, clearWithinMs }
}

/** @throws UsageError */
export function ruleChanges(flags: RuleFlags, current: Rules): Pick<AlarmPolicySet, RuleName> {
  const { ringFirst, repeat, repeatAfter, clearWithin } = flags
  const times = repeat ?? current.repeat?.times
  if (repeatAfter !== undefined && !times)
    throw new UsageError('--repeat-after needs --repeat, such as --repeat 2.')
  const afterMs = repeatAfter ?? current.repeat?.afterMs ?? defaultDelayMs
  return {
    ...(ringFirst !== undefined && { ringFirst: (ringFirst || []).map((name) => name.replace(/^%/, '')) }),
    ...((repeat ?? repeatAfter) !== undefined && { repeat: times ? { times, afterMs } : null }),
    ...(clearWithin !== undefined && { clearWithinMs: clearWithin || null }),
  }
}

export const hasRules = ({ ringFirst, repeat, clearWithinMs }: Partial<Rules>): boolean =>
  Boolean(ringFirst?.length || repeat || clearWithinMs)

export const ruleLines = ({ ringFirst, repeat, clearWithinMs }: Rules): string[] =>
  facts([
    ['Ring first', ringFirst.map(({ name }) => name).join(', ') || 'off'],
    [
      'Repeat',
      repeat
        ? `${count(repeat.times, 'time')}, ${formatDeadline(repeat.afterMs)} after the last step`
        : 'off',
    ],
    ['Clear within', clearWithinMs ? formatDeadline(clearWithinMs) : 'off'],
  ])
