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

/** Keeps this node's row up to date, on which the other members rely: its address, version, certificate, etcd id and key. */
export class OwnRow {
  readonly #o: OwnRowOptions

  constructor(options: OwnRowOptions) {
    this.#o = options
  }

  /** Proposes the fields that have changed, if any. @throws HoldfastError */
  async update(): Promise<void> {
    const { core, log, config, membership, version, httpsPort } = this.#o
    const { nodeId } = core.folder.identity
    const row = core.directory.nodes.get(nodeId)
    const memberId = log.status?.memberId
    if (row === undefined || memberId === undefined) return
    const { certificate } = core.folder.trust.node
    const wanted = {
      // The address is read from the folder, because a change is stored there and in the row before the node restarts to use it.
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

  /** The first member pins its own key, and so does a member whose row has none. */
  async #pinKey({ id, name, peerKey }: NodeRecord): Promise<void> {
    const { core } = this.#o
    const { interconnect } = core.folder
    if (interconnect === null) return
    const key = keyHash(interconnect.node.certificate)
    // A lone node may replace its pinned key, which differs if the node belonged to another cluster before.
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
