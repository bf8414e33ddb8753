import { join } from 'node:path'
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import type { Entry } from '@holdfast/api/contract/frames'
import semver from 'semver'
import { keepQuiet } from '../node-process.ts'
import { type Account, type Fixture, type Manifest, unpackFixture } from './fixture.ts'
import { FixtureClock } from './fixture-clock.ts'
import { type FixtureContext, FixtureNode, runJson } from './fixture-node.ts'
import { alarmsIn, perform } from './operations.ts'
import { StubServers } from './stub-servers.ts'
import { switchOffDefaultDelivery } from './without-default-delivery.ts'

/** Between the release's last stop and this version's first start. */
export const updateTakesMs = 3_600_000

const contextOf = ({ manifest, paths }: Fixture): FixtureContext => ({
  clock: new FixtureClock(manifest.stoppedAt + updateTakesMs),
  config: paths.config,
})

/** A fixture's core, run by this version, with one session per account. */
export class OpenedFixture implements AsyncDisposable {
  readonly fixture: Fixture
  readonly manifest: Manifest
  readonly context: FixtureContext
  readonly node: FixtureNode
  readonly servers: StubServers
  readonly #sessions = new Map<string, Awaited<ReturnType<FixtureNode['signIn']>>>()

  constructor(fixture: Fixture, context: FixtureContext, node: FixtureNode, servers: StubServers) {
    this.fixture = fixture
    this.manifest = fixture.manifest
    this.context = context
    this.node = node
    this.servers = servers
  }

  static async open(version: string, source: 'data folder' | 'backup'): Promise<OpenedFixture> {
    const fixture = await unpackFixture(version)
    const servers = await StubServers.start(fixture.manifest.serverPorts)
    try {
      const context = contextOf(fixture)
      const dataDir = source === 'backup' ? await restore(fixture, context) : fixture.paths.core
      switchOffDefaultDelivery(dataDir)
      const node = await FixtureNode.start({ ...context, env: servers.env }, dataDir)
      return new OpenedFixture(fixture, context, node, servers)
    } catch (error) {
      servers[Symbol.dispose]()
      fixture[Symbol.dispose]()
      throw error
    }
  }

  isAtLeast(version: string): boolean {
    return semver.gte(this.manifest.version, version)
  }

  account(name: string): Account {
    const account = this.manifest.accounts.find((each) => each.name === name)
    if (account === undefined) throw new Error(`The fixture has no account ${name}.`)
    return account
  }

  async session(name = this.manifest.owner.name) {
    const session = this.#sessions.get(name) ?? (await this.node.signIn(this.account(name)))
    this.#sessions.set(name, session)
    return session
  }

  async query<T = unknown>(procedure: string, input?: unknown, as?: string): Promise<T> {
    return this.node.query((await this.session(as)).token, procedure, input)
  }

  async mutate<T = unknown>(procedure: string, input?: unknown, as?: string): Promise<T> {
    return this.node.mutate((await this.session(as)).token, procedure, input)
  }

  async channelId(name: string): Promise<string | undefined> {
    const { rows } = await this.query<{ rows: { id: string; name: string }[] }>('channels.listAll')
    return rows.find((each) => each.name === name)?.id
  }

  async messages(channel: string, as?: string): Promise<Entry[]> {
    const { entries } = await this.query<{ entries: Entry[] }>('messages.page', { channel }, as)
    return entries.filter(({ kind }) => kind === 'text')
  }

  /** Open and closed alarms as the owner sees them, oldest first. */
  async alarms(channel: string): Promise<AlarmView[]> {
    return alarmsIn(this.node, (await this.session()).token, channel)
  }

  /** Sends an operation as this account, and waits until it is stored. */
  async perform(name: string, frame: object): Promise<void> {
    const client = await this.node.connect((await this.session(name)).token)
    await perform(client, frame)
    await client.close()
  }

  /** Runs this version's command with a profile that the release's command stored. */
  run<T = unknown>(profile: string, ...args: string[]): Promise<T[]> {
    this.node.adoptProfile(profile)
    return runJson<T>(this.context, ...args, '--profile', profile)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.node[Symbol.asyncDispose]()
    this.servers[Symbol.dispose]()
    this.fixture[Symbol.dispose]()
  }
}

async function restore({ folder, paths, manifest }: Fixture, context: FixtureContext): Promise<string> {
  const dataDir = join(folder, 'restored')
  const flags = ['--key-file', paths.recoveryKey, ...(manifest.backup.isSigned ? [] : ['--allow-unsigned'])]
  await runJson(context, 'backup', 'restore', join(folder, manifest.backup.file), '--data', dataDir, ...flags)
  keepQuiet(dataDir)
  return dataDir
}
