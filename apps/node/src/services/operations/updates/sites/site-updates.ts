/** The core's end of site updates: the API, the jobs and the alerts. */

import { join } from 'node:path'
import type { Caller } from '@holdfast/api/contract/calls'
import type { EdgeView } from '@holdfast/api/contract/edges'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import type {
  SiteBundleView,
  SiteInstall,
  SiteSelection,
  SiteSend,
  SiteUpdatesApi,
  SiteUpdatesView,
  SiteView,
} from '@holdfast/api/contract/site-updates'
import type { UploadReceiver } from '@holdfast/api/contract/upload-receiver'
import type { Authority } from '../../../../data/authority.ts'
import type { Part } from '../../../../data/part.ts'
import { type Bundle, readBundle } from '../../../../machine/bundle/bundle.ts'
import { BundleError } from '../../../../machine/bundle/bundle-errors.ts'
import type { AppliancePaths } from '../../../../machine/paths.ts'
import { readRelease } from '../../../../machine/release.ts'
import { AlertSet, type Finding } from '../../../../platform/alerts.ts'
import { Job } from '../../../../platform/jobs/job.ts'
import { newId } from '../../../../platform/random.ts'
import { sentence } from '../../../../platform/sentence.ts'
import { verbatim } from '../../../../platform/texts.ts'
import { compareVersions, isVersion } from '../../../../platform/versions.ts'
import { callerActor, systemActor } from '../../../../state/commands.ts'
import { siteKey } from '../../../../state/site-update.ts'
import type { EdgeCalls } from '../../../cluster/nodes/edge-calls.ts'
import { BundleStore } from '../bundle-store.ts'
import { LongWork } from '../long-work.ts'
import type { Trial } from '../trial.ts'
import { updatePaths } from '../update-paths.ts'
import { BundleArchive, missingBundle } from './bundle-archive.ts'
import { BundleSender } from './bundle-sender.ts'
import { SiteSync } from './site-sync.ts'
import { mayNeed, siteView } from './site-view.ts'

export interface SiteUpdatesOptions extends Authority {
  edgeCalls: EdgeCalls
  edges: () => EdgeView[]
  leads: () => boolean
  trial: Pick<Trial, 'closed'>
}

