/** `holdfast token heartbeat`, and the heartbeat option of the commands that create a program. */

import { formatDeadline } from '@holdfast/api/contract/duration'
import { type HeartbeatView, heartbeatIntervalMs, heartbeatUrl } from '@holdfast/api/contract/heartbeats'
import type { NewToken } from '@holdfast/api/contract/tokens'
import { type Command, Option } from 'commander'
import { UsageError } from '../errors.ts'
import { print, printJson } from '../output.ts'
import { openRemote, provenCommand, type Remote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { duration } from '../time-arguments.ts'

export interface HeartbeatFlags {
  expectEvery?: number
}

export const expectEveryOption = (): Option =>
  new Option(
    '--expect-every <time>',
    'raise an alarm when the program sends nothing for this long: 10s to 35d',
  ).argParser(duration(heartbeatIntervalMs.max, heartbeatIntervalMs.min))

export const heartbeatText = ({ state, missingAddresses, expectEveryMs, site }: HeartbeatView): string =>
  `${state}${missingAddresses ? ` (${missingAddresses.join(', ')})` : ''}, every ${formatDeadline(expectEveryMs)}${site === null ? '' : ` at ${site}`}`

/** The `--json` field and the notes that give a new token's heartbeat URL. */
export async function heartbeatOutput(
  { api, access }: Remote,
  { token, program: { name, heartbeat } }: NewToken,
): Promise<{ fields: { heartbeatUrl?: string }; notes: string[] }> {
  if (!heartbeat) return { fields: {}, notes: [] }
  // A failure must not lose the token, which is shown only once.
  const node = await api.setup.state.query().catch(() => null)
  const base = new URL(access.urls.best)
  base.hostname = node?.sharedAddress ?? base.hostname
  const url = heartbeatUrl(base.origin, token)
  const notes = [
    `An alarm is raised if ${name} sends nothing for ${formatDeadline(heartbeat.expectEveryMs)}. To record a beat without posting:`,
    `  curl -fsS${node?.isSiteName ? '' : ' --cacert ca.pem'} ${url}`,
  ]
  return { fields: { heartbeatUrl: url }, notes }
}

export const heartbeatCommand = (): Command =>
  provenCommand(remoteCommand('heartbeat'))
    .description('Set or remove the interval after which a silent program raises an alarm.')
    .argument('<name>', 'name of the program')
    .addOption(expectEveryOption())
    .option('--remove', 'stop monitoring the program')
    .action(setHeartbeat)

async function setHeartbeat(
  name: string,
  flags: RemoteFlags & HeartbeatFlags & { remove?: true },
): Promise<void> {
  const expectEveryMs = flags.expectEvery ?? null
  if ((expectEveryMs === null) !== (flags.remove === true))
    throw new UsageError('Specify either --expect-every, such as --expect-every 10m, or --remove.')
  await using remote = await openRemote(flags)
  const program = await remote.api.tokens.setHeartbeat.mutate({ program: name, expectEveryMs })
  if (flags.json) printJson(program)
  else if (expectEveryMs === null) print(`Removed the heartbeat of ${program.name}.`)
  else print((await heartbeatOutput(remote, { token: 'TOKEN', program })).notes.join('\n'))
}
