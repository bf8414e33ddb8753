/**
 * A test clock for whole nodes in this process. Timers and clocks are simulated, while sockets, threads and files are real. Time
 * advances only while those are idle, so a slow machine does not look like a late alarm.
 */
import files from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { Socket } from 'node:net'
import timers, { setImmediate } from 'node:timers/promises'
import { TLSSocket } from 'node:tls'
import { DeflateRaw, InflateRaw } from 'node:zlib'
import { vi } from 'vitest'
import { LocalLog } from '../../../src/log/local-log.ts'
import { systemClock } from '../../../src/platform/clock.ts'
import { DeadPeers } from '../../../src/platform/dead-peers.ts'
import { ThreadCalls } from '../../../src/platform/thread-calls.ts'

const stepMs = { request: 10, sleep: 1000 }
/** Loopback data is readable in the next turn of the event loop; the other turns cover `setImmediate` chains. */
const idleTurns = 4
const realTimeout = setTimeout
const pause = () => new Promise((resolve) => realTimeout(resolve, 1))

type Method = (this: { destroyed?: boolean }, ...args: unknown[]) => unknown

export class SimulatedTime implements Disposable {
  readonly #restore = new DisposableStack()
  /** Work on other threads. A destroyed zlib stream may never call back. */
  readonly #pending = new Set<{ owner: ThisParameterType<Method> }>()
  #quietTurns = 0

  /** @param startAt the calendar time, in ms since 1970; by default the machine's */
  constructor(startAt?: number) {
    if (startAt !== undefined) this.#ignoreCertificateDates()
    vi.useFakeTimers({
      now: startAt ?? Date.now(),
      toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'Date', 'performance'],
    })
    this.#restore.defer(syncBuiltinESMExports)
    this.#restore.defer(() => void vi.useRealTimers())
    this.#repairRefresh()
    this.#wrap(systemClock, 'uptime', () => performance.now())
    // Loopback loses no packets, and reading the kernel's connection table every 10 simulated seconds is slow.
    this.#wrap(DeadPeers.prototype, 'check', async () => {})
    for (const name of ['push', 'write', 'destroy'])
      this.#wrap(Socket.prototype, name, (call, args) => {
        this.#quietTurns = 0
        return call(args)
      })
    this.#trackPromise(ThreadCalls.prototype, 'ask')
    for (const name of ['sign', 'verify', 'digest', 'importKey']) this.#trackPromise(crypto.subtle, name)
    this.#trackCallback(LocalLog.prototype, 'propose')
    for (const { prototype } of [DeflateRaw, InflateRaw]) this.#trackCallback(prototype, 'flush')
  }

  /** Waits for a request, which may itself wait for a timer. */
  async run<T>(request: Promise<T>): Promise<T> {
    let isDone = false
    void Promise.allSettled([request]).then(() => {
      isDone = true
    })
    for (;;) {
      await this.#idle()
      vi.advanceTimersByTime(stepMs.request)
      if (isDone) return request
      await pause()
    }
  }

  async sleep(ms: number): Promise<void> {
    for (let leftMs = ms; leftMs > 0; leftMs -= stepMs.sleep) {
      vi.advanceTimersByTime(Math.min(leftMs, stepMs.sleep))
      await this.#idle()
    }
    vi.advanceTimersByTime(1)
  }

  /** Sets the calendar time of all nodes. Timers and monotonic time are unaffected. */
  setClock(at: number): void {
    vi.setSystemTime(at)
  }

  /** Puts the sleeps of `node:timers/promises`, such as a spool's pause between attempts, on the test clock too. */
  simulateSleeps(): void {
    this.#wrap(timers, 'setTimeout', (call, args) => {
      const [ms = 0, value, options] = args as Parameters<typeof timers.setTimeout>
      if (options?.signal) return call(args)
      if (ms <= 1) return setImmediate(value).finally(this.#begin({}))
      return new Promise((resolve) => setTimeout(resolve, ms, value))
    })
    syncBuiltinESMExports()
  }

  /** The file system of the folder reports no free space whenever `isFull` says so. */
  simulateDisk(folder: string, isFull: () => boolean): void {
    this.#wrap(files, 'statfs', async (call, args) => {
      const space = (await call(args)) as object
      return isFull() && String(args[0]).startsWith(folder) ? { ...space, bavail: 0 } : space
    })
    syncBuiltinESMExports()
  }

  [Symbol.dispose](): void {
    this.#restore.dispose()
  }

  /** The fake `refresh` changes a timer's time before it removes the timer from its heap, which can delay other timers. */
  #repairRefresh(): void {
    for (const name of ['setTimeout', 'setInterval'])
      this.#wrap(globalThis, name, (call, args) => {
        const timer = call(args) as NodeJS.Timeout
        const { refresh } = timer
        timer.refresh = () => {
          clearTimeout(timer)
          return refresh.call(timer)
        }
        return timer
      })
  }

  /** The nodes date their certificates by the test clock, but OpenSSL reads the machine's. */
  #ignoreCertificateDates(): void {
    this.#wrap(TLSSocket.prototype, '_finishInit', (call, args, socket) => {
      const { _handle: handle } = socket as { _handle?: { verifyError(): { code: string } | null } }
      if (handle && /^CERT_(HAS_EXPIRED|NOT_YET_VALID)$/.test(handle.verifyError()?.code ?? ''))
        handle.verifyError = () => null
      return call(args)
    })
  }

  async #idle(): Promise<void> {
    for (this.#quietTurns = 0; this.#quietTurns < idleTurns; this.#quietTurns++) {
      await setImmediate()
      for (const work of this.#pending) if (work.owner.destroyed) this.#pending.delete(work)
      if (
        this.#pending.size > 0 ||
        process.getActiveResourcesInfo().some((name) => /^FSReq|^ConnectWrap/.test(name))
      ) {
        await pause()
        this.#quietTurns = 0
      }
    }
  }

  #begin(owner: ThisParameterType<Method>): () => void {
    const work = { owner }
    this.#pending.add(work)
    return () => {
      this.#pending.delete(work)
      this.#quietTurns = 0
    }
  }

  #trackPromise(target: object, name: string): void {
    this.#wrap(target, name, (call, args, owner) =>
      (call(args) as Promise<unknown>).finally(this.#begin(owner)),
    )
  }

  #trackCallback(target: object, name: string): void {
    this.#wrap(target, name, (call, args, owner) => {
      const index = args.findIndex((each) => typeof each === 'function')
      if (index === -1) return call(args)
      const end = this.#begin(owner)
      const callback = (...results: unknown[]) => {
        end()
        Reflect.apply(args[index] as Method, undefined, results)
      }
      try {
        return call(args.with(index, callback))
      } catch (error) {
        end()
        throw error
      }
    })
  }

  /** Unlike a spy, it does not retain the arguments of every call. */
  #wrap(
    target: object,
    name: string,
    around: (
      call: (args: unknown[]) => unknown,
      args: unknown[],
      owner: ThisParameterType<Method>,
    ) => unknown,
  ): void {
    const methods = target as Record<string, Method>
    const original = methods[name] as Method
    const isOwn = Object.hasOwn(target, name)
    methods[name] = function (...args) {
      return around((given) => original.apply(this, given), args, this)
    }
    this.#restore.defer(() => {
      if (isOwn) methods[name] = original
      else delete methods[name]
    })
  }
}
