import { join } from 'node:path'
import type { SettingSource } from '@holdfast/api/contract/node-config'
import { atomicWriteFile } from '../platform/files.ts'
import { type Config, type ConfigInput, type ConfigKey, settingsFileName, variableName } from './config.ts'
import { type ConfigLayers, mergeLayers, type RawSettings, readLayers } from './load-config.ts'

export interface StoredSettings {
  layers: ConfigLayers
  /** The settings for the next start. */
  config: Config
}

/** `holdfast.json` of a running node, below the flags and variables that it was started with. */
export class SettingsFile {
  readonly #flags: ConfigInput
  readonly #variables: Readonly<Record<string, string>>
  readonly #path: string

  constructor(dataDir: string, flags: ConfigInput, variables: Readonly<Record<string, string>>) {
    this.#flags = variableName('dataDir') in variables ? flags : { ...flags, dataDir }
    this.#variables = variables
    this.#path = join(dataDir, settingsFileName)
  }

  /** @throws ConfigError if the node could not start with this file */
  async read(): Promise<StoredSettings> {
    const layers = await readLayers({ flags: this.#flags, variables: this.#variables })
    return { layers, config: mergeLayers(layers) }
  }

  /** The flag or variable that takes precedence over the file. */
  overrideOf(key: ConfigKey): Extract<SettingSource, 'flag' | 'variable'> | null {
    if (this.#flags[key] !== undefined) return 'flag'
    return variableName(key) in this.#variables ? 'variable' : null
  }

  write(file: RawSettings): Promise<void> {
    return atomicWriteFile(this.#path, `${JSON.stringify(file, null, 2)}\n`)
  }
}
