/** `holdfast duty override`. */

import type { DutyOverrideInput } from '@holdfast/api/contract/duty'
import { type Command, Option } from 'commander'
import { names } from '../arguments.ts'
import { CommandError, UsageError } from '../errors.ts'
import { print, printJson } from '../output.ts'
import { openRemote, type RemoteFlags } from '../remote.ts'
import { warn } from '../time-arguments.ts'
import { findRole, roleCommand } from './common.ts'
import { wallTime, zonedTime } from './duty-text.ts'
import { printDryRun } from './preview.ts'

interface OverrideFlags extends RemoteFlags {
  from?: string
  until?: string
  replaces?: string
  dryRun?: true
  remove?: string
}

export const overrideCommand = (): Command =>
  roleCommand(
    'override',
    'Replace the planned holders for a time. Of overlapping overrides, the newest applies.',
  )
    .argument('[people]', 'names, separated by commas', (text) => names(text))
    .option('--from <time>', 'start in the role\'s time zone, such as "2027-03-01 08:00"; default: now')
    .option('--until <time>', 'end in the same format; a date alone means 00:00, and so excludes that day')
    .option(
      '--replaces <person>',
      'cover only this person, and leave the rest of the crew and the other shifts alone',
      (text) => text.replace(/^@/, ''),
    )
    .option('--dry-run', 'show who would be on duty, and save nothing')
    .addOption(
      new Option('--remove <id>', "remove an override that 'holdfast duty show' lists").conflicts([
        'from',
        'until',
        'replaces',
        'dryRun',
      ]),
    )
    .action((reference: string, people: string[] | undefined, flags: OverrideFlags) => {
      const { from, until, replaces, remove } = flags
      if (people && until) return addOverride(reference, { people, from, until, replaces }, flags)
      if (!people && remove) return removeOverride(reference, remove, flags)
      throw new UsageError('Give the people and --until to add an override, or only --remove to remove one.')
    })

async function addOverride(
  reference: string,
  override: Omit<DutyOverrideInput, 'role'>,
  flags: OverrideFlags,
): Promise<void> {
  await using remote = await openRemote(flags)
  const role = await findRole(remote.api, reference)
  if (flags.dryRun) {
    const preview = await remote.api.duty.preview.mutate({ role: role.id, override })
    return printDryRun(preview, role, flags)
  }
  const added = await remote.api.duty.addOverride.mutate({ role: role.id, ...override })
  for (const warning of added.timeWarnings ?? []) warn(warning)
  if (flags.json) return printJson(added)
  const replaced = override.replaces === undefined ? '' : ` instead of ${override.replaces}`
  print(
    `${role.name}: ${override.people.join(', ')}${replaced} from ${wallTime(added.from, role)} until ${zonedTime(added.until, role)}.`,
  )
  print(`To undo this: holdfast duty override ${role.handle} --remove ${added.id}`)
}

async function removeOverride(reference: string, id: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const role = await findRole(remote.api, reference)
  const { overrides } = await remote.api.duty.calendar.query({ role: role.id, days: 1 })
  const override = overrides.find((each) => each.id === id)
  if (!override)
    throw new CommandError(
      `${role.name} has no override ${id}. To list them: holdfast duty show ${role.handle}`,
    )
  await remote.api.duty.removeOverride.mutate({ role: role.id, id })
  if (flags.json) printJson(override)
  else print(`Removed the override from ${role.name}.`)
}
