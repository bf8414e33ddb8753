import { measureMemory } from 'node:vm'

/** Long enough for clients to have reconnected. */
const delayMs = 60_000

/**
 * V8 returns an idle thread's unused memory to the system, but only about 100 s after a major collection, and a quiet
 * node never has one. A measurement starts one, in incremental steps that do not block the thread.
 */
export function enableMemoryReducer(): void {
  setTimeout(() => void measureMemory({ execution: 'eager' }), delayMs).unref()
}
