import { formatDeadline } from '@holdfast/api/contract/duration'
import { type Priority, priorities } from '@holdfast/api/contract/names'
import type { DeviceRule } from '@holdfast/api/contract/tokens'
import type { Command } from 'commander'
import { oneOf } from '../arguments.ts'
import { UsageError } from '../errors.ts'
import { type AckFlags, ackOf, withAckFlags } from '../messages/ack-flags.ts'
import { print, printJson } from '../output.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'

export interface AlarmRuleFlags extends AckFlags {
  minPriority?: Priority
  keepPriority?: true
}

export const withAlarmRuleFlags = (command: Command): Command =>
  withAckFlags(command, 'any')
    .option(
      '--min-priority <priority>',
      `lowest priority of input that asks for acknowledgement: ${priorities.join(', ')}; default: normal`,
      oneOf(priorities),
    )
    .option(
      '--keep-priority',
      "with --require-ack, keep the sender's priority instead of making every alarm urgent",
    )

/** @throws UsageError */
export function alarmRuleOf(flags: AlarmRuleFlags): DeviceRule | null {
  const ack = ackOf(flags, 'any')
  const { minPriority, keepPriority } = flags
  if (ack !== undefined)
    return { ack, minPriority: minPriority ?? 'normal', ...(keepPriority && { keepsPriority: true }) }
  if (minPriority ?? keepPriority)
    throw new UsageError(
      `${minPriority ? '--min-priority' : '--keep-priority'} needs --require-ack, such as --require-ack 10m.`,
    )
  return null
}

export const alarmRuleText = ({ ack, minPriority, keepsPriority }: DeviceRule): string =>
  `${formatDeadline(ack.withinMs)}, from ${ack.from}, priority ${minPriority}${minPriority === 'urgent' ? '' : ' or higher'}${keepsPriority ? ", keeping the sender's priority" : ''}`

export const alarmRuleCommand = (): Command =>
  withAlarmRuleFlags(provenCommand(remoteCommand('alarm-rule')))
    .description(
      'Set or remove the rule by which equipment or a webhook asks for acknowledgement when no other rule matches.',
    )
    .argument('<name>', 'name of the program')
    .option('--remove', 'remove the rule')
    .action(setRule)

async function setRule(name: string, flags: RemoteFlags & AlarmRuleFlags & { remove?: true }): Promise<void> {
  const alarmRule = alarmRuleOf(flags)
  if ((alarmRule === null) !== (flags.remove === true))
    throw new UsageError('Specify either --require-ack, such as --require-ack 10m, or --remove.')
  await using remote = await openRemote(flags)
  const program = await remote.api.tokens.setAlarmRule.mutate({ program: name, alarmRule })
  if (flags.json) printJson(program)
  else if (alarmRule === null) print(`Removed the alarm rule of ${program.name}.`)
  else print(`Alarms from ${program.name} ask for acknowledgement within ${alarmRuleText(alarmRule)}.`)
}
