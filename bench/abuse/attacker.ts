import { fork } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { whenIdle } from '../lib/child.ts'
import type { AttackPlan, AttackReport } from './attack-plan.ts'

const script = fileURLToPath(new URL('./attack.ts', import.meta.url))

/** The parent's side of an attacking process, which attacks from `begin` until it is disposed of. */
export class Attacker implements AsyncDisposable {
  readonly #child = fork(script, {
    execPath: whenIdle[0],
    execArgv: [...whenIdle.slice(1), process.execPath],
  })
  /** Its start is no part of the attack. */
  readonly loaded = once(this.#child, 'message')
  done = 0

  constructor() {
    this.#child.on('message', ({ done }: AttackReport) => {
      this.done = done
    })
  }

  begin(plan: AttackPlan): void {
    this.#child.send(plan)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.#child.kill('SIGKILL')) return
    await once(this.#child, 'exit')
  }
}
