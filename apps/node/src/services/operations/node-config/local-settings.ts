import { isDeepStrictEqual } from 'node:util'
import { HoldfastError, textOfError } from '@holdfast/api/contract/errors'
import {
  type InputKey,
  inputKinds,
  type NodeConfigView,
  type NodeSetting,
  nodeSettingSchema,
  type SettingChange,
  type SettingValue,
  settingText,
} from '@holdfast/api/contract/node-config'
import { msg } from '@holdfast/api/contract/node-text'
import { textOf, withTexts } from '@holdfast/api/contract/text-fields'
import * as z from 'zod'
import {
  type Config,
  type ConfigKey,
  configKeys,
  configSchema,
  settingsFileName,
} from '../../../config/config.ts'
import { ConfigError } from '../../../config/errors.ts'
import { fromText, mergeLayers, valueSchema, withClusterAddress } from '../../../config/load-config.ts'
import type { SettingsFile, StoredSettings } from '../../../config/settings-file.ts'
import type { UpdateJournal } from '../../../machine/update/update-state.ts'
import type { Logger } from '../../../platform/logger.ts'
import { Turns } from '../../../platform/turns.ts'
import type { InputPorts } from '../../alarms/intake/input-ports.ts'
import { changeProblem } from './change-checks.ts'
import { lockReason, type NodeFacts } from './locks.ts'
import type { SettingsTrial } from './settings-trial.ts'

const maxWaitingChanges = 16

export interface LocalSettingsOptions {
  config: Config
  settingsFile: SettingsFile
  updates: Pick<UpdateJournal, 'current'>
  logger: Logger
  /** Null on a gateway. */
  inputs: Pick<InputPorts, 'change'> | null
  facts: () => NodeFacts
  size: () => { connections: number; people: number }
  trial: Pick<SettingsTrial, 'demandChangeable' | 'record'>
}

export const appliedChangeSchema = z.object({
  setting: nodeSettingSchema,
  before: nodeSettingSchema.pick({ configured: true, source: true }),
})
type AppliedChange = z.infer<typeof appliedChangeSchema>

const isInput = (key: string): key is InputKey => Object.hasOwn(inputKinds, key)

/** Reads and changes this node's own settings. */
export class LocalSettings {
  readonly #o: LocalSettingsOptions
  /** The settings at the start, with the changes that applied immediately. */
  readonly #running: Config
  readonly #turns = new Turns(maxWaitingChanges)

  constructor(options: LocalSettingsOptions) {
    this.#o = options
    this.#running = { ...options.config }
  }

  effective(): Config {
    return { ...this.#running }
  }

  async list(): Promise<Pick<NodeConfigView, 'settings' | 'fileError' | 'texts'>> {
    const rows = (stored: StoredSettings | null) => configKeys.map((key) => this.#row(key, stored))
    try {
      return { settings: rows(await this.#o.settingsFile.read()), fileError: null }
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error
      return { settings: rows(null), ...withTexts({ fileError: textOfError(error) }) }
    }
  }

  /** @throws HoldfastError, and nothing has changed */
  async set({ key: name, value, expected }: SettingChange): Promise<AppliedChange> {
    const key = configKeys.find((each) => each === name)
    if (key === undefined)
      throw new HoldfastError(
        'not-found',
        msg`There is no setting ${name}. Settings: ${configKeys.join(', ')}.`,
      )
    if (this.#o.updates.current()?.phase === 'trial')
      throw new HoldfastError(
        'busy',
        msg`The node is running an update on trial. Change its settings after the update is confirmed.`,
      )
    using _turn = await this.#turns.take('file')
    const stored = await this.#o.settingsFile.read().catch(rejectInvalid)
    const before = this.#row(key, stored)
    if (before.locked)
      throw new HoldfastError(
        'bad-request',
        msg`The setting ${key} is locked. ${textOf(before, 'lockReason') ?? ''}`,
      )
    this.#o.trial.demandChangeable(key)
    const current = settingText(before.configured)
    if (expected !== undefined && expected !== current)
      throw new HoldfastError(
        'conflict',
        msg`Someone else changed ${key} to "${current}" in the meantime. Your change was not saved.`,
      )
    const next = withValue(stored, key, value)
    const problem = await changeProblem(key, {
      running: this.#running,
      next: next.config,
      platform: this.#o.facts().platform,
      ...this.#o.size(),
    })
    if (problem !== null) throw new HoldfastError('bad-request', problem)
    await this.#apply(key, next)
    return { setting: this.#row(key, next), before: { configured: before.configured, source: before.source } }
  }

  async #apply(key: ConfigKey, { layers, config }: StoredSettings): Promise<void> {
    const { settingsFile, inputs, logger, trial } = this.#o
    const save = () => settingsFile.write(layers.file).catch(rejectUnwritable)
    if (isInput(key) && inputs !== null) {
      await inputs.change(key, config[key], save)
      this.#running[key] = config[key]
      return
    }
    await trial.record(key, layers.file[key]).catch(rejectUnwritable)
    await save()
    if (key !== 'logLevel') return
    logger.level = config.logLevel
    this.#running.logLevel = config.logLevel
  }

  /** @param stored null while the file is unusable */
  #row(key: ConfigKey, stored: StoredSettings | null): NodeSetting {
    const override = this.#o.settingsFile.overrideOf(key)
    const reason = lockReason(key, override, this.#o.facts())
    const schema = valueSchema(key)
    const value: SettingValue = this.#running[key]
    const byDefault = configSchema.shape[key].safeParse(undefined).data ?? null
    const isInFile = stored === null ? !isDeepStrictEqual(value, byDefault) : key in stored.layers.file
    const next = stored === null ? value : withClusterAddress(stored.config)[key]
    // With port 0, the node keeps the port that it picked.
    const isPicked = key === 'port' && next === 0
    return {
      key,
      description: configSchema.shape[key].description ?? '',
      value,
      configured: stored === null ? value : stored.config[key],
      default: byDefault,
      source: override ?? (isInFile ? 'file' : 'default'),
      locked: reason !== null,
      ...withTexts({ lockReason: reason }),
      restartPending: override === null && !isPicked && !isDeepStrictEqual(value, next),
      appliesImmediately: key === 'logLevel' || isInput(key),
      choices: schema instanceof z.ZodEnum ? schema.options.map(String) : null,
    }
  }
}

/** The settings after a change, validated as they are at a start. */
function withValue({ layers }: StoredSettings, key: ConfigKey, text: string | null): StoredSettings {
  const { [key]: _previous, ...file } = layers.file
  const isNull = (text === '' || text === 'null') && configSchema.shape[key].safeParse(null).success
  const changed = {
    ...layers,
    file: text === null || isNull ? file : { ...file, [key]: fromText(key, text.trim()) },
  }
  try {
    return { layers: changed, config: mergeLayers(changed, { namesSource: false }) }
  } catch (error) {
    return rejectInvalid(error)
  }
}

function rejectInvalid(error: unknown): never {
  throw error instanceof ConfigError
    ? new HoldfastError('bad-request', textOfError(error), { cause: error })
    : error
}

function rejectUnwritable(error: NodeJS.ErrnoException): never {
  throw new HoldfastError(
    error.code === 'ENOSPC' ? 'disk-full' : 'read-only',
    msg`The setting was not changed, because ${settingsFileName} cannot be written (${error.code ?? error.message}).`,
    { cause: error },
  )
}
