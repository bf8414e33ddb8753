import { type FacilitySettings, settingsUpdate } from '@holdfast/api/contract/settings'
import { Command } from 'commander'
import * as z from 'zod'
import { UsageError } from '../errors.ts'
import { facts, print, printJson } from '../output.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'
import { type GrantFileFlag, grantOption, useGrant } from '../use-grant.ts'

/** What can be set; the version only guards against a second writer. */
const { version: _, ...fields } = settingsUpdate.shape
type Key = keyof typeof fields
const keys = Object.keys(fields) as Key[]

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
        .argument('<value>', 'new value: true, false, a number, a word, JSON, or none to unset it')
        .option(...grantOption)
        .action(set),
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

async function set(setting: string, value: string, flags: RemoteFlags & GrantFileFlag): Promise<void> {
  const key = keyOf(setting)
  const settings = await update({ [key]: parseValue(key, value) }, flags)
  if (flags.json) printJson(settings)
  else print(`${key} is now ${text(settings[key])}.`)
}

async function update(
  input: Record<string, unknown>,
  flags: RemoteFlags & GrantFileFlag,
): Promise<FacilitySettings> {
  if (flags.grantFile !== undefined) return useGrant(flags.grantFile, { action: 'settings.update', input })
  await using remote = await openRemote(flags)
  const { version } = await remote.api.settings.get.query()
  return await remote.api.settings.update.mutate({ version, ...input })
}

/** The value as the contract's schema wants it; the first reading that the schema takes. */
function parseValue(key: Key, value: string): unknown {
  const readings: unknown[] = [value]
  if (/^-?\d{1,15}$/.test(value)) readings.unshift(Number(value))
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
