/**
 * Real nodes for integration tests, browser tests and the drill: `await using node = await startNode()` runs `holdfast serve` as a
 * child process on a temporary data folder and a free port, and removes both afterwards. Most tests need no node of their own:
 * see shared-facility.ts.
 */
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Api } from '@holdfast/api/client/api'
import { createApi } from '@holdfast/api/client/api'
import type { Client, ClientOptions } from '@holdfast/api/client/client'
import type { DeviceKey } from '@holdfast/api/client/device-key'
import { connectNode } from '@holdfast/api/client/node'
import { uploadStack } from '@holdfast/api/client/node-files'
import { type UploadOptions, upload } from '@holdfast/api/client/upload'
import type { LoginResult } from '@holdfast/api/contract/auth'
import type { DiscoverySettings } from '@holdfast/api/contract/discovery'
import type { StatusView } from '@holdfast/api/contract/overview'
import type { Role } from '@holdfast/api/contract/policy'
import { type FirstFolder, FirstFolders } from './first-folders.ts'
import { freePort } from './free-ports.ts'
import { type HttpsCaller, httpsCaller } from './https-caller.ts'
import { Daemon, type Founding, initialize, keepQuiet, type RunOptions } from './node-process.ts'
import { RawClient, type RawClientOptions } from './raw-client.ts'

export interface NodeOptions {
  /** False: the node waits for its first set-up. Default: a facility with an owner. */
  setUp?: boolean
  /** Other names than the usual ones. Pass a constant: its data folder is kept for later nodes. */
  founding?: Founding
  /** False: the owner gets no session. */
  signInOwner?: boolean
  /** Settings of the facility that differ from the defaults. */
  policy?: Partial<{ deviceApproval: 'auto' | 'manual'; deviceRequired: boolean; lockoutAttempts: number }>
  /** An existing folder, which is not removed; by default a temporary one. */
  dataDir?: string
  /** Port of HTTPS; any free one by default. */
  port?: number
  /** More flags of `holdfast serve`. */
  flags?: readonly string[]
  /** More variables of its environment. */
  env?: Record<string, string>
  /** As in RunOptions. */
  program?: readonly string[]
  /** The program that creates the data folder (`init`, `join`), for a `program` that cannot open this version's. */
  setUpProgram?: readonly string[]
  /** How it is announced; by default not at all. */
  discovery?: DiscoverySettings
}

/** Somebody who has signed in. */
export interface Person {
  id: string
  name: string
  password: string
  token: string
  sessionId: string
  api: Api
}

export const ownerName = 'olga'
export const testPassword = 'correct-horse-battery'
/** A hang guard, also for the update of a whole cluster on a machine that has other things to do. */
const eventuallyGuardMs = 120_000
/** Between two looks at a condition: a tenth of the time that it has taken already, within these bounds. */
const pauseMs = { least: 10, most: 200 }
const testbed: Founding = { facility: 'Testbed', nodeName: 'node1', admin: ownerName, password: testPassword }
const firstFolders = new Map<Founding, FirstFolders>()

function firstFoldersOf(founding: Founding): FirstFolders {
  const folders =
    firstFolders.get(founding) ?? new FirstFolders((dataDir) => initialize({ ...founding, dataDir }))
  firstFolders.set(founding, folders)
  return folders
}

export class TestNode implements AsyncDisposable {
  readonly dataDir: string
  /** What runs from the next start on. */
  program: readonly string[] | undefined
  readonly recoveryCodes: readonly string[]
  /** From the recovery kit; empty if `holdfast init` did not create the facility. */
  readonly secretBackupKey: string
  readonly #flags: readonly string[]
  readonly #env: Record<string, string>
  readonly #temporary: boolean
  readonly #first: FirstFolder | null
  readonly #callers = new Set<HttpsCaller>()
  readonly #clients = new Set<{ close(): void }>()
  #daemon: Daemon
  #previousPort = 0
  #ca = ''
  #owner: Person | null = null
  #people = 0
  #addresses = 0