export class SiteUpdates implements Part, SiteUpdatesApi {
  readonly name = 'site-updates'
  readonly api = { siteUpdates: this }
  readonly sender: BundleSender
  readonly #o: SiteUpdatesOptions
  readonly #paths: AppliancePaths
  readonly #archive: BundleArchive
  readonly #upload: BundleStore
  readonly #checks = new LongWork<SiteBundleView>()
  readonly #sync: SiteSync
  readonly #alerts: AlertSet
  readonly #copyJob = new Job({
    name: 'site-bundle',
    everyMs: 30_000,
    runsAtStart: true,
    stalledAfterMs: Infinity,
    run: (signal) => this.#maintainBundle(signal),
  })
  readonly jobs = [new Job({ name: 'site-updates', everyMs: 1000, run: () => this.#tick() }), this.#copyJob]
  readonly committed = {
    setting: (keys: readonly string[]) => {
      if (keys.includes('site-bundle')) this.#copyJob.retry()
    },
  }

  constructor(options: SiteUpdatesOptions) {
    const paths = updatePaths(options.folder)
    const archive = new BundleArchive({ ...options, paths })
    this.#o = options
    this.#paths = paths
    this.#archive = archive
    this.#upload = new BundleStore({ ...paths, uploads: join(paths.uploads, 'site-upload') }, () => null)
    this.#upload.beforeUpload = () => this.#checks.forget()
    this.sender = new BundleSender({ ...options, archive })
    this.#sync = new SiteSync({ ...options, archive, sender: this.sender })
    this.#alerts = new AlertSet(options.alerts)
  }

  list(): SiteUpdatesView {
    const { directory, clock, edges } = this.#o
    const { bundle } = this.#archive
    const facts = { bundle, coreVersion: this.#coreVersion(), nowMs: clock.now() }
    const sites = edges()
      .filter(({ state }) => state !== 'invited')
      .map((edge) => siteView({ ...facts, edge, record: directory.settings.get(siteKey(edge.id)) }))
    if (bundle === null) return { bundle, sites }
    const { id, version, bytes, by, at } = bundle
    return { bundle: { id, version, bytes, by, at }, sites }
  }

  receiver(): UploadReceiver {
    return this.#upload.upload
  }

  async check(caller: Caller): Promise<SiteBundleView | null> {
    return await this.#checks.ask(() => this.#check(caller))
  }

  /** Keeps the bundle that the core is about to install, because the updater deletes it. A failure must not stop that update. */
  async keep(bundle: Bundle, caller: Caller): Promise<void> {
    const isStored = this.#archive.bundle?.id === bundle.id && this.#archive.path !== null
    if (isStored || !this.#isNeeded(bundle.version)) return
    await this.#archive
      .add(bundle, callerActor(caller))
      .catch((error: Error) => this.#o.logger.warn({ err: error }, 'the bundle was not kept for the sites'))
  }

  async send({ bundle: id, sites }: SiteSend, caller: Caller): Promise<void> {
    this.#demand(sites, 'whyNotSend')
    const { bundle } = this.#archive
    if (bundle === null || (await this.#archive.holder(bundle)) === null) throw missingBundle()
    await this.#o.proposer.propose('siteUpdate.send', callerActor(caller), {
      id: newId('up'),
      bundle: id,
      sites,
    })
  }

  async install(value: SiteInstall, caller: Caller): Promise<void> {
    this.#demand(value.sites, 'whyNotInstall')
    await this.#o.proposer.propose('siteUpdate.install', callerActor(caller), value)
  }

  async cancel(value: SiteSelection, caller: Caller): Promise<void> {
    await this.#o.proposer.propose('siteUpdate.cancel', callerActor(caller), value)
  }

  #demand(ids: readonly string[], rule: 'whyNotSend' | 'whyNotInstall'): void {
    for (const site of this.list().sites)
      if (ids.includes(site.id) && site[rule] !== null)
        throw new HoldfastError('conflict', `${site.name}: ${site[rule]}`)
    for (const id of ids)
      if (this.#o.directory.edges.get(id)?.key == null)
        throw new HoldfastError('not-found', `No edge node or relay with the ID ${id} has joined.`)
  }

  async #check(caller: Caller): Promise<SiteBundleView> {
    const { proposer } = this.#o
    const upload = this.#upload
    if (upload.bytes === 0)
      throw new HoldfastError(
        'conflict',
        'The bundle is empty, or was not uploaded to this node. Upload it again.',
      )
    const { changes } = upload
    try {
      const bundle = await readBundle(upload.file, this.#paths.releaseRoot, 'file')
      if (upload.changes !== changes)
        throw new HoldfastError('conflict', 'The bundle changed while it was being checked. Check it again.')
      if (!this.#isNeeded(bundle.version))
        throw new HoldfastError(
          'conflict',
          `No edge node or relay that the core can update runs a version before ${bundle.version}.`,
        )
      const { id, version } = bundle
      const { bytes } = upload
      await this.#archive.add(bundle, callerActor(caller))
      return { id, version, bytes, by: caller.name, at: this.#o.clock.now() }
    } catch (error) {
      if (!(error instanceof BundleError)) throw error
      const reason = error.message.replace(/^file /, 'The uploaded file ')
      const detail = { reason: reason.slice(0, 500) }
      await proposer.propose('audit.used', callerActor(caller), { action: 'update.refused', detail })
      throw new HoldfastError('bad-request', reason, { cause: error })
    } finally {
      if (upload.changes === changes) upload.drop()
    }
  }

  #isNeeded(version: string): boolean {
    return this.list().sites.some((site) => mayNeed(site, version))
  }

  #coreVersion(): string {
    const { directory, folder } = this.#o
    const others = [...directory.nodes.values()].filter(({ id }) => id !== folder.identity.nodeId)
    return others
      .map(({ version }) => version)
      .filter(isVersion)
      .reduce((a, b) => (compareVersions(a, b) <= 0 ? a : b), readRelease(this.#paths).version)
  }

  #tick(): void {
    const { directory, leads, trial } = this.#o
    // A version on trial writes no audit events.
    if (trial.closed !== null) return
    this.#sync.tick()
    const findings = [...directory.edges.values()].flatMap((edge) => this.#failureOf(edge))
    this.#alerts.replace(leads() ? findings : [])
  }

  #failureOf({ id, name }: Pick<SiteView, 'id' | 'name'>): Finding[] {
    const { update } = this.#o.directory.settings.get(siteKey(id))
    if (update?.state !== 'failed' && update?.state !== 'rolled-back') return []
    const cause = sentence(update.reason == null ? msg`no reason given` : verbatim(update.reason))
    const message =
      update.state === 'failed'
        ? msg`The update of ${name} to ${update.version} failed: ${cause} Retry or dismiss the update on the Updates page.`
        : msg`The update of ${name} to ${update.version} was rolled back: ${cause} Retry or dismiss the update on the Updates page.`
    return [{ level: 'warning', code: `site-update-failed:${id}`, message, since: update.at }]
  }

  async #maintainBundle(signal: AbortSignal): Promise<void> {
    const archive = this.#archive
    const { bundle } = archive
    archive.deleteOthers()
    if (bundle === null) return
    if (this.#o.leads() && !this.#isNeeded(bundle.version)) {
      await this.#o.proposer.propose('siteUpdate.deleteBundle', systemActor, { file: bundle.file })
    } else if (archive.path === null) {
      // After a restore no node has the file, which matters only while a site waits for it.
      await archive.copy(bundle, signal).catch((error: unknown) => {
        if (this.list().sites.some(({ update }) => update?.state === 'sending')) throw error
      })
    }
  }
}
