/** `holdfast duty`, with the subcommands that create, list, change and remove roles. */

import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import { localTimeZone, timeZoneWarning } from '@holdfast/api/contract/time-zone'
import { Command } from 'commander'
import { characters } from '../arguments.ts'
import { UsageError } from '../errors.ts'
import { print, printJson, printRows } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { timeZone, warn } from '../time-arguments.ts'
import { findRole, listRoles, roleCommand } from './common.ts'
import { holdersText, nextText, noteWarnings, wallTime } from './duty-text.ts'
import { historyCommand, shiftsCommand } from './history.ts'
import { overrideCommand } from './override.ts'
import { planCommand, showCommand } from './plan.ts'
import { releaseCommand, takeCommand } from './take.ts'

const roleName = characters(1, dutyLimits.nameLength)

export const dutyCommand = (): Command =>
  new Command('duty')
    .addCommand(
      remoteCommand('list')
        .description('List the duty roles with their current and next holders.')
        .action(list),
    )
    .addCommand(showCommand())
    .addCommand(historyCommand())
    .addCommand(shiftsCommand())
    .addCommand(takeCommand())
    .addCommand(releaseCommand())
    .addCommand(
      remoteCommand('create')
        .description("Create a duty role. The channel's alarms for anyone ring its holder first.")
        .argument('<name>', 'name of the role, such as "Duty electrician"', roleName)
        .requiredOption('--channel <channel>', 'channel whose members can hold the role')
        .option(
          '--time-zone <zone>',
          "time zone of the plan, such as Europe/Berlin; default: this computer's",
          timeZone,
        )
        .option('--no-ring-first', 'use the role only for mentions and escalation')
        .action(create),
    )
    .addCommand(planCommand())
    .addCommand(overrideCommand())
    .addCommand(
      roleCommand('update', 'Rename a duty role, or change its time zone.')
        .option('--name <name>', 'new name', roleName)
        .option('--time-zone <zone>', 'new time zone; shifts keep their times of day', timeZone)
        .action(update),
    )
    .addCommand(roleCommand('remove', 'Remove a duty role with its plan and overrides.').action(remove))

async function list(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const roles = await listRoles(remote.api)
  printRows(roles, {
    json: flags.json,
    empty: 'There are no duty roles. To create one: holdfast duty create NAME --channel CHANNEL',
    columns: [
      { title: 'role', value: ({ name }) => name },
      { title: 'channel', value: ({ channel }) => channel?.name ?? null },
      { title: 'on duty', value: holdersText },
      { title: 'until', value: (role) => (role.until === null ? null : wallTime(role.until, role)) },
      { title: 'next', value: nextText },
      { title: 'time zone', value: ({ timeZone }) => timeZone },
    ],
  })
  if (!flags.json) for (const role of roles) noteWarnings(role)
}

async function create(
  name: string,
  flags: RemoteFlags & { channel: string; timeZone?: string; ringFirst: boolean },
): Promise<void> {
  const { ringFirst, timeZone = localTimeZone() } = flags
  const channel = flags.channel.replace(/^#/, '')
  await using remote = await openRemote(flags)
  const role = await remote.api.duty.create.mutate({ name, channel, timeZone, ringFirst })
  warn(timeZoneWarning(role.timeZone))
  if (flags.json) return printJson(role)
  print(`Created ${role.name} (@${role.handle}) in the time zone ${role.timeZone}.`)
  if (ringFirst) print(`Alarms for anyone in ${role.channel?.name ?? channel} ring its holder first.`)
  print(
    `Nobody is on duty yet. Run "holdfast duty take ${role.handle}", or add shifts with "holdfast duty plan".`,
  )
}

async function update(
  reference: string,
  flags: RemoteFlags & { name?: string; timeZone?: string },
): Promise<void> {
  const { name, timeZone } = flags
  if (name === undefined && timeZone === undefined) throw new UsageError('Give --name, --time-zone or both.')
  await using remote = await openRemote(flags)
  const { id } = await findRole(remote.api, reference)
  const role = await remote.api.duty.update.mutate({ role: id, name, timeZone })
  warn(timeZoneWarning(role.timeZone))
  if (flags.json) printJson(role)
  else print(`Saved ${role.name} (@${role.handle}) in the time zone ${role.timeZone}.`)
}

async function remove(reference: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { id, name } = await findRole(remote.api, reference)
  await remote.api.duty.remove.mutate({ role: id })
  if (flags.json) printJson({ id, name })
  else print(`Removed the duty role ${name}. Any escalation step that named it now reaches its channel.`)
}