  constructor(made: {
    dataDir: string
    temporary: boolean
    port: number
    flags: readonly string[]
    env: Record<string, string>
    program: readonly string[] | undefined
    first: FirstFolder | null
  }) {
    this.dataDir = made.dataDir
    this.recoveryCodes = made.first?.kit.recoveryCodes ?? []
    this.secretBackupKey = made.first?.kit.secretBackupKey ?? ''
    this.#first = made.first
    this.#temporary = made.temporary
    this.#flags = made.flags
    this.#env = made.env
    this.program = made.program
    this.#daemon = new Daemon(made.dataDir, ['--port', String(made.port), ...made.flags], this.#running)
  }

  get #running(): RunOptions {
    return { env: this.#env, ...(this.program === undefined ? {} : { program: this.program }) }
  }

  get url(): string {
    return `https://127.0.0.1:${this.port}`
  }
  get port(): number {
    // A starting daemon reports port 0, which an HTTPS request would replace with 443.
    return this.#daemon.port || this.#previousPort
  }
  get pid(): number {
    return this.#daemon.pid
  }
  /** PEM of the facility's CA. */
  get ca(): string {
    return this.#ca
  }
  /** Everything that the daemon printed. */
  get log(): string {
    return this.#daemon.log
  }
  get setupCode(): string | null {
    return this.#daemon.setupCode
  }
  get caFingerprint(): string {
    return this.#daemon.caFingerprint
  }
  get hasEnded(): boolean {
    return this.#daemon.hasEnded
  }
  get owner(): Person {
    if (this.#owner === null) throw new Error('This node was started with setUp: false and has no owner.')
    return this.#owner
  }

  async start(options: { signInOwner: boolean }): Promise<void> {
    await this.#daemon.started()
    // A node that takes its state from another one restarts in between.
    const ca = await eventually('the CA', () =>
      this.http()
        .call('/ca.pem', { trustNobody: true })
        .catch(() => null),
    )
    this.#ca = ca.body
    if (options.signInOwner) this.#owner = await this.signIn(ownerName)
  }

  /** Uploads an export, an update bundle or a backup with the client library; by default as the owner, if there is one. */
  upload(
    content: Buffer,
    options: Partial<UploadOptions> & Required<Pick<UploadOptions, 'purpose'>>,
  ): Promise<string> {
    const session = this.#owner && { token: this.#owner.token }
    return upload(content, { urls: [this.url], httpStack: uploadStack(this.ca), ...session, ...options })
  }

  /** A caller from a loopback address of its own, so that limits per address meet each test by itself. */
  http(): HttpsCaller {
    this.#addresses += 1
    const address = `127.1.${Math.floor(this.#addresses / 250)}.${(this.#addresses % 250) + 1}`
    const caller = httpsCaller({ port: () => this.port, ca: () => this.#ca, localAddress: address })
    this.#callers.add(caller)
    return caller
  }

  /**
   * The procedures, called with this token and, for a session bound to a device, that device's key. A test that takes long
   * shows the password again when it is asked for.
   */
  api(token?: string, deviceKey?: DeviceKey): Api {
    return createApi({
      urls: [this.url],
      fetch: this.http().fetch,
      prove: async () => ({ kind: 'password', password: testPassword }),
      ...(token === undefined ? {} : { token }),
      ...(deviceKey === undefined ? {} : { deviceKey }),
    })
  }

  async login(name: string, password = testPassword, proof?: string): Promise<LoginResult> {
    return await this.api().auth.login.mutate({ name, password, ...(proof === undefined ? {} : { proof }) })
  }

  async signIn(name: string, password = testPassword): Promise<Person> {
    const { token = '', sessionId, person } = await this.login(name, password)
    return { id: person.id, name, password, token, sessionId, api: this.api(token) }
  }

  /** A new person, signed in. */
  async newPerson(
    options: { name?: string; role?: Role; kind?: 'person' | 'service' } = {},
  ): Promise<Person> {
    this.#people += 1
    const { name = `person${this.#people}`, role = 'member', kind = 'person' } = options
    await this.owner.api.people.add.mutate({ name, role, kind, password: testPassword })
    return this.signIn(name)
  }

  /** A group channel with these people, and the owner as its manager. */
  async newChannel(
    members: readonly Person[],
    kind: 'group' | 'open' | 'announcement' = 'group',
  ): Promise<string> {
    this.#people += 1
    const { id } = await this.owner.api.channels.create.mutate({
      name: `channel${this.#people}`,
      kind,
      members: members.map((person) => person.id),
    })
    return id
  }

  /** A connection that speaks frames; nothing is sent or answered by itself. */
  async raw(options: RawClientOptions = {}): Promise<RawClient> {
    const client = await RawClient.open(this.port, this.#ca, options)
    this.#clients.add({ close: () => client.terminate() })
    return client
  }

  /** A connection that speaks frames, after `ready`. */
  async connect(as: Person, options: RawClientOptions = {}): Promise<RawClient> {
    const client = await this.raw(options)
    await client.authenticate(as.token)
    return client
  }

  /** The SDK's client. */
  sdk(as: Person, options: Partial<ClientOptions> = {}): Client {
    const client = connectNode({
      urls: [this.url],
      ca: this.#ca,
      token: as.token,
      backoff: { baseMs: 50, maxMs: 500 },
      ...options,
    })
    this.#clients.add(client)
    return client
  }

  async metrics({ token }: Person = this.owner): Promise<string> {
    return (await this.http().call('/metrics', { headers: { authorization: `Bearer ${token}` } })).body
  }

  status(): Promise<StatusView> {
    return this.owner.api.overview.status.query()
  }

  /** Sends a signal and waits for the end of the process. */
  async kill(signal: NodeJS.Signals): Promise<number | null> {
    return this.#daemon.end(signal)
  }

  /** Starts the daemon again on the same data and port, after it has ended. */
  async startAgain(): Promise<void> {
    const { port } = this
    this.#previousPort = port
    const flags = ['--port', String(port), ...this.#flags]
    this.#daemon = new Daemon(this.dataDir, flags, { log: this.#daemon.log, ...this.#running })
    await this.#daemon.started()
  }

  async restart(): Promise<void> {
    await this.stop()
    await this.startAgain()
  }

  /** Stops the daemon in order. */
  async stop(): Promise<void> {
    const code = await this.kill('SIGTERM')
    if (code !== 0) throw new Error(`the node stopped with exit code ${code}:\n${this.log}`)
  }

  /** Closes the connections of `raw`, `connect` and `sdk`. */
  closeClients(): void {
    for (const client of this.#clients) client.close()
    this.#clients.clear()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.closeClients()
    for (const caller of this.#callers) caller.close()
    await this.kill('SIGKILL')
    if (this.#temporary) rmSync(this.dataDir, { recursive: true, force: true })
    this.#first?.release()
  }
}

/** A running node, taken away when the test's scope ends. */
export async function startNode(options: NodeOptions = {}): Promise<TestNode> {
  const { setUp = true, founding = testbed, signInOwner = setUp } = options
  const { policy, flags = [], env = {}, program, setUpProgram } = options
  const temporary = options.dataDir === undefined
  const dataDir = options.dataDir ?? mkdtempSync(join(tmpdir(), 'holdfast-test-'))
  let first: FirstFolder | null = null
  if (setUp && !setUpProgram && (temporary || !existsSync(dataDir)))
    first = await firstFoldersOf(founding).fill(dataDir)
  // A folder that the test has made may be special, such as one on a small disk.
  else if (setUp) {
    const kit = await initialize({ ...founding, dataDir }, setUpProgram && { program: setUpProgram })
    first = { kit, release: () => {} }
  }
  keepQuiet(dataDir, options.discovery)
  const node = new TestNode({
    dataDir,
    temporary,
    port: options.port ?? (await freePort()),
    flags,
    env,
    program,
    first,
  })
  try {
    await node.start({ signInOwner })
    if (policy) {
      const { version } = await node.owner.api.settings.get.query()
      await node.owner.api.settings.update.mutate({ version, ...policy })
    }
    return node
  } catch (error) {
    await node[Symbol.asyncDispose]()
    throw error
  }
}

/** Polls until the value is there; for what the node promises to do soon, such as indexing. */
export async function eventually<T>(
  what: string,
  look: () => Promise<T | undefined | null | false>,
): Promise<T> {
  const startedAt = performance.now()
  for (;;) {
    const value = await look()
    if (value !== undefined && value !== null && value !== false) return value
    const waitedMs = performance.now() - startedAt
    if (waitedMs > eventuallyGuardMs) throw new Error(`${what} did not come about in ${eventuallyGuardMs} ms`)
    await sleep(Math.min(Math.max(waitedMs / 10, pauseMs.least), pauseMs.most))
  }
}
