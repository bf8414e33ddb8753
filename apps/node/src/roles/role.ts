import type { Authority } from '../data/authority.ts'
import type { Parts } from '../data/part.ts'
import { follow } from '../data/state-view.ts'

/** A running process: the log first, then its parts in their order; they stop in reverse, and the log last. */
export class Role {
  readonly core: Authority
  readonly parts: Parts

  constructor(core: Authority, parts: Parts) {
    this.core = core
    this.parts = parts
  }

  async start(): Promise<void> {
    const { log, directory, values, incidents } = this.core
    log.onCommit((commit) => {
      follow(this.core, commit)
      this.parts.committed(commit)
    })
    this.parts.prepare()
    await log.start()
    directory.load()
    await this.parts.start([values.job, incidents.job, ...(log.jobs ?? [])])
  }

  async stop(): Promise<void> {
    await this.parts.stop()
    this.core.incidents.flush()
    await this.core.passwords.stop()
    await this.core.log.stop()
    this.core.db.close()
    this.core.folder.close()
  }
}
