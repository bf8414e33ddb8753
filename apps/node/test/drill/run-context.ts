/** The ledger, files, child processes and background tasks of 1 set-up. */
import { spawn } from 'node:child_process'
import { setMaxListeners } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Ledger } from '../guarantees/ledger.ts'

/** The checker's allowance for a ring or an escalation. */
export const graceMs = 30_000
/** A hang guard, above the longest outage. */
export const retryForMs = 240_000

export class RunContext implements AsyncDisposable {
  readonly ledger = new Ledger()
  readonly cleanup = new AsyncDisposableStack()
  readonly folder = mkdtempSync(join(tmpdir(), 'holdfast-drill-'))
  /** Failures other than the checker's breaches. Each fails the drill. */
  readonly errors: string[] = []
  /** Raw events and replies, for diagnosis. */
  readonly trace: string[] = []
  readonly name: string
  readonly #abort = new AbortController()
  #ids = 0

  constructor(name: string) {
    this.name = name
    setMaxListeners(0, this.#abort.signal)
    process.once('exit', () => {
      this.#abort.abort()
      rmSync(this.folder, { recursive: true, force: true })
    })
  }

  newId(): string {
    return `drill-${String(++this.#ids).padStart(6, '0')}`
  }

  note(text: string): void {
    this.trace.push(`${Date.now()} ${text}`)
  }

  announce(text: string): void {
    this.note(text)
    console.log(`${process.uptime().toFixed(0).padStart(4)} s  ${this.name.padEnd(8)} ${text}`)
  }

  file(name: string, content: string): string {
    const path = join(this.folder, name)
    writeFileSync(path, content, { mode: 0o600 })
    return path
  }

  /** The program inherits no proxy or configuration from the user. */
  spawn(program: string, args: string[], env: Record<string, string> = {}) {
    return spawn(program, args, {
      env: { PATH: process.env.PATH, HOME: this.folder, ...env },
      stdio: ['ignore', 'ignore', 'pipe'],
      signal: this.#abort.signal,
      killSignal: 'SIGKILL',
    }).on('error', (error) => this.#fail(program, error))
  }

  /** Rejects at the end of the run, which ends all loops. */
  sleep(ms: number): Promise<void> {
    return sleep(Math.max(ms, 0), undefined, { signal: this.#abort.signal })
  }

  /** Never rejects: a failure is added to `errors`. */
  task(name: string, work: () => Promise<unknown>): Promise<unknown> {
    return work().catch((error) => this.#fail(name, error))
  }

  repeat(name: string, pauseMs: number, work: () => Promise<unknown>): void {
    void this.task(name, async () => {
      for (;;) {
        await work()
        await this.sleep(pauseMs)
      }
    })
  }

  async retry<T>(request: () => Promise<T>): Promise<T> {
    const endAt = Date.now() + retryForMs
    for (;;) {
      try {
        return await request()
      } catch (error) {
        if (Date.now() > endAt) throw error
        this.note(`retrying after ${error}`)
        await this.sleep(2000)
      }
    }
  }

  /** @returns whether the condition became true in time */
  async waitFor(condition: () => boolean | Promise<boolean>, timeoutMs: number): Promise<boolean> {
    for (const endAt = Date.now() + timeoutMs; Date.now() < endAt; await this.sleep(1000))
      if (await condition()) return true
    return false
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#abort.abort()
    await this.cleanup.disposeAsync()
  }

  #fail(name: string, error: unknown): void {
    if (this.#abort.signal.aborted) return
    this.errors.push(`${name}: ${error}`)
    this.announce(`${name} failed: ${error instanceof Error ? error.stack : error}`)
  }
}
