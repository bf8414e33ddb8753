/** `holdfast shelve` and `unshelve`. Shelving is a short silence of 1 fault, which also works at a site during an outage. */

import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import { silenceLimits } from '@holdfast/api/contract/duty-limits'
import { isSameKey } from '@holdfast/api/contract/key-case'
import type { Command } from 'commander'
import { CommandError } from '../errors.ts'
import { findAlarm, locate, onAlarm, type TypedAlarm } from '../messages/find-alarm.ts'
import type { TypedMessage } from '../messages/message-argument.ts'
import { dateTime, excerpt, print, printJson } from '../output.ts'
import { openRemote, type Remote, type RemoteFlags } from '../remote.ts'
import { duration } from '../time-arguments.ts'
import { siteOnlyText, submit } from './common.ts'
import { reasonOption, silencesIn } from './silence.ts'

export const shelveCommand = (): Command =>
  onAlarm('shelve')
    .requiredOption('--for <duration>', 'such as 30m or 2h, up to 12h', duration(silenceLimits.shelveMs))
    .requiredOption(...reasonOption)
    .addHelpText(
      'after',
      "\nThe source's other faults still ring. If this fault is still active at the end, it rings again. 'holdfast silence list' shows the shelved faults.",
    )
    .action(shelve)

export const unshelveCommand = (): Command => onAlarm('unshelve').action(unshelve)

/** @throws CommandError unless the user may shelve the alarm */
async function shelvable(remote: Remote, typed: TypedAlarm) {
  const { client, channel, message } = await locate(remote, typed)
  const alarm = await findAlarm(remote.api, channel, message)
  if (alarm === undefined) throw new CommandError(`${typed.reference} has no alarm ${typed.typed}.`)
  if (alarm.shelveKey === undefined)
    throw new CommandError(
      "You cannot shelve or unshelve this alarm. Only the faults of equipment and programs can be shelved, and a channel's managers can reserve shelving for themselves.",
    )
  return { client, channel, alarm, key: alarm.shelveKey }
}

const faultText = ({ text, senderName }: AlarmView): string => `"${excerpt(text, 80)}" from ${senderName}`

async function shelve(
  reference: string,
  typed: TypedMessage,
  flags: RemoteFlags & { for: number; reason: string },
): Promise<void> {
  await using remote = await openRemote(flags)
  const { client, channel, alarm, key } = await shelvable(remote, { reference, typed })
  const { for: forMs, reason } = flags
  const { id, pending } = await submit(client, {
    t: 'silence',
    channel,
    source: alarm.from,
    key,
    forMs,
    reason,
  })
  const silence = (await silencesIn(remote.api, channel)).find((each) => each.id === id)
  if (flags.json) return printJson({ id, channel, ...silence, pending })
  if (!silence) return print('The fault was shelved, and that time has already ended.')
  print(`Shelved ${faultText(alarm)} until ${dateTime(silence.until)}.`)
  if (pending) print(siteOnlyText)
}

async function unshelve(reference: string, typed: TypedMessage, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { client, channel, alarm, key } = await shelvable(remote, { reference, typed })
  const silence = (await silencesIn(remote.api, channel)).find(
    ({ shelved, source, alarmKey }) => shelved && source?.id === alarm.from && isSameKey(alarmKey, key),
  )
  if (silence === undefined)
    throw new CommandError('This fault is not shelved. To list all silences: holdfast silence list')
  const { pending } = await submit(client, { t: 'endSilence', channel, silence: silence.id })
  if (flags.json) return printJson({ id: silence.id, channel, pending })
  print(`Unshelved ${faultText(alarm)}.`)
  if (pending) print(siteOnlyText)
}
