/** Notices unused processor time, which remains when all running tests wait for timers. */
import { availableParallelism, cpus } from 'node:os'

const everyMs = 1000
/** The unused fraction of 1 core from which another test gains time. */
const leastIdle = 0.4

const idleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0)

/** Calls `onIdle` after each second with unused processor time. */
export function whenIdle(onIdle: () => void): Disposable {
  // Under a container's quota, the idle cores belong to others.
  const hasAllCores = availableParallelism() === cpus().length
  let before = idleMs()
  return setInterval(() => {
    const now = idleMs()
    if (hasAllCores && now - before >= leastIdle * everyMs) onIdle()
    before = now
  }, everyMs)
}
