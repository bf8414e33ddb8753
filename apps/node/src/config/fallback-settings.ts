/** The settings with which a new process starts if it cannot start with the configured ones. */
import { readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { atomicWriteFile } from '../platform/files.ts'
import { type Config, type ConfigInput, configSchema, variableName } from './config.ts'
import { SettingsFile } from './settings-file.ts'
import { UnconfirmedSettings } from './unconfirmed-settings.ts'

const pathIn = (dataDir: string): string => join(dataDir, 'previous-settings.json')

/** For a restart that ends the process, as with socket activation. */
export const leaveFallbackSettings = (running: Config): Promise<void> =>
  atomicWriteFile(pathIn(running.dataDir), JSON.stringify(running))

/**
 * The settings that the previous process left, which count for one start, or else those before the unconfirmed changes.
 * Null: there are neither, so a mistake in the settings stops the start, where the administrator who made it sees it.
 */
export async function takeFallbackSettings(
  flags: ConfigInput,
  variables: Readonly<Record<string, string>>,
): Promise<Config | null> {
  const dataDir = flags.dataDir ?? variables[variableName('dataDir')]
  if (!dataDir) return null
  const left = await readFile(pathIn(dataDir), 'utf8')
    .then(async (text) => {
      await rm(pathIn(dataDir))
      return configSchema.parse(JSON.parse(text))
    })
    .catch(() => null)
  const unconfirmed = new UnconfirmedSettings(dataDir, new SettingsFile(dataDir, flags, variables))
  return left ?? (await unconfirmed.previousConfig().catch(() => null))
}
