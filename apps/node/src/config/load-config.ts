import { join, resolve } from 'node:path'
import { readCount, unitOfSetting } from '@holdfast/api/contract/duration'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import * as z from 'zod'
import { readText } from '../platform/unicode-text.ts'
import {
  type Config,
  type ConfigInput,
  type ConfigKey,
  configKeys,
  configSchema,
  flagName,
  settingsFileName,
  variableName,
} from './config.ts'
import { ConfigError } from './errors.ts'

export type RawSettings = Partial<Record<ConfigKey, unknown>>

interface ConfigSources {
  flags: ConfigInput
  variables: Readonly<Record<string, string>>
}

/** The unvalidated settings of each source. */
export interface ConfigLayers {
  /** Of the settings file. */
  path: string
  file: RawSettings
  variables: RawSettings
  flags: RawSettings
}

/**
 * Puts a node's settings together; see config.ts for the order.
 *
 * @param sources.flags settings given on the command line; undefined ones count as not given
 * @param sources.variables the HOLDFAST_ variables, see readEnvironment
 * @throws ConfigError in one line that names the setting and where it came from
 */
export async function loadConfig(sources: ConfigSources): Promise<Config> {
  return withClusterAddress(mergeLayers(await readLayers(sources)))
}

/** The other nodes look for the cluster address in the certificate, as clients do for the public names. */
export function withClusterAddress(config: Config): Config {
  const { publicNames, clusterAddress } = config
  if (clusterAddress === null) return config
  return { ...config, publicNames: [...new Set([...publicNames, clusterAddress])] }
}

/** @throws ConfigError */
export async function readLayers(sources: ConfigSources): Promise<ConfigLayers> {
  const flags = Object.fromEntries(
    Object.entries(sources.flags).filter(([, value]) => value !== undefined),
  ) as RawSettings
  const variables = fromVariables(sources.variables)
  const dataDir = flags.dataDir ?? variables.dataDir
  if (typeof dataDir !== 'string' || dataDir === '') {
    throw new ConfigError(
      msg`No data folder is set. Use ${flagName('dataDir')} DIR or set ${variableName('dataDir')}.`,
    )
  }
  const path = join(dataDir, settingsFileName)
  return { path, file: withDurations(await fromFile(path)), variables, flags }
}

/** @throws ConfigError */
export function mergeLayers(
  { path, file, variables, flags }: ConfigLayers,
  { namesSource = true } = {},
): Config {
  const parsed = configSchema.safeParse({ ...file, ...variables, ...flags })
  if (!parsed.success) {
    const origin = (key: ConfigKey) =>
      key in flags ? flagName(key) : key in variables ? variableName(key) : path
    throw new ConfigError(explain(parsed.error, namesSource ? origin : null), { cause: parsed.error })
  }
  return { ...parsed.data, dataDir: resolve(parsed.data.dataDir) }
}

/** Reads what is text in a variable as the setting's type; what cannot be read stays text and fails the schema. */
function fromVariables(variables: Readonly<Record<string, string>>): RawSettings {
  const keys = new Map(configKeys.map((key) => [variableName(key), key]))
  const raw: RawSettings = {}
  for (const [name, text] of Object.entries(variables)) {
    const key = keys.get(name)
    if (key === undefined) {
      throw new ConfigError(
        msg`The environment variable ${name} is not a known setting. Unset it, or use one of ${[...keys.keys()].join(', ')}.`,
      )
    }
    raw[key] = fromText(key, text)
  }
  return raw
}

/** A setting's schema without its default and without null. */
export function valueSchema(key: ConfigKey): z.core.$ZodType {
  let schema: z.core.$ZodType = configSchema.shape[key]
  while (schema instanceof z.ZodDefault || schema instanceof z.ZodNullable) schema = schema.unwrap()
  return schema
}

/** A setting as text, from a variable or a flag: numbers in digits, durations also with a unit, lists with commas. */
export function fromText(key: ConfigKey, text: string): unknown {
  const inner = valueSchema(key)
  const unit = unitOfSetting(key)
  if (unit !== undefined && !Number.isNaN(readCount(text, unit))) return readCount(text, unit)
  if (inner instanceof z.ZodNumber) return /^\d{1,15}$/.test(text) ? Number(text) : text
  if (inner instanceof z.ZodArray) {
    return text
      .split(',')
      .map((part) => part.trim())
      .filter((part) => part !== '')
  }
  return text
}

/** In the settings file, a duration is a number or a text such as "30s". */
const withDurations = (file: RawSettings): RawSettings =>
  Object.fromEntries(
    Object.entries(file).map(([key, value]) => [
      key,
      typeof value === 'string' && key in configSchema.shape && unitOfSetting(key)
        ? fromText(key as ConfigKey, value)
        : value,
    ]),
  )

async function fromFile(path: string): Promise<RawSettings> {
  let text: string
  try {
    text = await readText(path)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return {}
    throw new ConfigError(msg`The settings file ${path} cannot be read: ${(error as Error).message}.`, {
      cause: error,
    })
  }
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch (error) {
    throw new ConfigError(msg`The settings file ${path} is not valid JSON: ${(error as Error).message}.`, {
      cause: error,
    })
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw new ConfigError(
      msg`The settings file ${path} must contain one JSON object, such as {"port": 7443}.`,
    )
  }
  if ('dataDir' in value) {
    throw new ConfigError(
      msg`The settings file ${path} cannot set dataDir, because the file is inside that folder. Remove the setting.`,
    )
  }
  for (const key of Object.keys(value)) {
    if (!(configKeys as string[]).includes(key)) {
      const known = configKeys.filter((k) => k !== 'dataDir').join(', ')
      throw new ConfigError(
        msg`The settings file ${path} has an unknown setting "${key}". Available settings: ${known}.`,
      )
    }
  }
  return value as RawSettings
}

function explain(error: z.ZodError, origin: ((key: ConfigKey) => string) | null): NodeText {
  const issue = error.issues[0]!
  if (issue.code === 'unrecognized_keys') return msg`Unknown setting: ${issue.keys.join(', ')}.`
  const [key, ...rest] = issue.path as [ConfigKey, ...PropertyKey[]]
  const setting = rest.length > 0 ? msg`${key}, entry ${rest.map(String).join('.')}` : key
  const cause: Text = (issue.code === 'custom' && issue.params?.text) || issue.message
  return origin === null
    ? msg`The setting ${setting} is invalid: ${cause}.`
    : msg`The setting ${setting} (from ${origin(key)}) is invalid: ${cause}.`
}
