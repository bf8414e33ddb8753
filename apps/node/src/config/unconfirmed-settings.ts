/** The changes in `holdfast.json` that can cut off a node's staff, with their previous values, until someone confirms them. */
import { readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import * as z from 'zod'
import { atomicWriteFile } from '../platform/files.ts'
import type { Config, ConfigKey } from './config.ts'
import { mergeLayers, type RawSettings, withClusterAddress } from './load-config.ts'
import type { SettingsFile } from './settings-file.ts'

const trialKeys = [
  'host',
  'port',
  'publicNames',
  'trustedProxies',
  'maxConnections',
  'maxConnectionsPerAddress',
  'headersTimeoutMs',
  'requestTimeoutMs',
  'peerPort',
  'raftPort',
  'etcdPort',
  'raftHeartbeatMs',
  'raftElectionMs',
] as const satisfies ConfigKey[]

export const needsTrial = (key: ConfigKey): boolean => trialKeys.some((each) => each === key)

/** An absent value means that the file does not set the key. */
const changesSchema = z.array(
  z.object({ key: z.enum(trialKeys), previous: z.unknown().optional(), next: z.unknown().optional() }),
)
type Change = { key: ConfigKey; previous?: unknown; next?: unknown }

export class UnconfirmedSettings {
  readonly #path: string
  readonly #settingsFile: SettingsFile

  constructor(dataDir: string, settingsFile: SettingsFile) {
    this.#path = join(dataDir, 'unconfirmed-settings.json')
    this.#settingsFile = settingsFile
  }

  /** Call it before the change is written to the settings file, so that a crash cannot leave a change without its record. */
  async record(key: ConfigKey, next: unknown): Promise<void> {
    const { file } = (await this.#settingsFile.read()).layers
    const changes = await this.#changes()
    const { previous } = changes.find((each) => each.key === key) ?? { previous: file[key] }
    const kept = changes.filter((each) => each.key !== key)
    if (!isDeepStrictEqual(previous, next)) kept.push({ key, previous, next })
    await (kept.length === 0 ? this.forget() : atomicWriteFile(this.#path, JSON.stringify(kept)))
  }

  async keys(): Promise<ConfigKey[]> {
    return (await this.#changes()).map(({ key }) => key)
  }

  /** The settings without the unconfirmed changes; null if there are none. */
  async previousConfig(): Promise<Config | null> {
    const changes = await this.#changes()
    if (changes.length === 0) return null
    const { layers } = await this.#settingsFile.read()
    return withClusterAddress(mergeLayers({ ...layers, file: without(changes, layers.file) }))
  }

  async revert(): Promise<void> {
    const { file } = (await this.#settingsFile.read()).layers
    await this.#settingsFile.write(without(await this.#changes(), file))
    await this.forget()
  }

  forget(): Promise<void> {
    return rm(this.#path, { force: true })
  }

  /** A value that was since edited or overridden on the machine is that administrator's decision, and needs no trial. */
  async #changes(): Promise<Change[]> {
    const recorded = await readFile(this.#path, 'utf8')
      .then((text) => changesSchema.parse(JSON.parse(text)))
      .catch(() => [])
    if (recorded.length === 0) return []
    const { file } = (await this.#settingsFile.read()).layers
    return recorded.filter(
      ({ key, next }) => isDeepStrictEqual(file[key], next) && this.#settingsFile.overrideOf(key) === null,
    )
  }
}

function without(changes: readonly Change[], file: RawSettings): RawSettings {
  const restored = { ...file, ...Object.fromEntries(changes.map(({ key, previous }) => [key, previous])) }
  return Object.fromEntries(Object.entries(restored).filter(([, value]) => value !== undefined))
}
