import type { DataFolder } from '../../data/data-folder.ts'
import type { EtcdCredentials } from '../../log/etcd/etcd-client.ts'
import type { PeerMaterial } from '../../peer/peer-tls.ts'
import type { Directory } from '../../state/directory.ts'
import { accepted, authorityId, type Interconnect } from '../../trust/interconnect.ts'

/** This node's keys for the other members, as they are at the moment: they are replaced while it runs. */
export class MemberKeys {
  readonly #folder: DataFolder

  constructor(folder: DataFolder) {
    this.#folder = folder
  }

  get #own(): Interconnect {
    const { interconnect } = this.#folder
    if (interconnect === null) throw new Error('This cluster member has no peer keys.')
    return interconnect
  }

  readonly forPeers = (): PeerMaterial => {
    const { node, authority } = this.#own
    return { key: node.key, certificate: node.certificate, authority: accepted(authority) }
  }

  readonly forEtcd = (): EtcdCredentials => {
    const { key, certificate, authority } = this.forPeers()
    return { ca: authority, certificate, key }
  }

  /** The newest authority between the nodes, if this node has it. */
  rotation(directory: Directory | null): { id: string; no: number } | null {
    const rotation = directory === null ? null : directory.settings.get('interconnect')
    if (rotation === null || authorityId(this.#own.authority) !== rotation.id) return null
    return { id: rotation.id, no: rotation.no }
  }
}
