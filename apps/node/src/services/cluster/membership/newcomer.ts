import { UnreachableError } from '@holdfast/api/client/errors'
import type { Origin } from '@holdfast/api/contract/calls'
import type { ClusterJoin, ClusterOffer } from '@holdfast/api/contract/cluster'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import { isEdgeCode } from '../../../cluster/join/join-code.ts'
import { openCode } from '../../../cluster/join/sealed-code.ts'
import { assertMemberServices } from '../../../cluster/membership/member-services.ts'
import type { Config } from '../../../config/config.ts'
import type { Authority } from '../../../data/authority.ts'
import { ownAddress } from '../../../platform/addresses.ts'
import { version } from '../../../platform/version.ts'
import type { SetupService } from '../../identity/auth/setup.ts'

export interface NewcomerOptions {
  core: Authority
  config: Config
  setup: SetupService
  httpsPort: () => number
  /** Stops this node and starts it again, in this process. */
  restart: (reason: string) => void
}

/** A user who waits for the join must get the cluster's reason before their request times out. */
const attendedMs = 20_000

interface JoinOptions {
  /** How long to retry while the cluster does not admit the node yet. */
  retryMs?: number
  address?: string | undefined
  /** Told why the cluster does not admit the node yet. */
  onWait?: (reason: string) => void
  signal?: AbortSignal
}

/** How a node that is not set up takes its place in a cluster, or as an edge node. */
export class Newcomer<Options extends NewcomerOptions> {
  protected readonly o: Options

  constructor(options: Options) {
    this.o = options
  }

  async join(value: ClusterJoin, origin: Origin): Promise<{ facility: string }> {
    const { core } = this.o
    this.assertNotSetUp()
    core.setupCode.check(value.setupCode, origin.remote)
    return this.joinWith(value.code, value.nodeName, { address: value.address, retryMs: attendedMs })
  }

  async offer(value: ClusterOffer, origin: Origin): Promise<{ proof: string; facility: string }> {
    const { core } = this.o
    this.assertNotSetUp()
    const { code: setupCode, forgive } = core.setupCode.attempt(origin.remote)
    const { code, proof } = await openCode(value, setupCode, core.folder.caFingerprint.hex)
    forgive()
    const { facility } = await this.joinWith(code, value.nodeName, { retryMs: attendedMs })
    return { proof, facility }
  }

  private assertNotSetUp(): void {
    if (this.o.setup.setUp) throw new HoldfastError('already-set-up', 'This node is already set up.')
  }

  /** The caller has shown that it may set this node up. */
  async joinWith(code: string, nodeName: string, options: JoinOptions = {}): Promise<{ facility: string }> {
    const { core, restart } = this.o
    using _ = this.o.setup.reserve()
    const { facility } = await reached(
      isEdgeCode(code)
        ? this.enterAsEdge(code, nodeName, options.address)
        : this.enterCluster(code, nodeName, options),
    )
    core.setupCode.finish()
    restart(`the node joins ${facility}`)
    return { facility }
  }

  private async enterCluster(
    code: string,
    nodeName: string,
    { address: given, ...waiting }: JoinOptions,
  ): Promise<{ facility: string }> {
    const { core, config, httpsPort } = this.o
    assertMemberServices(config.services)
    // The client of the API is for nodes that meet others for the first time.
    const { enterCluster } = await import('../../../cluster/join/admission.ts')
    const place = {
      nodeName,
      version,
      address: ownAddress(given, config),
      httpsPort: httpsPort(),
      peerPort: config.peerPort,
      raftPort: config.raftPort,
    }
    return enterCluster(core.folder, code, place, { ...waiting, nowMs: core.clock.now() })
  }

  private async enterAsEdge(code: string, nodeName: string, address?: string): Promise<{ facility: string }> {
    const { core, config } = this.o
    const { enterAsEdge } = await import('../../network/enrolment/join-edge.ts')
    const { publicNames } = config
    return enterAsEdge(core.folder, {
      code,
      nodeName,
      publicNames,
      ...(address !== undefined && { address }),
    })
  }
}

/** Tells the caller, and not only the log, that a node cannot be reached. */
function reached<T>(work: Promise<T>): Promise<T> {
  return work.catch((cause: unknown) => {
    if (cause instanceof UnreachableError)
      throw new HoldfastError('conflict', msg`The new node cannot reach the facility: ${cause.message}.`, {
        cause,
      })
    throw cause
  })
}
