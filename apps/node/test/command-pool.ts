/** Runs commands in processes that have already loaded the program (command-host.ts). Concurrent commands get a process each. */
import { type ChildProcess, spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import type { Socket } from 'node:net'
import { pathToFileURL } from 'node:url'
import type { CommandRequest } from './command-host.ts'
import { repoRoot } from './source-files.ts'

export interface Finished {
  code: number | null
  signal: NodeJS.Signals | null
  stdout: string
  stderr: string
}

const hostModule = pathToFileURL(`${repoRoot}/apps/node/test/command-host.ts`)
const idle = new Set<ChildProcess>()
/** The words that started each host, which include its network namespace. */
const wordsOf = new WeakMap<ChildProcess, string>()

function startHost(words: readonly string[]): ChildProcess {
  // Hosts are shared set-up, which does not count against the budget.
  const env = { ...process.env, TEST_STARTS: undefined, NODE_EXTRA_CA_CERTS: undefined }
  const host = spawn('/usr/bin/setpriv', ['--pdeathsig', 'KILL', ...words], {
    stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    env: { ...env, NODE_OPTIONS: `--import=${hostModule}` },
  })
  wordsOf.set(host, String(words))
  host.stdout?.setEncoding('utf8')
  host.stderr?.setEncoding('utf8')
  return host.once('exit', () => idle.delete(host))
}

/** Ends the idle hosts in order, so that they save their compiled code. */
export async function endHosts(): Promise<void> {
  await Promise.all(
    [...idle].map((host) => {
      setIdle(host, false)
      if (host.connected) host.disconnect()
      return once(host, 'exit')
    }),
  )
}

/** An idle host must not keep this process alive. */
function setIdle(host: ChildProcess, isIdle: boolean): void {
  for (const handle of [host, host.channel, host.stdout as Socket, host.stderr as Socket])
    handle?.[isIdle ? 'unref' : 'ref']()
  idle[isIdle ? 'add' : 'delete'](host)
}

/** Collects an output until the marker, and returns the exit code behind it; null if the process ends first. */
function readOutput(output: Socket, marker: string, onText?: (text: string) => void) {
  return new Promise<{ text: string; code: number | null }>((resolve) => {
    let text = ''
    const finish = (code: number | null) => {
      output.off('data', take).off('end', end)
      resolve({ text, code })
    }
    const end = () => finish(null)
    const take = (chunk: string) => {
      text += chunk
      const at = text.indexOf(marker, text.length - chunk.length - marker.length - 4)
      if (at === -1 || !text.endsWith('\n')) return onText?.(chunk)
      const code = Number(text.slice(at + marker.length))
      text = text.slice(0, at)
      finish(code)
    }
    output.on('data', take).once('end', end)
  })
}

export async function runInHost(
  words: readonly string[],
  request: Omit<CommandRequest, 'marker'>,
  onError?: (text: string) => void,
): Promise<Finished> {
  const host = [...idle].find((each) => wordsOf.get(each) === String(words)) ?? startHost(words)
  setIdle(host, false)
  const marker = `\0${randomUUID()}`
  host.send({ ...request, marker })
  const [out, err] = await Promise.all([
    readOutput(host.stdout as Socket, marker),
    readOutput(host.stderr as Socket, marker, onError),
  ])
  const printed = { stdout: out.text, stderr: err.text }
  if (out.code !== null) {
    setIdle(host, true)
    return { code: out.code, signal: null, ...printed }
  }
  if (host.exitCode === null && host.signalCode === null) await once(host, 'exit')
  return { code: host.exitCode, signal: host.signalCode, ...printed }
}
