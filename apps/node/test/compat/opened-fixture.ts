import { join } from 'node:path'
import { keepQuiet } from '../node-process.ts'
import { type Fixture, type Manifest, unpackFixture } from './fixture.ts'
import { FixtureClock } from './fixture-clock.ts'
import { type FixtureContext, FixtureNode, runJson } from './fixture-node.ts'

/** Between the release's last stop and this version's first start. */
const updateTakesMs = 3_600_000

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
  readonly #sessions = new Map<string, Awaited<ReturnType<FixtureNode['signIn']>>>()

  constructor(fixture: Fixture, context: FixtureContext, node: FixtureNode) {
    this.fixture = fixture
    this.manifest = fixture.manifest
    this.context = context
    this.node = node
  }

  static async open(version: string, source: 'data folder' | 'backup'): Promise<OpenedFixture> {
    const fixture = await unpackFixture(version)
    try {
      const context = contextOf(fixture)
      const dataDir = source === 'backup' ? await restore(fixture, context) : fixture.paths.core
      return new OpenedFixture(fixture, context, await FixtureNode.start(context, dataDir))
    } catch (error) {
      fixture[Symbol.dispose]()
      throw error
    }
  }

  async session(name = this.manifest.owner.name) {
    const account = this.manifest.accounts.find((each) => each.name === name)
    if (account === undefined) throw new Error(`The fixture has no account ${name}.`)
    const session = this.#sessions.get(name) ?? (await this.node.signIn(account))
    this.#sessions.set(name, session)
    return session
  }

  /** Runs this version's command with a profile that the release's command stored. */
  run<T = unknown>(profile: string, ...args: string[]): Promise<T[]> {
    this.node.adoptProfile(profile)
    return runJson<T>(this.context, ...args, '--profile', profile)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.node[Symbol.asyncDispose]()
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
