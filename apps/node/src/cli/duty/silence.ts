/** `holdfast silence`. It uses only calls that an edge node answers during an outage. */

import type { Api } from '@holdfast/api/client/api'
import { silenceLimits } from '@holdfast/api/contract/duty-limits'
import { faultLimits } from '@holdfast/api/contract/fault-list'
import { isSameKey, isUnknownKey } from '@holdfast/api/contract/key-case'
import { limits } from '@holdfast/api/contract/limits'
import { lineSchema } from '@holdfast/api/contract/names'
import type { SilenceView } from '@holdfast/api/contract/silences'
import { Command } from 'commander'
import { characters, matching } from '../arguments.ts'
import { CommandError, UsageError } from '../errors.ts'
import { channelId } from '../messages/conversation.ts'
import { count, dateTime, note, print, printJson, printRows } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { findPerson } from '../resolve.ts'
import { duration } from '../time-arguments.ts'
import { siteOnlyText, submit } from './common.ts'

interface ScopeFlags extends RemoteFlags {
  source?: string
  key?: string
}

const scopedCommand = (name: string, description: string): Command =>
  remoteCommand(name)
    .description(description)
    .argument('<channel>', 'channel name or id')
    .option('--source <name>', 'name or id of the program or device')
    .option(
      '--key <key>',
      "alarm key in any case, as in 'holdfast alarms --json'",
      characters(1, limits.alarmKeyLength),
    )

export const reasonOption = [
  '--reason <text>',
  "reason, shown to the channel's members",
  matching(lineSchema(silenceLimits.reasonLength).min(1, 'cannot be empty')),
] as const

export const silenceCommand = (): Command =>
  new Command('silence')
    .addCommand(
      scopedCommand(
        'add',
        'Silence a source, an alarm key, or one key of a source. Alarms that are still open at the end ring.',
      )
        .requiredOption('--for <duration>', 'such as 30m or 2h, up to 7d', duration(silenceLimits.durationMs))
        .requiredOption(...reasonOption)
        .addHelpText('after', '\nTo extend or shorten a silence, add it again with the same source and key.')
        .action(add),
    )
    .addCommand(
      remoteCommand('list')
        .description('List the active maintenance silences and shelved faults.')
        .argument('[channel]', 'channel name or id; default: all your channels')
        .action(list),
    )
    .addCommand(
      scopedCommand(
        'end',
        'End a silence early. If the channel has several, select one by id, or by source and key.',
      )
        .argument('[id]', "id from 'holdfast silence list'")
        .action(end),
    )

export const silencesIn = async (api: Api, channel: string | undefined): Promise<SilenceView[]> =>
  (await api.silences.list.query({ channel: channel?.replace(/^#/, '') })).silences

const sourceId = async (api: Api, { source }: ScopeFlags): Promise<string | undefined> =>
  source === undefined ? undefined : (await findPerson(api, source, 'program or device')).id

/** A device's key has its name, topic and address on separate lines. A fault without a key is named by the hash of its text. */
const keyText = (key: string): string =>
  /^text:[\w-]{22}$/.test(key) ? '(identified by its text)' : key.replaceAll('\n', ' / ')

const scopeText = ({ source, alarmKey, channelName }: SilenceView): string =>
  `${[alarmKey && `the key "${keyText(alarmKey)}"`, source?.name].filter(Boolean).join(' of ')} in ${channelName}`

const maxShownKeys = 20

/** A fault that has never occurred may be put in maintenance, so an unknown key is no error. */
async function noteUnknownKey(
  api: Api,
  channel: string,
  source: string | undefined,
  key: string,
): Promise<void> {
  const { keys } = await api.alarms.faults.query({ channels: [channel], source, limit: 0, withKeys: true })
  if (keys === undefined || keys.length >= faultLimits.keys || !isUnknownKey(key, keys)) return
  const shown = keys.slice(0, maxShownKeys).map((each) => `"${each}"`)
  const more = keys.length > shown.length ? ` and ${keys.length - shown.length} more` : ''
  const known =
    keys.length === 0 ? 'No key has been reported.' : `The reported keys are ${shown.join(', ')}${more}.`
  note(`No recent fault has the key "${key}", and faults with any other key still ring. ${known}`)
}

async function add(reference: string, flags: ScopeFlags & { for: number; reason: string }): Promise<void> {
  const { key, reason, for: forMs } = flags
  if (flags.source === undefined && key === undefined) throw new UsageError('Give --source, --key or both.')
  await using remote = await openRemote(flags)
  const client = await remote.connect({ follow: () => false })
  const channel = await channelId(client, remote.api, reference)
  const source = await sourceId(remote.api, flags)
  const { id, pending } = await submit(client, { t: 'silence', channel, source, key, forMs, reason })
  const silence = (await silencesIn(remote.api, channel)).find((each) => each.id === id)
  if (key !== undefined) await noteUnknownKey(remote.api, channel, source, key)
  if (flags.json) return printJson({ id, channel, ...silence, pending })
  if (!silence) return print('The silence was stored, and has already ended.')
  print(`Silenced ${scopeText(silence)} until ${dateTime(silence.until)}.`)
  if (silence.openAlarms > 0)
    print(`${count(silence.openAlarms, 'open alarm')} will ring then, unless cleared.`)
  if (pending) print(siteOnlyText)
}

async function list(reference: string | undefined, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  printRows(await silencesIn(remote.api, reference), {
    json: flags.json,
    empty: 'There are no maintenance silences or shelved faults.',
    columns: [
      { title: 'channel', value: ({ channelName }) => channelName },
      { title: 'id', value: ({ id }) => id },
      { title: 'kind', value: ({ shelved }) => (shelved ? 'shelved' : 'maintenance') },
      { title: 'source', value: ({ source }) => source?.name ?? '(any)' },
      { title: 'key', value: ({ alarmKey }) => (alarmKey === null ? '(any)' : keyText(alarmKey)) },
      { title: 'until', value: ({ until }) => dateTime(until) },
      { title: 'open alarms', value: ({ openAlarms }) => openAlarms, right: true },
      { title: 'by', value: ({ by }) => by },
      { title: 'reason', value: ({ reason }) => reason },
    ],
  })
}

async function end(reference: string, id: string | undefined, flags: ScopeFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const [source, key] = [await sourceId(remote.api, flags), flags.key]
  const matches = (await silencesIn(remote.api, reference)).filter(
    (each) =>
      (id === undefined || each.id === id) &&
      (source === undefined || each.source?.id === source) &&
      (key === undefined || isSameKey(each.alarmKey, key)),
  )
  const silence =
    matches.length === 1
      ? matches[0]
      : matches.find((each) => each.source?.id === source && isSameKey(each.alarmKey, key ?? null))
  if (!silence)
    throw new CommandError(
      matches.length === 0
        ? `${reference} has no matching silence. To list them: holdfast silence list`
        : `${reference} has ${matches.length} matching silences. Add an id from "holdfast silence list".`,
    )
  const client = await remote.connect({ follow: () => false })
  const { pending } = await submit(client, { t: 'endSilence', channel: silence.channel, silence: silence.id })
  if (flags.json) return printJson({ id: silence.id, channel: silence.channel, pending })
  print(`Ended the silence of ${scopeText(silence)}.`)
  if (pending) print(siteOnlyText)
}
