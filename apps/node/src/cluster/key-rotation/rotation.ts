import { formerKeysText } from '@holdfast/api/contract/former-keys'
import type { Authority } from '../../data/authority.ts'
import type { Part } from '../../data/part.ts'
import type { ClusterNode } from '../cluster-node.ts'
import { acceptFormerKeys } from './former-keys.ts'
import { RotationLeader } from './rotation-leader.ts'
import { RotationMember } from './rotation-member.ts'

const lookMs = 1000
export const hurryCall = 'interconnect.hurry'

/** Replaces the authority between the nodes after a removal: looks once a second what is to be done next. */
export class InterconnectRotation implements Part {
  readonly name = 'interconnect'
  readonly #core: Authority
  readonly #cluster: ClusterNode
  readonly #member: RotationMember
  readonly #leader: RotationLeader
  #timer: NodeJS.Timeout | null = null
  #isBusy = false

  constructor(core: Authority, cluster: ClusterNode) {
    this.#core = core
    this.#cluster = cluster
    this.#member = new RotationMember(core, cluster)
    this.#leader = new RotationLeader(core, cluster)
    cluster.calls[hurryCall] = () => this.#leader.hurry()
  }

  start(): void {
    this.#timer = setInterval(() => void this.#look(), lookMs)
  }

  stop(): void {
    if (this.#timer) clearInterval(this.#timer)
  }

  async #look(): Promise<void> {
    if (this.#isBusy || this.#cluster.unfitBecause !== null) return
    this.#isBusy = true
    try {
      await this.#member.look()
      if (this.#cluster.log.leads) await this.#leader.look()
      this.#tell()
    } catch (error) {
      this.#core.logger.debug({ err: error }, 'a key rotation step failed; retrying')
    } finally {
      this.#isBusy = false
    }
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
