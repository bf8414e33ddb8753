import { msg } from '@holdfast/api/contract/node-text'
import type { Config } from '../../config/config.ts'
import type { Authority } from '../../data/authority.ts'
import type { Membership } from '../../data/membership.ts'
import type { EtcdLog } from '../../log/etcd/etcd-log.ts'
import { systemActor } from '../../state/commands.ts'
import type { NodeRecord } from '../../state/directory.ts'
import { fingerprint, keyHash } from '../../trust/certificates.ts'

export interface OwnRowOptions {
  core: Authority
  log: EtcdLog
  config: Config
  membership: Membership
  version: string
  httpsPort: number
}

/** Keeps the row of this node up to date, which the others go by: address, version, certificate, etcd id, key. */
export class OwnRow {
  readonly #o: OwnRowOptions

  constructor(options: OwnRowOptions) {
    this.#o = options
  }

  /** Writes what has changed; nothing when all is as it should be. @throws HoldfastError */
  async update(): Promise<void> {
    const { core, log, config, membership, version, httpsPort } = this.#o
    const { nodeId } = core.folder.identity
    const row = core.directory.nodes.get(nodeId)
    const memberId = log.status?.memberId
    if (row === undefined || memberId === undefined) return
    const { certificate } = core.folder.trust.node
    const wanted = {
      // A new one is in the row and in the folder before this node restarts with it.
      address: (core.folder.membership.read() ?? membership).address,
      httpsPort,
      peerPort: config.peerPort,
      raftPort: config.raftPort,
      version,
      memberId,
      fingerprint: fingerprint(certificate).hex,
    }
    const changed = Object.entries(wanted).filter(([key, value]) => row[key as keyof NodeRecord] !== value)
    if (changed.length > 0)
      await core.proposer.propose('node.update', systemActor, {
        id: nodeId,
        ...Object.fromEntries(changed),
        ...(changed.some(([key]) => key === 'fingerprint') && { certificate }),
      })
    await this.#pinKey(row)
  }

  /** The first member pins its key itself, and so does one whose row has none. */
  async #pinKey({ id, name, peerKey }: NodeRecord): Promise<void> {
    const { core } = this.#o
    const { interconnect } = core.folder
    if (interconnect === null) return
    const key = keyHash(interconnect.node.certificate)
    // One that was in another cluster before has another key now.
    const isAlone = core.directory.nodes.size === 1
    if (peerKey === key) core.alerts.clear('peer-key')
    else if (peerKey === null || isAlone) await core.proposer.propose('node.pinKey', systemActor, { id, key })
    else
      core.alerts.raise(
        'alert',
        'peer-key',
        msg`The key in the data folder of ${name} differs from its registered key, so the other nodes reject it. Remove the node, then join it again with an empty data folder.`,
      )
  }
}
