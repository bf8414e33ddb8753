import { readCount, unitOfSetting } from '@holdfast/api/contract/duration'
import { limits } from '@holdfast/api/contract/limits'
import { type FacilitySettings, type RetentionPreview, settingsUpdate } from '@holdfast/api/contract/settings'
import { Command } from 'commander'
import * as z from 'zod'
import { CommandError, UsageError } from '../errors.ts'
import { count, facts, note, print, printJson } from '../output.ts'
import { openRemote, provenCommand, type Remote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { ask } from '../secrets.ts'
import { durationIn } from '../time-arguments.ts'
import { type GrantFileFlag, grantOption, useGrant } from '../use-grant.ts'

/** What can be set; the version only guards against a second writer. */
const { version: _, ...fields } = settingsUpdate.shape
type Key = keyof typeof fields
const keys = Object.keys(fields) as Key[]

type SetFlags = RemoteFlags & GrantFileFlag & { yes?: boolean }

export function settingsCommand(): Command {
  return new Command('settings')
    .addCommand(
      remoteCommand('get')
        .description("Show the facility's settings, or one of them.")
        .argument('[setting]', keys.join(', '))
        .action(get),
    )
    .addCommand(
      provenCommand(remoteCommand('set'))
        .description("Change one of the facility's settings.")
        .argument('<setting>', keys.join(', '))
        .argument(
          '<value>',
          'new value: true, false, a number, a duration such as 2w, a word, JSON, or none to unset it',
        )
        .option(...grantOption)
        .option('--yes', 'do not ask for confirmation before messages in direct conversations are deleted')
        .action(set),
    )
    .addCommand(
      remoteCommand('preview-direct-retention')
        .description('Count the messages that directRetention would delete from direct conversations.')
        .argument(
          '[days]',
          'retention period; default: defaultRetentionDays',
          durationIn('d', 1, limits.retentionDaysMax),
        )
        .action(preview),
    )
}

function keyOf(setting: string): Key {
  const key = keys.find((name) => name === setting)
  if (key === undefined)
    throw new UsageError(`There is no setting "${setting}". Available settings: ${keys.join(', ')}.`)
  return key
}

async function get(setting: string | undefined, flags: RemoteFlags): Promise<void> {
  const key = setting === undefined ? undefined : keyOf(setting)
  await using remote = await openRemote(flags)
  const settings = await remote.api.settings.get.query()
  if (key !== undefined) {
    if (flags.json) printJson(settings[key])
    else print(text(settings[key]))
  } else if (flags.json) printJson(settings)
  else for (const line of facts(keys.map((name) => [name, text(settings[name])] as const))) print(line)
}

async function set(setting: string, value: string, flags: SetFlags): Promise<void> {
  const key = keyOf(setting)
  const settings = await update({ [key]: parseValue(key, value) }, flags)
  if (flags.json) printJson(settings)
  else print(`${key} is now ${text(settings[key])}.`)
  if (key === 'defaultRetentionDays' && settings.defaultRetentionDays !== null && !settings.directRetention)
    note(
      'This retention does not apply to existing direct conversations. To include them, run: holdfast settings set directRetention true',
    )
}

async function update(input: Record<string, unknown>, flags: SetFlags): Promise<FacilitySettings> {
  if (flags.grantFile !== undefined) return useGrant(flags.grantFile, { action: 'settings.update', input })
  await using remote = await openRemote(flags)
  const before = await remote.api.settings.get.query()
  if (!flags.yes) await confirmDeletion(remote, before, { ...before, ...input })
  return await remote.api.settings.update.mutate({ version: before.version, ...input })
}

const previewText = ({ messages, conversations }: RetentionPreview): string =>
  `This retention period permanently deletes ${count(messages, 'message')} in ${count(conversations, 'direct conversation')}.`

async function preview(days: number | undefined, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const result = await remote.api.settings.previewDirectRetention.query({ days })
  if (flags.json) printJson(result)
  else print(previewText(result))
}

async function confirmDeletion(
  { api }: Remote,
  before: FacilitySettings,
  after: FacilitySettings,
): Promise<void> {
  const { directRetention, defaultRetentionDays: days } = after
  if (!directRetention || (before.directRetention && before.defaultRetentionDays === days)) return
  const result = await api.settings.previewDirectRetention.query({ days })
  if (result.messages === 0) return
  note(previewText(result))
  if (process.stdin.isTTY) {
    if ((await ask('Type yes to continue: ')).trim() !== 'yes')
      throw new CommandError('The setting was not changed.')
    // Existing scripts set `defaultRetentionDays` without --yes.
  } else if (!before.directRetention)
    throw new CommandError('Use --yes to delete these messages without confirmation.')
}

/** The value as the contract's schema wants it; the first reading that the schema takes. */
function parseValue(key: Key, value: string): unknown {
  const readings: unknown[] = [value]
  if (/^-?\d{1,15}$/.test(value)) readings.unshift(Number(value))
  const unit = unitOfSetting(key)
  if (unit !== undefined && !Number.isNaN(readCount(value, unit))) readings.unshift(readCount(value, unit))
  if (value === 'true' || value === 'false') readings.unshift(value === 'true')
  if (value === 'none') readings.unshift(null, '')
  if (value.startsWith('{')) readings.unshift(parseJson(value))
  for (const reading of readings) if (fields[key].safeParse(reading).success) return reading
  const refusal = fields[key].safeParse(readings[0])
  throw new UsageError(
    `${key} cannot be "${value}": ${refusal.error ? z.prettifyError(refusal.error).replace(/^✖ /, '') : 'not valid'}.`,
  )
}

function parseJson(value: string): unknown {
  try {
    return JSON.parse(value)
  } catch (cause) {
    throw new UsageError(`${value} is not valid JSON: ${(cause as Error).message}.`)
  }
}

function text(value: FacilitySettings[Key]): string {
  if (value === null || value === '') return 'none'
  return typeof value === 'object' ? JSON.stringify(value) : String(value)
}
