/** The flags of `holdfast channel escalation` for ring-first roles, follow-through and shelving. */

import {
  type AlarmPolicySet,
  type AlarmPolicyView,
  alarmPolicyLimits,
} from '@holdfast/api/contract/alarm-policy'
import { formatDeadline } from '@holdfast/api/contract/duration'
import { type Command, Option } from 'commander'
import { integer, names, onOrOff } from '../arguments.ts'
import { UsageError } from '../errors.ts'
import { count, facts } from '../output.ts'
import { deadline } from '../time-arguments.ts'

export const defaultDelayMs = 5 * 60_000

/** False turns a rule off. Durations are in ms. */
export interface RuleFlags {
  ringFirst?: string[] | false
  repeat?: number | false
  repeatAfter?: number
  clearWithin?: number | false
  shelving?: boolean
  rules?: true
}

type Rules = Pick<AlarmPolicyView, 'ringFirst' | 'repeat' | 'clearWithinMs' | 'allowsShelving'>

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
    .option('--repeat-after <duration>', 'delay between the last step and a repeat; initially 5m', deadline)
    .option('--no-repeat', 'run the steps once')
    .option(
      '--clear-within <duration>',
      'ring again if a taken alarm is not cleared within this time',
      deadline,
    )
    .option('--no-clear-within', 'do not ring again for a taken alarm')
    .option(
      '--shelving <on|off>',
      'allow everyone who may acknowledge to shelve a fault, or only managers; initially on',
      onOrOff,
    )
    .option('--rules', 'print the ring-first, repeat, clear-within and shelving rules instead of the steps')

export const changesRules = ({ ringFirst, repeat, repeatAfter, clearWithin, shelving }: RuleFlags): boolean =>
  [ringFirst, repeat, repeatAfter, clearWithin, shelving].some((flag) => flag !== undefined)

export function rulesOf({ ringFirst, repeat, clearWithinMs, allowsShelving }: AlarmPolicyView): Rules {
  return { ringFirst, repeat, clearWithinMs, allowsShelving }
}

/** @throws UsageError */
export function ruleChanges(flags: RuleFlags, current: Rules): Pick<AlarmPolicySet, keyof Rules> {
  const { ringFirst, repeat, repeatAfter, clearWithin, shelving } = flags
  const times = repeat ?? current.repeat?.times
  if (repeatAfter !== undefined && !times)
    throw new UsageError('--repeat-after needs --repeat, such as --repeat 2.')
  const afterMs = repeatAfter ?? current.repeat?.afterMs ?? defaultDelayMs
  return {
    ...(ringFirst !== undefined && { ringFirst: (ringFirst || []).map((name) => name.replace(/^%/, '')) }),
    ...((repeat ?? repeatAfter) !== undefined && { repeat: times ? { times, afterMs } : null }),
    ...(clearWithin !== undefined && { clearWithinMs: clearWithin || null }),
    ...(shelving !== undefined && { allowsShelving: shelving }),
  }
}

export const hasRules = ({ ringFirst, repeat, clearWithinMs, allowsShelving }: Rules): boolean =>
  Boolean(ringFirst.length || repeat || clearWithinMs || !allowsShelving)

export const ruleLines = ({ ringFirst, repeat, clearWithinMs, allowsShelving }: Rules): string[] =>
  facts([
    ['Ring first', ringFirst.map(({ name }) => name).join(', ') || 'off'],
    [
      'Repeat',
      repeat
        ? `${count(repeat.times, 'time')}, ${formatDeadline(repeat.afterMs)} after the last step`
        : 'off',
    ],
    ['Clear within', clearWithinMs ? formatDeadline(clearWithinMs) : 'off'],
    ['Shelving', allowsShelving ? 'on' : 'only managers'],
  ])
