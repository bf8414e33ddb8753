import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { BenchError } from '../lib/bench-error.ts'
import type { CrowdCommand, CrowdMessage, CrowdPlan, Heard } from './crowd-plan.ts'

const script = fileURLToPath(new URL('./crowd.ts', import.meta.url))
const patienceMs = 60_000

/** The parent's side of a process that holds many members who only listen. */
export class Crowd implements AsyncDisposable {
  readonly #child: ChildProcess = fork(script)

  async open(plan: CrowdPlan): Promise<void> {
    await this.#ask({ command: 'open', plan })
  }

  async heard(): Promise<Heard[]> {
    const answer = await this.#ask({ command: 'heard' })
    return answer.event === 'heard' ? answer.heard : []
  }

  async #ask(command: CrowdCommand): Promise<CrowdMessage> {
    const answered = once(this.#child, 'message')
    this.#child.send(command)
    const [message] = (await answered) as [CrowdMessage]
    if (message.event === 'failed') throw new BenchError(message.reason)
    return message
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#child.exitCode !== null) return
    this.#child.kill('SIGKILL')
    await once(this.#child, 'exit')
  }
}

/** When the last member had each message. */
export async function everybodyHeard(crowds: Crowd[], messages: number, members: number): Promise<number[]> {
  const deadline = performance.now() + patienceMs
  for (;;) {
    const parts = await Promise.all(crowds.map((crowd) => crowd.heard()))
    const counts = Array.from({ length: messages }, (_, n) =>
      parts.reduce((sum, part) => sum + (part[n]?.count ?? 0), 0),
    )
    if (counts.every((count) => count === members))
      return counts.map((_, n) => Math.max(...parts.map((part) => part[n]?.lastAt ?? 0)))
    if (performance.now() > deadline)
      throw new BenchError(`not everybody got everything: ${Math.min(...counts)} of ${members}`)
    await sleep(200)
  }
}
