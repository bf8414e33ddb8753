import { HoldfastError } from '@holdfast/api/contract/errors'
import { type Feature, features } from '@holdfast/api/contract/features'
import { type Actor, type ControlCommand, commandTypes } from '../state/commands.ts'
import { supports } from '../state/feature-gates.ts'
import type { ControlName, ControlPayload } from '../state/handlers.ts'
import type { Log, Settle } from './log.ts'

/** What is known about the members' versions. */
export interface VersionGate {
  /** Oldest version that a member runs. */
  common: () => string
  feature: (command: string) => Feature | undefined
}

/** Proposes control commands and waits for their result: the services' way into the log. */
export class Proposer {
  private readonly log: Log

  /** A command that an older member would not understand is not proposed, because that member would get another state. */
  private readonly gate: VersionGate | null

  constructor(log: Log, gate: VersionGate | null = null) {
    this.log = log
    this.gate = gate
  }

  /**
   * Resolves with the handler's result once the command is durable and applied, and memory shows it.
   * @throws HoldfastError the refusal of the state machine, `busy`, `disk-full`, `no-quorum` or `shutting-down`;
   *   `conflict` while a member is too old for it.
   */
  propose<N extends ControlName>(name: N, actor: Actor, payload: ControlPayload<N>): Promise<unknown> {
    const refusal = this.tooEarly(name)
    if (refusal !== null) return Promise.reject(refusal)
    const command: ControlCommand = [commandTypes.control, name, actor, payload]
    return this.proposeEncoded(JSON.stringify(command), actor.id)
  }

  /** @throws HoldfastError `busy`, `no-quorum` or `shutting-down` when nothing can be proposed now */
  admit(): void {
    this.log.admit()
  }

  private tooEarly(name: string): HoldfastError | null {
    if (this.gate === null) return null
    const [feature, common] = [this.gate.feature(name), this.gate.common()]
    if (feature === undefined || supports(common, feature)) return null
    return new HoldfastError(
      'conflict',
      `This feature needs version ${features[feature]} on every cluster node, but one runs ${common}; update that node first.`,
    )
  }

  proposeEncoded(command: string, who?: string): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const settle: Settle = (error, value) => {
        if (error) reject(error)
        else resolve(value)
      }
      this.log.propose(command, settle, who)
    })
  }
}
