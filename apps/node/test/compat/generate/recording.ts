/** The state that the steps of a fixture's scenario share. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { RawClient } from '../../raw-client.ts'
import { type Account, fixturePaths } from '../fixture.ts'
import { FixtureClock } from '../fixture-clock.ts'
import { type FixtureContext, FixtureNode, runJson } from '../fixture-node.ts'

export const ownerName = 'olga'
/** Free, because the recording has a network namespace of its own. */
export const ports = { core: 17443, edge: 17444 }

/** Privileged calls need a sign-in within the last 5 minutes, which a recording on a busy machine outlasts. */
const renewAfterMs = 3 * 60_000

export class Recording {
  readonly paths: ReturnType<typeof fixturePaths>
  readonly context: FixtureContext
  readonly accounts: Account[] = []
  readonly #scratch: string
  readonly #tokens = new Map<string, { token: string; at: number }>()
  #core: FixtureNode | null = null

  /** @param options.folder becomes the archive; files in `scratch` are discarded */
  constructor(options: {
    program: string
    startMs: number
    folder: string
    scratch: string
  }) {
    this.#scratch = options.scratch
    this.paths = fixturePaths(options.folder)
    const clock = new FixtureClock(options.startMs)
    const env = { NODE_OPTIONS: `--import=${import.meta.resolve('./preload.ts')}` }
    this.context = { clock, env, config: this.paths.config, program: options.program }
  }

  get core(): FixtureNode {
    if (this.#core === null) throw new Error('The core is not running.')
    return this.#core
  }

  account(name: string): Account {
    const found = this.accounts.find((each) => each.name === name)
    if (found === undefined) throw new Error(`There is no account ${name}.`)
    return found
  }

  scratchFile(name: string, content: string | Buffer): string {
    const path = join(this.#scratch, name)
    writeFileSync(path, content, { mode: 0o600 })
    return path
  }

  async startCore(): Promise<void> {
    this.#core = await FixtureNode.start(this.context, this.paths.core, ports.core)
  }

  async stopCore(): Promise<void> {
    await this.core.stop()
    this.#core = null
    this.forgetSessions()
  }

  /** Later calls sign in again, which satisfies procedures that need recent authentication. */
  forgetSessions(): void {
    this.#tokens.clear()
  }

  async token(name: string): Promise<string> {
    const cached = this.#tokens.get(name)
    if (cached && (name !== ownerName || performance.now() - cached.at < renewAfterMs)) return cached.token
    const { token } = await this.core.signIn(this.account(name))
    this.#tokens.set(name, { token, at: performance.now() })
    return token
  }

  async query<T = unknown>(procedure: string, input?: unknown, as = ownerName): Promise<T> {
    return this.core.query(await this.token(as), procedure, input)
  }

  async mutate<T = { id: string }>(procedure: string, input?: unknown, as = ownerName): Promise<T> {
    return this.core.mutate(await this.token(as), procedure, input)
  }

  async connect(name: string): Promise<RawClient> {
    return this.core.connect(await this.token(name))
  }

  /** A connection for `await using`. */
  async client(name: string): Promise<RawClient & AsyncDisposable> {
    const client = await this.connect(name)
    return Object.assign(client, { [Symbol.asyncDispose]: async () => void (await client.close()) })
  }

  /** The UTC date this many days from now, as YYYY-MM-DD. */
  date(days: number): string {
    return new Date(this.context.clock.now() + days * 86_400_000).toISOString().slice(0, 10)
  }

  /** Creates a channel that the owner manages, and returns its id. */
  async addChannel(name: string, members: string[], more: object = {}): Promise<string> {
    return (await this.mutate('channels.create', { name, kind: 'group', members, ...more })).id
  }

  /** Runs the release's command; a profile has the name of its account. */
  run<T = unknown>(profile: string, ...args: string[]): Promise<T[]> {
    return runJson<T>(this.context, ...args, '--profile', profile)
  }

  async login(name: string, options: { node?: FixtureNode; device?: boolean } = {}): Promise<void> {
    const { node = this.core, device = true } = options
    await this.run(
      name,
      ...['login', '--url', node.url, '--user', name, ...(device ? [] : ['--no-device'])],
      ...['--ca', this.scratchFile('ca.pem', await this.core.ca())],
      ...['--password-file', this.scratchFile('password', this.account(name).password)],
    )
  }
}
