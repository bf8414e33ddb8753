import type { Authority } from '../../../data/authority.ts'
import type { Part, Status } from '../../../data/part.ts'
import type { Standing } from '../../../data/standing.ts'
import type { AppliancePaths } from '../../../machine/paths.ts'
import { noteVersion } from '../../../machine/update/container.ts'
import type { Job } from '../../../platform/jobs/job.ts'
import { BundleStore } from './bundle-store.ts'
import type { AskedMember } from './rollout-preflight.ts'
import type { Trial } from './trial.ts'
import { UpdateAudit } from './update-audit.ts'
import { updatePaths } from './update-paths.ts'
import { Updates, type UpdatesOptions } from './updates.ts'

export interface MachineUpdatesOptions {
  core: Authority
  standing: Standing
  setup: { readonly setUp: boolean }
  trial: Trial
  sites: UpdatesOptions['sites']
  /** Asks every other member of the cluster how it is; a single node has none. */
  others?: () => Promise<AskedMember[]>
}

/** A node's part in updates of its machine. */
export class MachineUpdates implements Part {
  readonly name = 'updates'
  readonly api: { updates: Updates }
  readonly paths: AppliancePaths
  readonly store: BundleStore
  readonly #core: Authority
  readonly jobs: readonly Job[]
  readonly #trial: Trial

  constructor({ core, standing, setup, trial, sites, others = async () => [] }: MachineUpdatesOptions) {
    const { folder, proposer, directory } = core
    this.#core = core
    this.paths = updatePaths(folder)
    this.store = new BundleStore(this.paths, standing.voters)
    this.jobs = new UpdateAudit(this.paths, { proposer, isSetUp: () => setup.setUp }).jobs
    this.#trial = trial
    const updates = new Updates({
      paths: this.paths,
      nodeId: folder.identity.nodeId,
      proposer,
      directory,
      store: this.store,
      leader: standing.leader,
      voterCount: standing.voters,
      others,
      sites,
    })
    this.api = { updates }
  }

  start(): void {
    noteVersion(this.paths, this.paths.uploads).catch((error: Error) =>
      this.#core.logger.warn({ err: error }, 'the container version could not be recorded'),
    )
  }

  /** Why no client may come in; null: they may. */
  get closed(): string | null {
    return this.#trial.closed
  }

  status(): Pick<Status, 'unready'> {
    return this.#trial.status()
  }
}
