import { execFileSync } from 'node:child_process'
import { existsSync, writeFileSync } from 'node:fs'
import { Agent, request } from 'node:https'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { freePort } from '../../apps/node/test/free-ports.ts'
import { BenchError } from '../lib/bench-error.ts'
import { ServerProcess } from '../lib/child.ts'
import { accepts, loopback, makeCertificate } from '../lib/network.ts'

const program = fileURLToPath(new URL('../../.tools/conda/bin/ntfy', import.meta.url))

export interface NtfyServer extends AsyncDisposable {
  pid: number
  port: number
  /** Publishes at the highest priority, on one kept connection. */
  publish(topic: string, text: string): Promise<void>
}

/** The ntfy server with TLS and its cache file, without access control. Its limits admit `subscribers` from one address. */
export async function startNtfy(directory: string, subscribers: number): Promise<NtfyServer> {
  if (!existsSync(program))
    throw new BenchError('.tools/conda/bin/ntfy is missing: see scripts/lib/conda.mjs')
  const { keyFile, certificateFile } = makeCertificate(directory)
  const port = await freePort()
  const settings = {
    'listen-http': `${loopback}:${await freePort()}`,
    'listen-https': `${loopback}:${port}`,
    'key-file': keyFile,
    'cert-file': certificateFile,
    'cache-file': join(directory, 'cache.db'),
    'visitor-subscription-limit': subscribers,
    'visitor-request-limit-burst': subscribers + 1_000,
    'log-level': 'warn',
  }
  const configFile = join(directory, 'server.yml')
  writeFileSync(configFile, JSON.stringify(settings))
  const server = new ServerProcess({
    command: program,
    args: ['serve', '--config', configFile],
    logFile: join(directory, 'server.log'),
  })
  await server.waitUntil(() => accepts(port))
  const agent = new Agent({ keepAlive: true, maxSockets: 1, rejectUnauthorized: false })
  return {
    pid: server.pid,
    port,
    publish: (topic, text) =>
      new Promise((resolve, reject) => {
        const options = { host: loopback, port, agent, method: 'POST', path: `/${topic}?priority=5` }
        request(options, (response) => {
          response.resume()
          if (response.statusCode === 200) resolve()
          else reject(new BenchError(`ntfy answered ${response.statusCode}`))
        })
          .on('error', reject)
          .end(text)
      }),
    [Symbol.asyncDispose]: () => {
      agent.destroy()
      return server.stop()
    },
  }
}

export const ntfyVersion = (): string | undefined =>
  /^ntfy (\d\S*)/m.exec(execFileSync(program, ['--help'], { encoding: 'utf8' }))?.[1]
