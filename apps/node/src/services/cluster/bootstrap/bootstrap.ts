import { existsSync } from 'node:fs'
import { isIP } from 'node:net'
import { join } from 'node:path'
import type { RequestedInvitation } from '@holdfast/api/contract/cluster'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { keyInvitationMs } from '../../../cluster/membership/key-holder.ts'
import type { Config } from '../../../config/config.ts'
import type { DataFolder } from '../../../data/data-folder.ts'
import { restoredFolder } from '../../../data/install-restored.ts'
import { safeHostname } from '../../../data/own-names.ts'
import type { Part, Status } from '../../../data/part.ts'
import type { ContainerFacility } from '../../../machine/setup/container-setup.ts'
import { httpsUrl, ownAddress } from '../../../platform/addresses.ts'
import type { Clock } from '../../../platform/clock.ts'
import { Job, ReportedError } from '../../../platform/jobs/job.ts'
import type { Logger } from '../../../platform/logger.ts'
import type { SetupService } from '../../identity/auth/setup.ts'
import { listBackups } from '../../operations/backup/backup-folder.ts'
import { backupFolderOf } from '../../operations/backup/targets/node-folder.ts'
import type { SingleCluster } from '../membership/single-cluster.ts'
import { type BootstrapFacts, type BootstrapStep, nextStep, type OtherNode } from './next-step.ts'
import { listedNodes, readOwnSetup } from './own-setup.ts'

const everyMs = 1000
/** Leaves room for the suffix that makes a name unique. */
const nameChars = 58

export interface BootstrapOptions {
  folder: Pick<DataFolder, 'path' | 'identity' | 'caFingerprint'>
  config: Config
  setup: Pick<SetupService, 'setUp' | 'reserve' | 'create'>
  cluster: Pick<SingleCluster, 'joinWith'>
  httpsPort: () => number
  restart: (reason: string) => void
  clock: Pick<Clock, 'monotonic'>
  logger: Logger
}

/** Gives an empty node its facility without a person: it creates one, joins one, or starts from a restored backup. */
export class Bootstrap implements Part {
  readonly name = 'bootstrap'
  jobs: Job[] = []
  readonly #o: BootstrapOptions
  #awaitsSetUp = false
  #loggedReason = ''
  /** Kept across failed attempts, because each invitation is an audit event. */
  #invitation: (RequestedInvitation & { expiresAt: number }) | null = null

  constructor(options: BootstrapOptions) {
    this.#o = options
  }

  start(): void {
    if (this.#o.setup.setUp) return
    const backoff = { firstMs: everyMs, maxMs: 5000 }
    const run = (signal: AbortSignal) => this.#run(signal)
    this.jobs = [
      new Job({ name: 'set-up', everyMs, runsAtStart: true, backoff, stalledAfterMs: Infinity, run }),
    ]
  }

  status(): Pick<Status, 'awaitsSetUp'> {
    return { awaitsSetUp: this.#awaitsSetUp }
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { folder, config, restart } = this.#o
    if (existsSync(restoredFolder(folder.path))) return restart('a backup was restored')
    const isConfigured = config.setupFile !== null || config.clusterNodes.length > 0
    if (!isConfigured || this.#hasFacility) return
    try {
      const step = nextStep(await this.#facts(signal))
      signal.throwIfAborted()
      this.#awaitsSetUp = step.do === 'await-set-up' && config.clusterNodes.length > 0
      if (step.do === 'wait') this.#logWait(step.reason)
      else if (step.do === 'create') await this.#create(step.facility)
      else if (step.do === 'join') await this.#join(step, signal)
    } catch (cause) {
      this.#awaitsSetUp = false
      if (!signal.aborted) this.#logWait((cause as Error).message)
      throw new ReportedError((cause as Error).message, { cause })
    }
  }

  /** A node that has joined knows its facility before it restarts and receives the state. */
  get #hasFacility(): boolean {
    return this.#o.setup.setUp || this.#o.folder.identity.facility !== ''
  }

  async #facts(signal: AbortSignal): Promise<BootstrapFacts> {
    const { config, httpsPort } = this.#o
    const setup = await readOwnSetup(config)
    const listed = listedNodes(config, httpsPort())
    const survey = async ({ host, port }: { host: string; port: number }): Promise<OtherNode> =>
      (await import('./other-nodes.ts')).surveyNode(httpsUrl(host, port), signal)
    const { folder, files } = await listBackups(backupFolderOf(this.#o))
    return {
      setup,
      others: await Promise.all(listed.filter(({ isSelf }) => !isSelf).map(survey)),
      isFirst: listed[0]?.isSelf ?? true,
      newestBackup: files[0] ? join(folder, files[0].file) : null,
    }
  }

  async #create({ joinKey: _, ...facility }: ContainerFacility): Promise<void> {
    const { folder, config, setup, httpsPort, logger } = this.#o
    using _reserved = setup.reserve()
    await setup.create({
      ...facility,
      displayName: facility.displayName ?? facility.owner,
      nodeName: this.#nodeName,
      backupKey: facility.backupKey ?? null,
      // The CA must permit the addresses of the nodes that will join.
      publicNames: [...facility.publicNames, ...listedNodes(config, httpsPort()).map(({ host }) => host)],
      everyoneChannel: true,
    })
    logger.info(
      { facility: facility.facility, owner: facility.owner, caFingerprint: folder.caFingerprint.colons },
      'created the facility from the set-up file',
    )
  }

  async #join(step: Extract<BootstrapStep, { do: 'join' }>, signal: AbortSignal): Promise<void> {
    const { config, cluster, clock } = this.#o
    if (this.#invitation === null || clock.monotonic() > this.#invitation.expiresAt) {
      const { requestInvitation } = await import('./other-nodes.ts')
      const address = ownAddress(null, config)
      const node = { nodeName: this.#nodeName, address, raftPort: config.raftPort }
      const invitation = await requestInvitation(step, node, signal)
      this.#invitation = { ...invitation, expiresAt: clock.monotonic() + keyInvitationMs }
    }
    const { code, nodeName } = this.#invitation
    try {
      await cluster.joinWith(code, nodeName, { signal, onWait: (reason) => this.#logWait(reason) })
    } catch (error) {
      if (error instanceof HoldfastError && ['wrong-code', 'name-taken'].includes(error.code))
        this.#invitation = null
      throw error
    }
  }

  /** A container's own host name can be random. */
  get #nodeName(): string {
    const address = this.#o.config.clusterAddress
    return safeHostname(address === null || isIP(address) !== 0 ? undefined : address).slice(0, nameChars)
  }

  #logWait(reason: string): void {
    if (reason !== this.#loggedReason) this.#o.logger.warn({ reason }, 'the node is waiting for its facility')
    this.#loggedReason = reason
  }
}
