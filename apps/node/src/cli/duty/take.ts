/** `holdfast duty take` and `release`. They use only calls that an edge node answers during an outage. */

import type { Api } from '@holdfast/api/client/api'
import { nextShift } from '@holdfast/api/client/duty-plan/next-shift'
import { releaseOperation } from '@holdfast/api/client/find-duty-role'
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import { type Command, Option } from 'commander'
import { CommandError } from '../errors.ts'
import { alarmColumns } from '../messages/alarm-table.ts'
import { note, print, printJson, table } from '../output.ts'
import { openRemote, type RemoteFlags } from '../remote.ts'
import { duration } from '../time-arguments.ts'
import { findRole, roleCommand, siteOnlyText, submit } from './common.ts'
import { holdersText, peopleText, zonedTime } from './duty-text.ts'

export const takeCommand = (): Command =>
  roleCommand('take', 'Take a duty role from its current holder, and list the alarms that you take over.')
    .option(
      '--for <duration>',
      'such as 30m, 8h or 7d; default: until the next planned handover, or without one until released',
      duration(dutyLimits.overrideMs),
    )
    .addOption(
      new Option('--next-shift', 'keep the role through the next shift, as its stand-in').conflicts('for'),
    )
    .action(take)

export const releaseCommand = (): Command =>
  roleCommand('release', 'Release a duty role that you took, so that its plan applies again.')
    .option('--force', "for the channel's managers: release a role that someone else took")
    .action(release)

async function take(
  reference: string,
  flags: RemoteFlags & { for?: number; nextShift?: true },
): Promise<void> {
  await using remote = await openRemote(flags)
  const before = await findRole(remote.api, reference)
  const { id, channel, ringsFirstIn } = before
  const client = await remote.connect({ follow: () => false })
  const personId = client.person?.id ?? ''
  const nodeNow = async () => (await remote.api.duty.list.query()).now
  const shift = flags.nextShift && nextShift(before, personId, await nodeNow())
  if (shift === null)
    throw new CommandError(
      `${before.name} has no next shift of someone else with a known end. Give a duration with --for.`,
    )
  const forMs = shift?.forMs ?? flags.for
  const { pending } = await submit(client, { t: 'takeDuty', channel: channel.id, role: id, forMs })
  const channels = [...new Set([channel.id, ...ringsFirstIn])]
  const [role, openAlarms, takenAlarms] = await Promise.all([
    findRole(remote.api, id),
    alarmsToTakeOver(remote.api, channels, 'open'),
    alarmsToTakeOver(remote.api, channels, 'taken'),
  ])
  if (forMs === undefined && nextShift(role, personId, await nodeNow())?.isImminent)
    note(
      `holdfast: Your duty ends at the next handover, and ${peopleText(role.next?.people ?? [])} will take over. To stand in for that shift: holdfast duty take ${role.handle} --next-shift`,
    )
  if (flags.json) return printJson({ ...role, openAlarms, takenAlarms, pending })
  print(
    `You hold ${role.name} until ${role.until === null ? 'further notice' : zonedTime(role.until, role)}.`,
  )
  const relieved = before.holders.filter(({ id }) => id !== personId)
  if (relieved.length > 0) print(`You relieve ${peopleText(relieved)}.`)
  if (pending) print(siteOnlyText)
  if (openAlarms.length + takenAlarms.length === 0) print('There are no alarms to take over.')
  printAlarms('Open alarms', openAlarms)
  printAlarms('Taken but not cleared', takenAlarms)
}

/** An alarm for everyone asks people rather than roles, so it does not pass to the next holder. */
export async function alarmsToTakeOver(
  api: Api,
  channels: readonly string[],
  state: 'open' | 'taken',
): Promise<AlarmView[]> {
  const found: AlarmView[] = []
  for (const channel of channels) found.push(...(await api.alarms.list.query({ channel, state })).alarms)
  return found.filter(({ ack }) => ack.from === 'any' || ack.eachRole)
}

function printAlarms(title: string, alarms: readonly AlarmView[]): void {
  if (alarms.length > 0) print(['', `${title}:`, ...table(alarms, alarmColumns(alarms))].join('\n'))
}

async function release(reference: string, flags: RemoteFlags & { force?: true }): Promise<void> {
  await using remote = await openRemote(flags)
  const before = await findRole(remote.api, reference)
  const client = await remote.connect({ follow: () => false })
  if (before.source !== 'taken')
    throw new CommandError(
      `Nobody has taken ${before.name}. On duty now: ${holdersText(before)}. To replace a planned holder: holdfast duty override`,
    )
  if (!flags.force && !before.holders.some(({ id }) => id === client.person?.id))
    throw new CommandError(
      `${before.name} was taken by ${peopleText(before.holders)}. A manager of the channel can release it with --force.`,
    )
  const { pending } = await submit(client, releaseOperation(before, flags.force))
  const role = await findRole(remote.api, before.id)
  if (flags.json) return printJson({ ...role, pending })
  print(`Released ${role.name}. On duty now: ${holdersText(role)}.`)
  if (pending) print(siteOnlyText)
}
