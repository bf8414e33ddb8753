/** The real privileged updater in a temporary machine root. Only dpkg and systemd are simulated. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { PackageMachine } from '../src/machine/debian/package-machine.ts'
import { LocalNode } from '../src/machine/local-node.ts'
import { setInstalled } from '../src/machine/machine-fixture.ts'
import { type AppliancePaths, appliancePaths } from '../src/machine/paths.ts'
import { hasRequest, serveRequest } from '../src/machine/update/update-request.ts'
import { UpdateJournal } from '../src/machine/update/update-state.ts'
import type { TestNode } from './harness.ts'

const pollMs = 50

/** A Debian machine around a node: what dpkg has installed, and the unit that looks for requests. */
export class DebianMachine {
  readonly node: TestNode
  readonly paths: AppliancePaths
  /** A version that this machine cannot run. */
  cannotRun = ''
  /** Runs before the updater takes a request. */
  onRequest: () => Promise<void> = async () => {}
  #stopped = false
  readonly #unit: Promise<void>
  failure: unknown = null

  constructor(node: TestNode, root: string) {
    this.node = node
    this.paths = {
      ...appliancePaths(root),
      node: node.dataDir,
      uploads: join(node.dataDir, 'updates'),
    }
    this.#unit = this.#watch().catch((error: unknown) => {
      this.failure = error
    })
  }

  get version(): string {
    return JSON.parse(readFileSync(this.paths.release, 'utf8')).version
  }

  get phases(): string[] {
    return new UpdateJournal(this.paths.update).history().map(({ phase, to }) => `${phase} ${to}`)
  }

  async stop(): Promise<void> {
    this.#stopped = true
    await this.#unit
    if (this.failure !== null) throw this.failure
  }

  async #watch(): Promise<void> {
    for (; !this.#stopped; await sleep(pollMs)) {
      if (!hasRequest(this.paths)) continue
      await this.onRequest()
      await serveRequest(this.paths, this.#machine().updater)
    }
  }

  #machine(): PackageMachine {
    const { node, paths } = this
    let runs = true
    return new PackageMachine({
      paths,
      journal: new UpdateJournal(paths.update),
      say: () => {},
      takeSignatures: null,
      stepMs: pollMs,
      node: {
        readiness: async () =>
          this.version === this.cannotRun
            ? { ready: false, reason: 'a table is missing', final: true }
            : await new LocalNode(paths, node.port).readiness(),
      },
      service: {
        stop: async () => {
          if (runs) await node.stop()
          runs = false
        },
        start: async () => {
          if (!runs) await node.startAgain()
          runs = true
        },
      },
      deb: {
        installed: async () => this.version,
        install: async (file) => setInstalled(paths, { kind: 'package' }, readFileSync(file, 'utf8')),
        pack: async (file) => writeFileSync(file, this.version),
        is: async (file, version) => existsSync(file) && readFileSync(file, 'utf8') === version,
      },
    })
  }
}
