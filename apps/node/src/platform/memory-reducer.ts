import { measureMemory } from 'node:vm'

/** Long enough for clients to have reconnected. */
const delayMs = 60_000
const intervalMs = 300_000

/**
 * V8 returns an idle thread's unused memory to the system, but only about 100 s after a major collection, and a quiet
 * thread has none until it holds 128 MB of garbage. A measurement starts one, in incremental steps that do not block the thread.
 */
export function enableMemoryReducer(): void {
  const collect = () => void measureMemory({ execution: 'eager' })
  setTimeout(collect, delayMs).unref()
  setInterval(collect, intervalMs).unref()
}
