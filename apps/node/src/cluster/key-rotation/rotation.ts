import { formerKeysText } from '@holdfast/api/contract/former-keys'
import * as z from 'zod'
import type { Authority } from '../../data/authority.ts'
import { leaderCall, noResult } from '../../data/calls/definition.ts'
import type { Part } from '../../data/part.ts'
import type { Job } from '../../platform/jobs/job.ts'
import type { ClusterNode } from '../cluster-node.ts'
import { quorumJob } from '../quorum-job.ts'
import { acceptFormerKeys } from './former-keys.ts'
import { RotationLeader } from './rotation-leader.ts'
import { RotationMember } from './rotation-member.ts'

const lookMs = 1000
export const hurryCall = leaderCall('interconnect.hurry', z.null(), noResult)

/** Rotates the cluster CA after a removal. It checks for the next step once per second. */
export class InterconnectRotation implements Part {
  readonly name = 'interconnect'
  readonly jobs: Job[]
  readonly #core: Authority
  readonly #cluster: ClusterNode
  readonly #member: RotationMember
  readonly #leader: RotationLeader

  constructor(core: Authority, cluster: ClusterNode) {
    this.#core = core
    this.#cluster = cluster
    this.#member = new RotationMember(core, cluster)
    this.#leader = new RotationLeader(core, cluster)
    this.jobs = [
      quorumJob(cluster.log, { name: 'cluster-key-rotation', everyMs: lookMs, run: () => this.#look() }),
    ]
    core.nodeCalls.handle(hurryCall, () => this.#leader.hurry())
  }

  async #look(): Promise<void> {
    if (this.#cluster.notReadyBecause !== null) return
    await this.#member.look()
    if (this.#cluster.log.leads) await this.#leader.look()
    this.#tell()
  }

  #tell(): void {
    const { alerts } = this.#core
    const text = formerKeysText({
      acceptFormerKeys: acceptFormerKeys(this.#core),
      voters: this.#cluster.voterCount?.voters ?? 0,
    })
    if (text === null) alerts.clear('former-keys')
    else alerts.raise('warning', 'former-keys', text)
  }
}
