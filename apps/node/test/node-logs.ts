/** What the nodes of this worker printed and how they ended, for the output of a test that fails. */
import type { ChildProcess } from 'node:child_process'

/** The end of a log that is kept: enough for a few errors with their stacks. */
const tailCharacters = 8000

interface Run {
  name: string
  child: ChildProcess
  tail: string
  endedAt: Date | null
}

const runs = new Set<Run>()

/** Keeps the end of what a process prints, from now on. */
export function keepLog(name: string, child: ChildProcess): void {
  const run: Run = { name, child, tail: '', endedAt: null }
  const take = (chunk: Buffer) => {
    run.tail = (run.tail + chunk.toString()).slice(-tailCharacters)
  }
  child.stdout?.on('data', take)
  child.stderr?.on('data', take)
  child.once('exit', () => {
    run.endedAt = new Date()
  })
  runs.add(run)
}

/** Every process that runs, or has ended since `forgetEnded`, in the order of their starts. */
export function nodeLogs(): string {
  return [...runs].map((run) => `--- ${run.name}: ${stateOf(run)}\n${run.tail}`).join('\n')
}

export function forgetEnded(): void {
  for (const run of runs) if (run.endedAt !== null) runs.delete(run)
}

function stateOf({ child, endedAt }: Run): string {
  if (endedAt === null) return 'still runs'
  const how = child.signalCode === null ? `exit status ${child.exitCode}` : `signal ${child.signalCode}`
  return `${child.killed ? 'stopped by the test' : 'ENDED BY ITSELF'} at ${endedAt.toISOString()} with ${how}`
}
