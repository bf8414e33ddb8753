/** Nodes that keep the same log, each in its own time, with the factors that people show to them. */
import { newCodeSecret } from '@holdfast/api/contract/factors'
import { HOTP, Secret } from 'otpauth'
import type { Log } from '../../../log/log.ts'
import { Proposer } from '../../../log/proposer.ts'
import { noChanges, settleOne } from '../../../log/settle.ts'
import { idOf, owner, ownerId, TestMachine } from '../../../state/machine-fixture.ts'
import { createKeyPair } from '../../../trust/ca.ts'
import { TestClock } from '../../../trust/clock-fixture.ts'
import { codePeriodMs } from '../../../trust/one-time-codes.ts'
import { FactorsService } from './factors.ts'
import { Passkeys } from './passkeys.ts'

export const ownerCaller = {
  sessionId: idOf('s', 1),
  personId: ownerId,
  name: owner.name,
  displayName: 'Olga',
  role: 'owner',
  deviceId: null,
  remote: owner.remote,
} as const

/** What an app shows in the period with this number. */
export const codeOf = (secret: string, counter: number): string =>
  HOTP.generate({ secret: Secret.fromBase32(secret), counter })

const newAuthority = () => ({ certificate: '', key: createKeyPair().privateKey })

export class FactorNodes implements Disposable {
  readonly clock = new TestClock()
  readonly secret = newCodeSecret()
  /** Whether the log takes anything. */
  hasMajority = true
  #authorities = [newAuthority()]
  readonly #log: { command: unknown; at: number }[] = []
  readonly #nodes: { machine: TestMachine; applied: number; factors: FactorsService }[]

  constructor(count: number) {
    this.#nodes = Array.from({ length: count }, (_, node) => {
      const machine = new TestMachine().setUp()
      machine.sessionOf(ownerId, ownerCaller.sessionId)
      return { machine, applied: 0, factors: this.#serve(machine, node) }
    })
  }

  /** Gives the facility another authority; the one before is kept until the next one. */
  replaceAuthority(): void {
    this.#authorities = [newAuthority(), ...this.#authorities.slice(0, 1)]
  }

  get period(): number {
    return Math.floor(this.clock.now() / codePeriodMs)
  }

  at(node: number): FactorsService {
    return this.#nodes[node]!.factors
  }

  machine(node: number): TestMachine {
    return this.#nodes[node]!.machine
  }

  /** Whether the owner gets in at this node with this period's code. */
  show(node: number, counter: number, accepts?: 'log-or-node'): Promise<boolean> {
    const person = this.machine(node).machine.directory.people.get(ownerId)!
    const proof = { kind: 'code', code: codeOf(this.secret, counter) } as const
    return this.at(node).prove(person, proof, owner, accepts)
  }

  /** A node hears what the others have done. */
  catchUp(node: number): void {
    const each = this.#nodes[node]!
    for (const { command, at } of this.#log.slice(each.applied)) each.machine.apply([command], at)
    each.applied = this.#log.length
  }

  restart(node: number): void {
    const each = this.#nodes[node]!
    each.machine.restart()
    each.factors = this.#serve(each.machine, node)
  }

  #serve(machine: TestMachine, node: number) {
    const log: Pick<Log, 'propose' | 'admit'> = {
      admit: () => {},
      propose: (command, settle) => {
        if (!this.hasMajority) return settle(noChanges('no majority'), null, 0)
        // The log orders it after everything that others have written, and only then is it judged.
        this.catchUp(node)
        const at = this.clock.now()
        this.#log.push({ command: JSON.parse(command), at })
        const [outcome] = machine.apply([JSON.parse(command)], at).outcomes
        this.#nodes[node]!.applied = this.#log.length
        settleOne(settle, outcome, at)
      },
    }
    return new FactorsService({
      directory: machine.machine.directory,
      db: machine.db,
      proposer: new Proposer(log as Log),
      clock: this.clock,
      authorities: () => this.#authorities,
      newest: async () => this.catchUp(node),
      passkeys: new Passkeys({
        clock: this.clock,
        names: () => ['localhost', `node${node}.test`],
        facility: () => 'Testbed',
      }),
    })
  }

  [Symbol.dispose](): void {
    for (const { machine } of this.#nodes) machine[Symbol.dispose]()
  }
}
