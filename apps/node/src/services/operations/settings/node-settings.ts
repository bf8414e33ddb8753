import { defaultDiscoverySettings } from '@holdfast/api/contract/discovery'
import { type NodeSettings, type NodeSettingsView, nodeSettingsSchema } from '@holdfast/api/contract/settings'
import type { NodeValues } from '../../../data/node-values.ts'
import type { Discovery } from '../../network/discovery/discovery.ts'
import type { NodeSettingsStore } from './settings.ts'

const key = 'settings'

const defaultNodeSettings: NodeSettings = { discovery: defaultDiscoverySettings }

/** This node's own settings, kept in node.db. */
export class NodeSettingsFile implements NodeSettingsStore {
  private readonly values: NodeValues
  private readonly onChange: () => void
  private discovery: Discovery | null = null

  /** @param onChange tells the process that announces the node, if it is another one */
  constructor(values: NodeValues, onChange: () => void = () => {}) {
    this.values = values
    this.onChange = onChange
  }

  /** Discovery starts after the settings are read, and follows them from then on. */
  attach(discovery: Discovery): void {
    this.discovery = discovery
  }

  /** What is stored; defaults where nothing, or nothing readable, is. */
  read(): NodeSettings {
    const parsed = nodeSettingsSchema.safeParse(this.values.read(key)?.value)
    return parsed.success ? parsed.data : defaultNodeSettings
  }

  view(): NodeSettingsView {
    const interfaces = this.discovery?.state().interfaces ?? []
    return {
      ...this.read(),
      interfaces: interfaces.map(({ name, addresses, announced, reason }) => ({
        name,
        addresses: addresses.map((a) => a.address),
        announced,
        reason,
      })),
    }
  }

  async change(settings: NodeSettings): Promise<void> {
    await this.discovery?.update(settings.discovery)
    this.values.write(key, settings)
    this.onChange()
  }
}
