import { overflowsMonth, type TimeReading } from '@holdfast/api/contract/date-text'
import { type TimeView, timeInput } from '@holdfast/api/contract/time'
import { Command } from 'commander'
import { UsageError } from '../errors.ts'
import { dateTime, facts, print, printJson } from '../output.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'
import { localTime, warn } from '../time-arguments.ts'

const servers: Record<TimeView['timeServer'], string> = {
  reached: 'responding',
  'not-reached': 'not responding',
  none: 'none',
}

export function timeCommand(): Command {
  return new Command('time')
    .addCommand(
      remoteCommand('show')
        .description("Show the facility's time, the node's clock and the status of its time server.")
        .action(show),
    )
    .addCommand(
      provenCommand(remoteCommand('confirm'))
        .description(
          'Confirm that the clock is correct. Future timestamps caused by a wrong clock are reset to the current time.',
        )
        .action(confirm),
    )
    .addCommand(
      provenCommand(remoteCommand('set'))
        .description("Set and confirm the clock of the node's machine, if the installation allows it.")
        .argument('[when]', "date and time, such as 2026-12-18T17:05; default: this computer's time")
        .action(set),
    )
}

async function show(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  tell(await remote.api.time.read.query(), flags)
}

async function confirm(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  tell(await remote.api.time.confirm.mutate({ at: Date.now() }), flags)
}

/** A wrong clock can delete messages, so a day or hour that does not exist is refused. @throws UsageError */
export function clockTime(typed: string): number {
  const text = typed.trim()
  const released = timeInput.safeParse({ at: Date.parse(text) }).data?.at
  if (released !== undefined && overflowsMonth(text)) throw new UsageError(`The date ${text} does not exist.`)
  let reading: TimeReading
  try {
    reading = localTime(text, released ?? Number.NaN)
  } catch (cause) {
    throw new UsageError((cause as Error).message)
  }
  if (reading.isSkipped)
    throw new UsageError(`The time ${text} does not exist: daylight saving time skips it.`)
  if (!timeInput.safeParse({ at: reading.at }).success)
    throw new UsageError(`"${typed}" is not a valid time. Use a format such as 2026-12-18T17:05.`)
  warn(reading.warning)
  return reading.at
}

async function set(when: string | undefined, flags: RemoteFlags): Promise<void> {
  const data = { at: when === undefined ? Date.now() : clockTime(when) }
  await using remote = await openRemote(flags)
  tell(await remote.api.time.set.mutate(data), flags)
}

function tell(view: TimeView, { json }: RemoteFlags): void {
  const lines = facts([
    ['Facility time', dateTime(view.facility)],
    ['Node clock', dateTime(view.clock)],
    ['Majority of nodes', dateTime(view.clocks)],
    ['Time server', servers[view.timeServer]],
    ['Retention', `applied up to ${dateTime(view.certain)}`],
  ])
  if (json) printJson(view)
  else for (const line of lines) print(line)
}
