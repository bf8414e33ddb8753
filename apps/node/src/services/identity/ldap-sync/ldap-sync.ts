/**
 * Syncs accounts with the directory. The leader runs the schedule; a requested sync runs on the node that receives the call. Every
 * change is checked again when it is applied, so overlapping syncs on 2 nodes duplicate nothing.
 */

import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { LdapConfig, LdapDraft } from '@holdfast/api/contract/ldap'
import {
  isLargeSuspension,
  type LdapReconnect,
  type LdapReconnection,
  type LdapReconnectResult,
  type LdapSyncApi,
  type LdapSyncPreview,
  type LdapSyncPreviewInput,
  type LdapSyncReport,
  type LdapSyncRun,
  type LdapSyncStatus,
} from '@holdfast/api/contract/ldap-sync'
import { msg } from '@holdfast/api/contract/node-text'
import { nodeTextFor } from '@holdfast/api/contract/node-text-schema'
import type { Authority } from '../../../data/authority.ts'
import type { Standing } from '../../../data/standing.ts'
import { ReportedError } from '../../../platform/jobs/job.ts'
import { type Actor, callerActor, systemActor } from '../../../state/commands.ts'
import { coreSupports } from '../../../state/feature-gates.ts'
import { ldapConfigOf } from '../../../state/identities/ldap-settings.ts'
import {
  type LdapSyncAttempt,
  type LdapSyncState,
  neverSynced,
} from '../../../state/identities/ldap-sync-state.ts'
import { settingUpdatedAt } from '../../../state/settings/settings.ts'
import { applyAccountChanges, type ProvisionOptions } from '../identities/provision.ts'
import { LdapError } from '../ldap/ldap-error.ts'
import type { LdapSource } from '../ldap/ldap-source.ts'
import { findReconnections } from './reconnections.ts'
import { activeSubjects, planSync, type SyncPlan } from './sync-plan.ts'
import { reportOf } from './sync-report.ts'
import { isDue, nextSyncAt, type Schedule, updateAlerts } from './sync-schedule.ts'

export interface LdapSyncOptions extends ProvisionOptions, Pick<Authority, 'alerts' | 'clock' | 'logger'> {
  source: Pick<LdapSource, 'snapshot'>
  standing: Pick<Standing, 'leads'>
  liveQueries: { changed(topic: 'ldap_sync'): void }
}

const maxFailureLength = 2000

export class LdapSync implements LdapSyncApi {
  readonly #o: LdapSyncOptions
  #running: Promise<unknown> | null = null
  /** Monotonic time at which this node last began a scheduled sync. */
  #scheduledAt = Number.NEGATIVE_INFINITY
  /** A failure of the last scheduled sync that the replicated state does not show. */
  #unrecordedError: unknown = null

  constructor(options: LdapSyncOptions) {
    this.#o = options
  }

