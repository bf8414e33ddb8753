/**
 * `--stalls` pauses the processes of a run, one at a time. A race that an idle machine always wins then fails for the author of
 * the test, instead of later on a slow CI machine.
 */
import { randomInt } from 'node:crypto'
import { processTree } from '../../apps/node/test/queue/processor-time.ts'

/** Shorter than Raft's election timeout, so that a healthy cluster keeps its leader. */
const stallMs = { least: 100, most: 700 }
/** A process runs for at least this long between two stalls. */
const gapMs = 100

export function injectStalls(): Disposable {
  let paused: number | undefined
  let timer = setTimeout(pause, gapMs)

  function pause(): void {
    const all = processTree()
    // script(1) stops itself when its child stops, and nothing would resume it.
    const terminals = new Set(all.filter(({ name }) => name === 'script').map(({ id }) => id))
    // A process that a test has stopped must stay stopped.
    const running = all.filter(
      ({ id, parent, isStopped }) => id !== process.pid && !isStopped && !terminals.has(parent),
    )
    paused = running[randomInt(running.length || 1)]?.id
    signal('SIGSTOP')
    timer = setTimeout(resume, randomInt(stallMs.least, stallMs.most))
  }

  function resume(): void {
    signal('SIGCONT')
    paused = undefined
    timer = setTimeout(pause, gapMs)
  }

  function signal(name: NodeJS.Signals): void {
    try {
      if (paused !== undefined) process.kill(paused, name)
    } catch {
      // The process has ended meanwhile.
    }
  }

  return {
    [Symbol.dispose](): void {
      clearTimeout(timer)
      signal('SIGCONT')
    },
  }
}
