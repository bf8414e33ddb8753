/** A node of any version on a fixture's clock, driven only through its public interfaces: HTTPS, WebSocket and the command. */
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { Secret, TOTP } from 'otpauth'
import { WebSocket } from 'ws'
import { freePort } from '../free-ports.ts'
import { type CallOptions, type HttpsCaller, httpsCaller } from '../https-caller.ts'
import { Daemon, holdfast, type RunOptions } from '../node-process.ts'
import { RawClient } from '../raw-client.ts'
import type { Account } from './fixture.ts'
import type { FixtureClock } from './fixture-clock.ts'
import { jsonLines } from './json-lines.ts'

export interface FixtureContext {
  clock: FixtureClock
  /** XDG_CONFIG_HOME of the command. */
  config: string
  /** A release's bin/holdfast; this checkout's by default. */
  program?: string
  /** More environment variables. */
  env?: Record<string, string>
}

/** The operation kinds of 0.3.0 and 0.4.0. A node sends a client only the kinds that it lists. */
const kinds = [
  ...['reaction', 'pin', 'preference', 'acknowledgement', 'reminder', 'cancellation'],
  ...['clearance', 'reopening', 'duty', 'silence'],
]

/** A TLS handshake costs more than most requests, so this many requests share a connection and its address. */
const requestsPerConnection = 20

function runOptions({ clock, config, program, env }: FixtureContext): RunOptions {
  return { env: { ...clock.env, ...env, XDG_CONFIG_HOME: config }, ...(program && { program: [program] }) }
}

/** Runs a command with `--json` and returns its output values. @throws Error unless it exits with 0 */
export async function runJson<T = unknown>(context: FixtureContext, ...args: string[]): Promise<T[]> {
  const { code, stdout, stderr } = await holdfast([...args, '--json'], runOptions(context))
  if (code !== 0) throw new Error(`holdfast ${args.join(' ')} exited with ${code}: ${stderr}${stdout}`)
  return jsonLines(stdout) as T[]
}

export const totpCode = (secret: string, timestamp: number): string =>
  TOTP.generate({ secret: Secret.fromBase32(secret), timestamp })

export class FixtureNode implements AsyncDisposable {
  readonly dataDir: string
  readonly #context: FixtureContext
  readonly #daemon: Daemon
  readonly #callers: HttpsCaller[] = []
  #addresses = 0
  #requestsLeft = 0

  private constructor(context: FixtureContext, dataDir: string, port: number) {
    this.dataDir = dataDir
    this.#context = context
    this.#daemon = new Daemon(dataDir, ['--port', String(port)], runOptions(context))
  }

