import { fork } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import type { AttackPlan, AttackReport } from './attack-plan.ts'

const script = fileURLToPath(new URL('./attack.ts', import.meta.url))

/** The parent's side of an attacking process, which attacks from its making until it is disposed of. */
export class Attacker implements AsyncDisposable {
  /** With the lowest priority from its start and in all its threads, because a real one has a machine of its own. */
  readonly #child = fork(script, { execPath: 'nice', execArgv: ['-n', '19', process.execPath] })
  done = 0

  constructor(plan: AttackPlan) {
    this.#child.on('message', ({ done }: AttackReport) => {
      this.done = done
    })
    this.#child.send(plan)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.#child.kill('SIGKILL')) return
    await once(this.#child, 'exit')
  }
}
