/**
 * Turns a process of bin/holdfast into one that runs many commands, one at a time: command-pool.ts preloads this module.
 *
 * 1. A request sets the arguments, the environment and standard input.
 * 2. The entry module is evaluated again. Its imports are already loaded, which saves nearly all of a command's start.
 * 3. The command has ended when the event loop is empty, as in a process of its own. A marker on both outputs reports it.
 */
import { once } from 'node:events'
import { Readable } from 'node:stream'
import { pathToFileURL } from 'node:url'
import { isMainThread } from 'node:worker_threads'

export interface CommandRequest {
  args: readonly string[]
  env: NodeJS.ProcessEnv
  input: string
  /** Ends both outputs, followed by the exit code and a line feed. */
  marker: string
}

/** The bundle's main.mjs only chooses between the daemon and the commands. */
const entry = pathToFileURL(String(process.argv[1]).replace(/main\.mjs$/, 'command.mjs'))

async function run({ args, env, input, marker }: CommandRequest): Promise<void> {
  const user = process.getuid?.()
  process.argv.splice(2, process.argv.length, ...args)
  for (const name of Object.keys(process.env)) delete process.env[name]
  Object.assign(process.env, env)
  const stdin = Readable.from([Buffer.from(input)], { objectMode: false })
  Object.defineProperty(process, 'stdin', { value: stdin, configurable: true })

  const ended = once(process, 'beforeExit')
  await import(`${entry}?${encodeURIComponent(marker)}`)
  await ended
  // A command that has given up root cannot be followed by another.
  if (process.getuid?.() !== user) process.exit()

  for (const signal of ['SIGINT', 'SIGTERM']) process.removeAllListeners(signal)
  for (const output of [process.stdout, process.stderr])
    output.removeAllListeners('error').write(`${marker}${process.exitCode}\n`)
  process.exitCode = undefined
}

// This never ends, so Node does not start the entry module by itself. Without a listener, the IPC channel keeps no process alive.
while (isMainThread) {
  const [request] = await once(process, 'message')
  await run(request)
}