  static async start(context: FixtureContext, dataDir: string, port?: number): Promise<FixtureNode> {
    const node = new FixtureNode(context, dataDir, port ?? (await freePort()))
    await node.#daemon.started().catch(async (error) => {
      await node[Symbol.asyncDispose]()
      throw error
    })
    return node
  }

  get port(): number {
    return this.#daemon.port
  }
  get url(): string {
    return `https://127.0.0.1:${this.port}`
  }
  get pid(): number {
    return this.#daemon.pid
  }
  get log(): string {
    return this.#daemon.log
  }

  async ca(): Promise<string> {
    return (await this.#request('/ca.pem', {})).body
  }

  /** The SHA-256 fingerprint of the certificate that the node serves for a host name. */
  async fingerprintFor(servername: string): Promise<string> {
    const socket = connect({ host: '127.0.0.1', port: this.port, servername, rejectUnauthorized: false })
    await once(socket, 'secureConnect')
    const { fingerprint256 } = socket.getPeerCertificate()
    socket.destroy()
    return fingerprint256
  }

  query<T = unknown>(token: string, procedure: string, input?: unknown): Promise<T> {
    const search = input === undefined ? '' : `?input=${encodeURIComponent(JSON.stringify(input))}`
    return this.#call(`/trpc/${procedure}${search}`, token, {})
  }

  mutate<T = unknown>(token: string | null, procedure: string, input?: unknown): Promise<T> {
    return this.#call(`/trpc/${procedure}`, token, { method: 'POST', body: JSON.stringify(input ?? {}) })
  }

  signIn({ name, password, totpSecret }: Account): Promise<{ token: string; person: { id: string } }> {
    const factor = totpSecret && { kind: 'code', code: totpCode(totpSecret, this.#context.clock.now()) }
    return this.mutate(null, 'auth.login', { name, password, ...(factor && { factor }) })
  }

  /** @throws Error unless the status is 200 */
  async get(path: string, authorization: string): Promise<string> {
    const { status, body } = await this.#request(path, { headers: { authorization } })
    if (status !== 200) throw new Error(`${path} answered ${status}: ${body}`)
    return body
  }

  /** Sends the whole content of a tus upload. @throws Error unless the status is 204 */
  async upload(token: string, path: string, content: Buffer<ArrayBuffer>): Promise<void> {
    const headers = {
      authorization: `Bearer ${token}`,
      'content-type': 'application/offset+octet-stream',
      'upload-offset': '0',
    }
    const { status, body } = await this.#request(path, { method: 'PATCH', headers, body: content })
    if (status !== 204) throw new Error(`${path} answered ${status}: ${body}`)
  }

  /** Posts JSON without a session. @throws Error unless the status is 200 */
  async post(path: string, value: object): Promise<void> {
    const headers = { 'content-type': 'application/json' }
    const { status, body } = await this.#request(path, {
      method: 'POST',
      headers,
      body: JSON.stringify(value),
    })
    if (status !== 200) throw new Error(`A webhook answered ${status}: ${body}`)
  }

  async connect(token: string): Promise<RawClient> {
    const options = { rejectUnauthorized: false, localAddress: this.#nextAddress() }
    const client = new RawClient(new WebSocket(`wss://127.0.0.1:${this.port}/client/v1`, options))
    await client.next('hello')
    client.send({ t: 'auth', token, kinds, previews: true })
    await client.next('ready')
    return client
  }

  /** Points a stored CLI profile at this node's port. */
  adoptProfile(profile: string): void {
    const file = join(this.#context.config, 'holdfast', `${profile}.json`)
    writeFileSync(file, readFileSync(file, 'utf8').replaceAll(/https:\/\/[^"]+/g, this.url))
  }

  async stop(): Promise<void> {
    const code = await this.#daemon.end('SIGTERM')
    if (code !== 0) throw new Error(`the node stopped with exit code ${code}:\n${this.log}`)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#daemon.end('SIGKILL')
    for (const caller of this.#callers) caller.close()
  }

  async #call<T>(path: string, token: string | null, options: CallOptions): Promise<T> {
    const headers = { 'content-type': 'application/json', ...(token && { authorization: `Bearer ${token}` }) }
    const { status, body } = await this.#request(path, { ...options, headers })
    if (status !== 200) throw new Error(`${decodeURIComponent(path)} answered ${status}: ${body}`)
    return JSON.parse(body).result.data
  }

  /** Rate limits count per address. */
  #nextAddress(): string {
    return `127.1.0.${(this.#addresses++ % 250) + 1}`
  }

  /** This process has the machine's clock, by which the certificate may have expired. The command verifies it instead. */
  #request(path: string, options: CallOptions) {
    // Requests without a session, such as sign-ins, have lower rate limits.
    if (this.#requestsLeft === 0 || !options.headers?.authorization) {
      this.#callers.push(
        httpsCaller({ port: () => this.port, ca: () => '', localAddress: this.#nextAddress() }),
      )
      this.#requestsLeft = requestsPerConnection
    }
    this.#requestsLeft -= 1
    return (this.#callers.at(-1) as HttpsCaller).call(path, { ...options, trustNobody: true })
  }
}
