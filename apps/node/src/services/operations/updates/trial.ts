import { existsSync } from 'node:fs'
import { readEnvironment } from '../../../config/env.ts'
import type { Part, Status } from '../../../data/part.ts'
import { appliancePaths } from '../../../machine/paths.ts'

/**
 * On a machine with a package a new version is on trial while root's mark is there (package-machine.ts): the node takes part
 * in its cluster and answers whether it is ready, and no client comes in, because what they were told would be lost if the
 * version is rolled back. It ends once and does not begin again.
 */
export class Trial implements Part {
  readonly name = 'trial'
  readonly #mark: string
  #on: boolean

  constructor(mark = appliancePaths(readEnvironment().machineRoot).trial) {
    this.#mark = mark
    this.#on = existsSync(mark)
  }

  /** Looks when it is asked, so that the trial ends in every role, also in one that installs no updates by itself. */
  get closed(): string | null {
    this.#on &&= existsSync(this.#mark)
    return this.#on ? 'This node is testing a new version. Clients can connect once it is healthy.' : null
  }

  status(): Pick<Status, 'unready'> {
    const reason = this.closed
    return { unready: reason === null ? null : { reason, onTrial: true } }
  }
}
