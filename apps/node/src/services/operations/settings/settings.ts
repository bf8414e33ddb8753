import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { roleSchema } from '@holdfast/api/contract/names'
import { msg } from '@holdfast/api/contract/node-text'
import type {
  FacilitySettings,
  NodeSettings,
  NodeSettingsView,
  RetentionPreview,
  RetentionPreviewQuery,
  SettingsUpdate,
} from '@holdfast/api/contract/settings'
import type Database from 'better-sqlite3'
import type { Listeners } from '../../../data/changes.ts'
import type { DataFolder } from '../../../data/data-folder.ts'
import type { Part } from '../../../data/part.ts'
import type { Proposer } from '../../../log/proposer.ts'
import type { Alerts } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import { callerActor } from '../../../state/commands.ts'
import type { Directory } from '../../../state/directory.ts'
import { facilitySettings } from '../../../state/facility-settings.ts'
import { coreSupports } from '../../../state/feature-gates.ts'
import { previewDirectRetention } from './retention-preview.ts'

/** What this node keeps for itself, and how a change takes effect. */
export interface NodeSettingsStore {
  read(): NodeSettings
  view(): NodeSettingsView
  change(settings: NodeSettings): Promise<void>
}

export class SettingsService implements Part {
  readonly name = 'settings'
  readonly api = { settings: this }
  readonly committed: Listeners = { setting: (keys) => this.validate(keys) }
  private readonly alerts: Alerts
  private readonly clock: Pick<Clock, 'now'>
  private readonly db: Database.Database
  private readonly directory: Directory
  private readonly proposer: Proposer
  private readonly nodeId: string
  private readonly store: NodeSettingsStore

  constructor(options: {
    alerts: Alerts
    clock: Pick<Clock, 'now'>
    db: Database.Database
    directory: Directory
    proposer: Proposer
    folder: Pick<DataFolder, 'identity'>
    nodeSettings: NodeSettingsStore
  }) {
    this.alerts = options.alerts
    this.clock = options.clock
    this.db = options.db
    this.directory = options.directory
    this.proposer = options.proposer
    this.nodeId = options.folder.identity.nodeId
    this.store = options.nodeSettings
  }

  start(): void {
    this.validate(this.directory.settings.keys())
  }

  private validate(keys: Iterable<string>): void {
    for (const key of keys) {
      const code = `setting-invalid:${key}` as const
      const message = msg`The stored setting ${key} is not valid for this version, and is used unchanged. Update this node, or save the setting again.`
      if (this.directory.settings.isInvalid(key)) this.alerts.raise('warning', code, message)
      else this.alerts.clear(code)
    }
  }

  get(): FacilitySettings {
    return facilitySettings(this.directory)
  }

  async update({ version, facility, ...policy }: SettingsUpdate, caller: Caller): Promise<FacilitySettings> {
    // A rule for a mistyped id would protect nobody. One for a group that was deleted since may stay.
    for (const of of Object.keys(policy.factorRules ?? {}))
      if (
        !(roleSchema.safeParse(of).success || this.directory.groups.has(of) || of in this.get().factorRules)
      )
        throw new HoldfastError('not-found', `There is no group with the ID ${of}.`)
    if (policy.staffFactor && !this.get().staffFactor && !coreSupports(this.directory, 'staffFactor'))
      throw new HoldfastError('conflict', 'Update every core node before you turn on staffFactor.')
    const given = Object.fromEntries(Object.entries(policy).filter(([, value]) => value !== undefined))
    await this.proposer.propose('settings.update', callerActor(caller), {
      version,
      policy: given,
      facility: facility ?? null,
    })
    return this.get()
  }

  previewDirectRetention({
    days = this.get().defaultRetentionDays,
  }: RetentionPreviewQuery): Promise<RetentionPreview> {
    return previewDirectRetention({ directory: this.directory, db: this.db }, days, this.clock.now())
  }

  node(): NodeSettingsView {
    return this.store.view()
  }

  async updateNode(settings: NodeSettings, caller: Caller): Promise<NodeSettingsView> {
    await this.store.change(settings)
    await this.proposer.propose('settings.node', callerActor(caller), {
      node: this.nodeId,
      settings: { ...settings },
    })
    return this.store.view()
  }
}
