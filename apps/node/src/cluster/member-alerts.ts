import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { Authority } from '../data/authority.ts'
import type { Part } from '../data/part.ts'
import { unreturnedFile } from '../edge/link/protocol.ts'
import { remedyOf } from '../log/etcd/etcd-remedy.ts'
import type { AlertCode } from '../platform/alert-codes.ts'
import { Job } from '../platform/jobs/job.ts'
import { asNodeText } from '../platform/texts.ts'
import type { ClusterNode } from './cluster-node.ts'

const lookMs = 1000

/** Raises alerts, with remedies, for conditions that keep this member from participating or need an operator. It checks every second. */
export class MemberAlerts implements Part {
  readonly name = 'member-alerts'
  readonly jobs = [new Job({ name: 'member-alerts', everyMs: lookMs, run: () => this.#look() })]
  readonly #core: Authority
  readonly #cluster: ClusterNode

  constructor(core: Authority, cluster: ClusterNode) {
    this.#core = core
    this.#cluster = cluster
  }

  #look(): void {
    const { log, ownAddress } = this.#cluster
    const { alerts, holds, folder } = this.#core
    const { etcdTrouble: trouble } = log
    // A hold has its own instructions. Following the etcd remedy as well would destroy data that only this node has.
    const isTold = holds.reason !== null
    this.#say(
      'etcd',
      isTold || trouble === null
        ? null
        : msg`etcd is not running on this node: it has exited ${trouble.ends} times. ${remedyOf(trouble.text)}`,
    )
    const lost = log.writable ? null : ownAddress.lost
    this.#say(
      'address',
      lost === null
        ? null
        : joinTexts([
            lost,
            msg`Add that address back to this machine alongside the new one, then move the nodes one at a time with "holdfast cluster address".`,
          ]),
    )
    const unreturned = join(folder.path, unreturnedFile)
    this.#say(
      'unreturned',
      existsSync(unreturned)
        ? msg`Some undelivered messages cannot be returned, because their senders are unknown or there are too many. They are in ${unreturned} on this node: give them to their senders, then delete the file.`
        : null,
    )
    // The alert is raised again, because the reason may have changed since the cluster became read-only.
    if (isTold) alerts.clear('quorum')
    else if (!log.writable && log.reason !== null) alerts.raise('alert', 'quorum', asNodeText(log.reason))
  }

  #say(code: AlertCode, message: NodeText | null): void {
    if (message === null) this.#core.alerts.clear(code)
    else this.#core.alerts.raise('alert', code, message)
  }
}
