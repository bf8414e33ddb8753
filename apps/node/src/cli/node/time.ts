import { impossibleDate } from '@holdfast/api/contract/date-text'
import { type TimeView, timeInput } from '@holdfast/api/contract/time'
import { Command } from 'commander'
import { UsageError } from '../errors.ts'
import { dateTime, facts, print, printJson } from '../output.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'

const servers: Record<TimeView['timeServer'], string> = {
  reached: 'answers',
  'not-reached': 'does not answer',
  none: 'none',
}

export function timeCommand(): Command {
  return new Command('time')
    .addCommand(
      remoteCommand('show')
        .description("Show the facility's time, the clock of the node, and its time server.")
        .action(show),
    )
    .addCommand(
      provenCommand(remoteCommand('confirm'))
        .description(
          'Say that the clock is right. What a wrong clock dated later than now gets the time of now.',
        )
        .action(confirm),
    )
    .addCommand(
      provenCommand(remoteCommand('set'))
        .description("Set the clock of the node's machine, where the node can, and confirm it.")
        .argument('[when]', "such as 2026-12-18T17:05; this computer's time unless given")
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

async function set(when: string | undefined, flags: RemoteFlags): Promise<void> {
  const fault = impossibleDate(when?.trim() ?? '')
  if (fault !== null) throw new UsageError(fault)
  const { data } = timeInput.safeParse({ at: when === undefined ? Date.now() : Date.parse(when.trim()) })
  if (data === undefined) throw new UsageError(`"${when}" is no time such as 2026-12-18T17:05.`)
  await using remote = await openRemote(flags)
  tell(await remote.api.time.set.mutate(data), flags)
}

function tell(view: TimeView, { json }: RemoteFlags): void {
  const lines = facts([
    ['Facility', dateTime(view.facility)],
    ['Clock', dateTime(view.clock)],
    ['Most nodes', dateTime(view.clocks)],
    ['Time server', servers[view.timeServer]],
    ['Retention', `counts to ${dateTime(view.certain)}`],
  ])
  if (json) printJson(view)
  else for (const line of lines) print(line)
}
