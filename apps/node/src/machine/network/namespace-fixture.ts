import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { type RunTool, runTool } from '../tools.ts'

/** New namespaces, in which `script` runs and then `daemon`. Disposal also ends the script's background processes. */
export async function namespace(script: string, daemon = 'sleep infinity') {
  // The shell stays process 1, because a daemon that changes its user loses the parent-death signal.
  const command = `set -e; ${script}; echo ready; ${daemon} & wait`
  const child = spawn(
    'unshare',
    ['--net', '--mount', '--uts', '--pid', '--kill-child', '--mount-proc', 'sh', '-c', command],
    {
      stdio: ['ignore', 'pipe', 'pipe'],
    },
  )
  let log = ''
  child.stderr.on('data', (chunk) => {
    log += chunk
  })
  const exited = once(child, 'exit')
  await Promise.race([once(child.stdout, 'data'), exited])
  if (child.exitCode !== null) throw new Error(`The namespace could not be created: ${log}`)
  const run: RunTool = (program, args) =>
    runTool('nsenter', ['--net', '--mount', `--target=${child.pid}`, program, ...args])
  return {
    run,
    log: () => log,
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL')
      await exited
    },
  }
}