  async status(): Promise<LdapSyncStatus> {
    const schedule = this.#schedule()
    const state = this.#state()
    return {
      isConfigured: schedule !== null,
      isRunning: this.#running !== null,
      accounts: activeSubjects(this.#o.directory).size,
      last: state.last,
      nextAt: schedule && nextSyncAt(state, schedule),
      hold: state.hold,
      failure: state.failure,
    }
  }

  async preview({ config = this.#config(), bindPassword }: LdapSyncPreviewInput): Promise<LdapSyncPreview> {
    return reportOf(await this.#plan({ config, ...(bindPassword !== undefined && { bindPassword }) }))
  }

  run({ confirm }: LdapSyncRun, caller: Caller): Promise<LdapSyncReport> {
    return this.#runAlone(callerActor(caller), confirm)
  }

  async reconnections(): Promise<LdapReconnection[]> {
    const { directory, source } = this.#o
    if (!coreSupports(directory, 'directoryReconnect'))
      throw new HoldfastError('conflict', msg`Update every core node before you reconnect accounts.`)
    const { users } = await source.snapshot({ config: this.#config() })
    return findReconnections(directory, users)
  }

  async reconnect({ accounts }: LdapReconnect, caller: Caller): Promise<LdapReconnectResult> {
    const reviewed = new Map(accounts.map(({ personId, subject }) => [personId, subject]))
    const links = (await this.reconnections())
      .filter(({ personId, subject }) => reviewed.get(personId) === subject)
      .map(({ personId, subject, name }) => ({ personId, subject, name }))
    const reconnected = (await this.#o.proposer.propose('identity.reconnect', callerActor(caller), {
      links,
    })) as number
    return { reconnected, skipped: reviewed.size - reconnected }
  }

  /**
   * Runs the scheduled sync if this node is the leader and the sync is due.
   * @throws on the leader, from a failed sync until a successful one
   */
  async tick(): Promise<void> {
    const { clock, standing } = this.#o
    this.#updateAlerts()
    const schedule = standing.leads() && this.#running === null ? this.#schedule() : null
    const time = { now: clock.now(), sinceOwnAttemptMs: clock.monotonic() - this.#scheduledAt }
    if (schedule === null) return
    if (isDue(this.#state(), schedule, time)) {
      this.#scheduledAt = clock.monotonic()
      await this.#runAlone(systemActor).catch((error: unknown) => {
        this.#o.logger.warn({ err: error }, 'the scheduled directory sync failed')
        this.#unrecordedError = error instanceof LdapError ? null : error
      })
    }
    if (this.#unrecordedError !== null) throw this.#unrecordedError
    const { failure } = this.#state()
    if (failure !== null) throw new ReportedError(failure.message)
  }

  #updateAlerts(): void {
    updateAlerts(this.#o.alerts, this.#o.standing.leads() ? this.#state() : neverSynced)
  }

  async #runAlone(actor: Actor, confirm?: string): Promise<LdapSyncReport> {
    while (this.#running !== null) await this.#running
    const result = this.#sync(actor, confirm).finally(() => {
      this.#running = null
      this.#o.liveQueries.changed('ldap_sync')
      this.#updateAlerts()
    })
    this.#running = result.catch(() => {})
    this.#o.liveQueries.changed('ldap_sync')
    const report = await result
    this.#unrecordedError = null
    return report
  }

  async #sync(actor: Actor, confirm: string | undefined): Promise<LdapSyncReport> {
    const { clock, directory, proposer } = this.#o
    const startedAt = clock.monotonic()
    const elapsedMs = () => Math.round(clock.monotonic() - startedAt)
    const record = (attempt: LdapSyncAttempt) => proposer.propose('ldap.recordSync', actor, attempt)
    const version = directory.settings.version('ldap.config')
    const isCurrent = () => directory.settings.version('ldap.config') === version
    const plan = await this.#plan({ config: this.#config() }).catch(async (error: unknown) => {
      if (error instanceof LdapError && isCurrent()) {
        const message = error.message.slice(0, maxFailureLength)
        await record({ outcome: 'failed', message, text: nodeTextFor(message, error.text) })
      }
      throw error
    })
    if (!isCurrent())
      throw new HoldfastError(
        'conflict',
        'The directory settings changed during the sync, so nothing was changed. Run the sync again.',
      )
    const { hold } = plan
    const changes = plan.steps.flatMap(({ change }) => change ?? [])
    if (hold !== null && hold.confirmation !== confirm) {
      // People who have left must not keep their access because of a question about a group.
      const suspensions = isLargeSuspension(hold) ? [] : changes.filter(({ kind }) => kind === 'suspend')
      if (suspensions.length > 0) await applyAccountChanges(this.#o, 'ldap', suspensions, actor)
      await record({ outcome: 'held', hold })
      return { ...reportOf(plan), outcome: 'held', durationMs: elapsedMs() }
    }
    const report = reportOf(plan, await applyAccountChanges(this.#o, 'ldap', changes, actor))
    const { directoryUsers, counts } = report
    const durationMs = elapsedMs()
    await record({ outcome: 'applied', durationMs, directoryUsers, counts, isConfirmed: hold !== null })
    return { ...report, hold: null, outcome: 'applied', durationMs }
  }

  /** @throws LdapError if the directory's answer is missing, empty or partial */
  async #plan(draft: LdapDraft): Promise<SyncPlan> {
    const previouslyActive = activeSubjects(this.#o.directory)
    const { users } = await this.#o.source.snapshot(draft)
    return await planSync(this.#o, { config: draft.config, users, previouslyActive })
  }

  #config(): LdapConfig {
    const config = ldapConfigOf(this.#o.directory)
    if (config === null) throw new HoldfastError('not-found', 'No directory is connected.')
    return config
  }

  #state(): LdapSyncState {
    const { directory } = this.#o
    return ldapConfigOf(directory) === null ? neverSynced : directory.settings.get('ldap.sync')
  }

  #schedule(): Schedule | null {
    const config = ldapConfigOf(this.#o.directory)
    if (config === null) return null
    const savedAt = settingUpdatedAt(this.#o.db, 'ldap.config')
    return { syncMinutes: config.syncMinutes, configuredAt: Number(savedAt) }
  }
}
