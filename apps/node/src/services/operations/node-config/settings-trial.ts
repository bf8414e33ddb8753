/** Reverts the unconfirmed settings with which this node has started, unless someone confirms them in time. */
import { isDeepStrictEqual } from 'node:util'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { type SettingsTrialView, settingsTrialMs } from '@holdfast/api/contract/node-config'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { Config, ConfigKey } from '../../../config/config.ts'
import { withClusterAddress } from '../../../config/load-config.ts'
import type { SettingsFile } from '../../../config/settings-file.ts'
import { needsTrial, UnconfirmedSettings } from '../../../config/unconfirmed-settings.ts'
import { type Incidents, keptFor } from '../../../data/incidents.ts'
import type { Logger } from '../../../platform/logger.ts'

const retryMs = 10_000
const code = 'settings-reverted'

export interface SettingsTrialOptions {
  config: Config
  settingsFile: SettingsFile
  incidents: Pick<Incidents, 'report' | 'clear'>
  logger: Logger
  restart: (reason: string) => void
}

export class SettingsTrial {
  readonly #o: SettingsTrialOptions
  readonly #unconfirmed: UnconfirmedSettings
  #running: { keys: ConfigKey[]; endsAt: number } | null = null
  #timer: NodeJS.Timeout | undefined

  constructor(options: SettingsTrialOptions) {
    this.#o = options
    this.#unconfirmed = new UnconfirmedSettings(options.config.dataDir, options.settingsFile)
  }

  async start(): Promise<void> {
    const { config, settingsFile, logger } = this.#o
    const keys = await this.#keys()
    if (keys.length === 0) return
    const configured = withClusterAddress((await settingsFile.read()).config)
    if (keys.some((key) => !isDeepStrictEqual(config[key], configured[key]))) {
      await this.#unconfirmed.revert()
      return this.#report(
        msg`The node could not start with its new settings, and has reverted them: ${keys.join(', ')}. Its log has the cause.`,
      )
    }
    logger.warn({ keys }, 'new settings are on trial, and are reverted unless they are confirmed')
    this.#running = { keys, endsAt: performance.now() + settingsTrialMs }
    this.#timer = setTimeout(() => this.#expire(), settingsTrialMs)
  }

  stop(): void {
    clearTimeout(this.#timer)
  }

  async view(): Promise<SettingsTrialView | null> {
    if (this.#running !== null)
      return { keys: this.#running.keys, remainingMs: Math.max(0, this.#running.endsAt - performance.now()) }
    const keys = await this.#keys()
    return keys.length === 0 ? null : { keys, remainingMs: null }
  }

  /** @throws HoldfastError `conflict` during a trial, whose confirmation must not cover a value that was never tried */
  demandChangeable(key: ConfigKey): void {
    if (this.#running !== null && needsTrial(key))
      throw new HoldfastError('conflict', msg`Other settings are on trial. Confirm or revert them first.`)
  }

  /** Precedes the write of a change. */
  async record(key: ConfigKey, next: unknown): Promise<void> {
    if (needsTrial(key)) await this.#unconfirmed.record(key, next)
  }

  async confirm(): Promise<void> {
    await this.#end(() => this.#unconfirmed.forget())
    this.#o.incidents.clear((each) => each === code)
  }

  async revert(): Promise<void> {
    await this.#end(() => this.#unconfirmed.revert())
    this.#o.restart('settings on trial were reverted')
  }

  /** Of a confirmation and the deadline, the first wins. */
  async #end(store: () => Promise<void>): Promise<void> {
    const running = this.#running
    if (running === null) throw noTrial()
    this.#running = null
    this.stop()
    try {
      await store()
    } catch (error) {
      this.#running = running
      this.#timer = setTimeout(() => this.#expire(), Math.max(retryMs, running.endsAt - performance.now()))
      throw error
    }
  }

  async #expire(): Promise<void> {
    const keys = this.#running?.keys ?? []
    try {
      await this.revert()
      this.#report(
        msg`Nobody confirmed the node’s new settings, so it has reverted them: ${keys.join(', ')}. Change them again, restart the node and confirm them.`,
      )
    } catch (err) {
      this.#o.logger.error({ err, keys }, 'unconfirmed settings could not be reverted')
    }
  }

  #report(message: NodeText): void {
    this.#o.logger.warn('unconfirmed settings were reverted')
    this.#o.incidents.report({ level: 'warning', code, message, keepMs: keptFor.day })
  }

  /** An invalid settings file is reported elsewhere. */
  #keys(): Promise<ConfigKey[]> {
    return this.#unconfirmed.keys().catch(() => [])
  }
}

export const noTrial = (): HoldfastError =>
  new HoldfastError('conflict', msg`No settings are on trial. Check the node’s current settings.`)
