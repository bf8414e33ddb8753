import { type ChildProcess, spawn } from 'node:child_process'

/**
 * Starts what would have a machine for itself. In a session of its own it gets its share of the processors as a whole (sched(7),
 * autogroup): its threads of low priority give way to its other threads, and not to every test that runs beside it.
 * Ctrl-C does not reach that session, so the kernel ends it with this process.
 */
export function spawnApart(words: readonly string[], env: NodeJS.ProcessEnv): ChildProcess {
  return spawn('/usr/bin/setpriv', ['--pdeathsig', 'KILL', ...words], {
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
    env,
  })
}
