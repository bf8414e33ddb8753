import { HoldfastError } from '@holdfast/api/contract/errors'
import { type InputKey, type InputView, inputKeys, type Platform } from '@holdfast/api/contract/node-config'
import { joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import { withTexts } from '@holdfast/api/contract/text-fields'
import type { Config } from '../../../config/config.ts'
import { ConfigError } from '../../../config/errors.ts'
import type { SettingsFile } from '../../../config/settings-file.ts'
import type { Alerts } from '../../../platform/alerts.ts'
import { listenProblem, withIPv4Fallback } from '../../../platform/listen-problem.ts'
import type { Logger } from '../../../platform/logger.ts'

const alertCode = 'input-port'

export interface InputPortsOptions {
  config: Pick<Config, 'host' | InputKey>
  settingsFile: Pick<SettingsFile, 'overrideOf'>
  alerts: Pick<Alerts, 'raise' | 'clear'>
  platform: Platform
}

/** Opens one input's port. @returns the function that closes it */
type Listen = (key: InputKey, host: string, port: number) => Promise<() => void>

interface Listener {
  port: number
  close: (() => void) | null
  error: NodeText | null
}

/** Not an error: gateways may share their settings with the core nodes. */
export function warnOfInputs(
  config: Pick<Config, InputKey>,
  logger: Logger,
  kind: 'gateway' | 'relay',
): void {
  const settings = inputKeys.filter((key) => config[key] !== 0)
  if (settings.length > 0)
    logger.warn(
      { settings },
      `a ${kind} has no inputs and does not open these ports; send alarms to a core node or an edge node`,
    )
}

/** The listeners of the inputs, which can be replaced while the node runs. */
export class InputPorts {
  readonly #o: InputPortsOptions
  readonly #listen: Listen
  readonly #listeners = new Map<InputKey, Listener>()
  #isStopped = false

  constructor(options: InputPortsOptions, listen: Listen) {
    this.#o = options
    this.#listen = listen
  }

  /** A port from the settings file must not stop the start: the browser may be the only place to correct it. */
  async start(): Promise<void> {
    for (const key of inputKeys) {
      const listener = await this.#open(key, this.#o.config[key])
      if (listener.error !== null && this.#o.settingsFile.overrideOf(key) !== null)
        throw new ConfigError(msg`The setting ${key} cannot be used. ${listener.error}`)
      this.#replace(key, listener)
    }
  }

  /** Opens the ports of a node that is already running. A failure raises the alert. */
  async open(): Promise<void> {
    for (const key of inputKeys) this.#replace(key, await this.#open(key, this.#o.config[key]))
    if (this.#isStopped) this.stop()
  }

  stop(): void {
    this.#isStopped = true
    for (const { close } of this.#listeners.values()) close?.()
    this.#listeners.clear()
  }

  /**
   * Opens the new port, saves the setting, and only then closes the previous port.
   * @throws HoldfastError, or the error of `save`; the previous port then stays open
   */
  async change(key: InputKey, port: number, save: () => Promise<void>): Promise<void> {
    const current = this.stateOf(key)
    if (current.port === port && current.state !== 'failed') return await save()
    const listener = await this.#open(key, port)
    if (listener.error !== null) throw new HoldfastError('bad-request', listener.error)
    try {
      await save()
    } catch (error) {
      listener.close?.()
      throw error
    }
    if (this.#isStopped) listener.close?.()
    else this.#replace(key, listener)
  }

  stateOf(key: InputKey): Pick<InputView, 'port' | 'state' | 'error' | 'texts'> {
    const { port = 0, error = null } = this.#listeners.get(key) ?? {}
    return {
      port,
      ...withTexts({ error }),
      state: error !== null ? 'failed' : port === 0 ? 'off' : 'listening',
    }
  }

  async #open(key: InputKey, port: number): Promise<Listener> {
    if (port === 0) return { port, close: null, error: null }
    const { config, platform } = this.#o
    try {
      const close = await withIPv4Fallback(config.host, (host) => this.#listen(key, host, port))
      return { port, close, error: null }
    } catch (error) {
      return { port, close: null, error: listenProblem(error, { host: config.host, port, platform }) }
    }
  }

  #replace(key: InputKey, listener: Listener): void {
    const previous = this.#listeners.get(key)
    previous?.close?.()
    this.#listeners.set(key, listener)
    if (listener.error === null && !previous?.error) return
    const failures = [...this.#listeners].flatMap(([name, { error }]) =>
      error ? [joinTexts([name, error], ': ')] : [],
    )
    if (failures.length === 0) this.#o.alerts.clear(alertCode)
    else
      this.#o.alerts.raise('warning', alertCode, joinTexts([msg`An input receives no alarms.`, ...failures]))
  }
}
